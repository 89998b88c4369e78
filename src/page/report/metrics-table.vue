<!-- In the report of a single run: the table of its most important metrics, which the report also has without scripts. -->
<script setup lang="ts">
import { computed } from 'vue';
import { metricsTable } from '../../explain/report/run-section.ts';
import { session } from '../session.ts';

const table = computed(() => metricsTable(session.run.value!.result));
</script>

<template>
  <section class="card">
    <h2>Metrics</h2>
    <table aria-label="Metrics">
      <thead>
        <tr>
          <td></td>
          <th v-for="head in table.head.slice(1)" :key="head" scope="col">{{ head }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="{ cells: [label, ...values] } in table.rows" :key="label">
          <th scope="row">{{ label }}</th>
          <td v-for="(value, i) in values" :key="i">{{ value }}</td>
        </tr>
      </tbody>
    </table>
  </section>
</template>

<style scoped>
section {
  margin-top: 20px;
}
table {
  width: 100%;
  max-width: 720px;
  border-collapse: collapse;
  font-size: 14px;
}
th,
td {
  padding: 4px 0 4px 12px;
  font-weight: 400;
  text-align: right;
  border-bottom: 1px solid var(--line);
}
thead th {
  color: var(--soft);
}
tbody th {
  padding-left: 0;
  text-align: left;
}
</style>
