<!-- A table of a sweep's comparison, with the same texts as the command prints. On a phone, each row becomes a block. -->
<script setup lang="ts">
import type { ComparisonTable } from '../../explain/sweep/comparison-table.ts';
import { unbroken } from '../../words/number.ts';

const { table } = defineProps<{ table: ComparisonTable }>();

const classOf = (column: number): string => (table.right.includes(column) ? 'number' : 'text');
</script>

<template>
  <div>
    <table>
      <caption>{{ table.title }}</caption>
      <thead>
        <tr><th v-for="(text, column) in table.head" :key="column" scope="col" :class="classOf(column)">{{ text }}</th></tr>
      </thead>
      <tbody>
        <tr v-for="(row, i) in table.rows" :key="i">
          <td v-for="(text, column) in row" :key="column" :class="classOf(column)" :data-label="table.head[column]">{{ text }}</td>
        </tr>
      </tbody>
    </table>
    <p>{{ unbroken(table.notes.join(' ')) }}</p>
  </div>
</template>

<style scoped>
table {
  width: 100%;
  margin-bottom: 8px;
  border-collapse: collapse;
  font-size: 14px;
}
caption,
th,
td {
  padding: 3px 0;
  border-bottom: 1px solid var(--line);
  text-align: left;
}
:is(th, td) + :is(th, td) {
  padding-left: 20px;
}
caption {
  font-weight: 600;
}
th {
  font-weight: 400;
  color: var(--soft);
}
.number {
  text-align: right;
}
p {
  font-size: 13px;
  color: var(--soft);
}
@media (max-width: 640px) {
  thead {
    display: none;
  }
  tr {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
    gap: 4px 12px;
    padding: 8px 0;
    border-bottom: 1px solid var(--line);
  }
  tr td[data-label] {
    padding: 0;
    border: 0;
    text-align: left;
  }
  .text {
    grid-column: 1 / -1;
  }
  td:first-child {
    font-weight: 600;
  }
  td::before {
    content: attr(data-label);
    display: block;
    font-size: 12px;
    font-weight: 400;
    color: var(--soft);
  }
}
</style>
