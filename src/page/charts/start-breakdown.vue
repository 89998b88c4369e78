<!-- Where the time of a control plane's start-up goes: one column of bars for each run of the charts' card, all on one scale. -->
<script setup lang="ts">
import { computed } from 'vue';
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import { BREAKDOWN_HEADING, breakdownRows } from '../../explain/why/breakdown.ts';

const { runs, names } = defineProps<{
  runs: readonly JudgedRun[];
  /** What tells the runs apart; empty for a single run. */
  names: readonly string[];
}>();

/** Without the runs that have no breakdown, such as a start-up that did not end. */
const columns = computed(() =>
  runs
    .map(({ result }, i) => ({ name: names[i], rows: breakdownRows(result.metrics) }))
    .filter(({ rows }) => rows.length > 0),
);
const longestSec = computed(() => Math.max(...columns.value.flatMap(({ rows }) => rows.map(({ seconds }) => seconds))));
</script>

<template>
  <section v-if="columns.length > 0">
    <h2>{{ BREAKDOWN_HEADING }} <small>on the critical path</small></h2>
    <table :class="{ compared: columns.length > 1 }">
      <thead v-if="names.length > 0">
        <tr><td></td><th v-for="({ name }, i) in columns" :key="i" scope="col">{{ name }}</th></tr>
      </thead>
      <tbody>
        <tr v-for="({ title }, part) in columns[0]!.rows" :key="title">
          <th scope="row">{{ title }}</th>
          <td v-for="({ rows }, i) in columns" :key="i">
            <div>
              <i :style="{ width: `${(100 * rows[part]!.seconds) / longestSec}%` }"></i>
              <span v-for="text in rows[part]!.texts" :key="text">{{ text }}</span>
            </div>
          </td>
        </tr>
      </tbody>
    </table>
  </section>
</template>

<style scoped>
table {
  width: 100%;
  margin-top: 6px;
  border-collapse: collapse;
  table-layout: fixed;
  font-size: 12px;
}
th,
td {
  padding: 2px 0 2px 12px;
  text-align: left;
}
tr > :first-child {
  width: 38%;
  padding-left: 0;
  font-weight: 400;
}
div {
  display: grid;
  grid-template-columns: minmax(0, 1fr) 54px 40px;
  align-items: center;
  text-align: right;
}
i {
  height: 12px;
  border-radius: 2px;
  background: currentColor;
  opacity: 0.45;
}
/* Two runs leave a phone no room for their shares. */
@media (max-width: 520px) {
  .compared div {
    grid-template-columns: minmax(0, 1fr) 54px;
  }
  .compared span:last-child {
    display: none;
  }
}
</style>
