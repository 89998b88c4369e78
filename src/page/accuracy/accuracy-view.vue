<!--
  The "How accurate?" page, which compares the simulator with measurements of real clusters. The build injects all of its
  data as `__ACCURACY__` (see accuracy.ts). A *suite* is one group of such comparisons.
-->
<script setup lang="ts">
import { capital } from '../../words/list.ts';
import { unbroken } from '../../words/number.ts';

const { chart, byQuestion, legend, roles, head, bySuite, conclusion, startUp, knownMisses } = __ACCURACY__;
const sentenceCase = (text: string): string => (text.startsWith('etcd') ? text : capital(text));
const docs = __DOCS__;
</script>

<template>
  <article>
    <h1>How well it has predicted real clusters</h1>
    <div class="scroll" tabindex="0" role="region" aria-label="trials by question">
      <table class="questions">
        <thead>
          <tr>
            <th v-for="name in byQuestion.head" :key="name" scope="col">{{ name }}</th>
          </tr>
        </thead>
        <tbody>
          <tr v-for="cells in byQuestion.rows" :key="cells[0]">
            <td v-for="(cell, i) in cells" :key="i">{{ cell }}</td>
          </tr>
        </tbody>
      </table>
    </div>
    <p class="legend">{{ legend }}</p>

    <h2>Today's model against all measurements</h2>
    <!-- The build draws the chart from the project's own results. -->
    <div class="chart wide" v-html="chart.wide" />
    <div class="chart narrow" v-html="chart.narrow" />
    <p>Each dot compares one simulated value with a measurement. Its role says how much that proves.</p>
    <dl>
      <template v-for="{ role, meaning } in roles" :key="role">
        <dt>{{ capital(role) }}</dt>
        <dd>{{ meaning }}</dd>
      </template>
    </dl>

    <h2>How long a Kubernetes control plane takes to start</h2>
    <p>
      Each etcd member delays everything that it sends, so the RTT between two members is twice the one-way delay.
      {{ unbroken(conclusion) }}
    </p>
    <div class="scroll" tabindex="0" role="region" aria-label="start of a control plane">
      <table>
        <thead>
          <tr>
            <th rowspan="2" scope="col">one-way delay</th>
            <th v-for="name in ['round robin', 'pick leader', 'times as fast']" :key="name" colspan="2" scope="colgroup">
              {{ name }}
            </th>
            <th rowspan="2" scope="col">role</th>
          </tr>
          <tr>
            <template v-for="i in 3" :key="i">
              <th scope="col">measured</th>
              <th scope="col">simulated</th>
            </template>
          </tr>
        </thead>
        <tbody v-for="{ title, rows } in startUp" :key="title">
          <tr>
            <th colspan="8" scope="rowgroup">{{ title }}</th>
          </tr>
          <tr v-for="{ delayMs, cells, role } in rows" :key="delayMs">
            <td>{{ delayMs }} ms</td>
            <td v-for="(cell, i) in cells" :key="i" :class="{ soft: i % 2 === 0 }">{{ cell }}</td>
            <td>{{ role }}</td>
          </tr>
        </tbody>
      </table>
    </div>

    <h2>Known misses</h2>
    <p>These rows are outside their tolerance. None of them may get worse.</p>
    <dl>
      <template v-for="{ suite, cause, rows } in knownMisses" :key="cause">
        <dt>{{ suite }}</dt>
        <dd>
          {{ unbroken(cause) }}
          <details>
            <summary>{{ rows.length === 1 ? 'The row' : `The ${rows.length} rows` }}</summary>
            <table class="misses">
              <thead>
                <tr>
                  <th v-for="name in ['row', 'measured', 'simulated']" :key="name" scope="col">{{ name }}</th>
                </tr>
              </thead>
              <tbody>
                <tr v-for="cells in rows" :key="cells[0]">
                  <td v-for="(cell, i) in cells" :key="i">{{ cell }}</td>
                </tr>
              </tbody>
            </table>
          </details>
        </dd>
      </template>
    </dl>

    <h2>All suites</h2>
    <div class="scroll" tabindex="0" role="region" aria-label="all suites">
      <table class="experiments">
        <thead>
          <tr>
            <th v-for="name in ['what is compared', ...head]" :key="name" scope="col">{{ name }}</th>
          </tr>
        </thead>
        <tbody>
          <tr v-for="(cells, row) in bySuite" :key="row">
            <td v-for="(cell, i) in cells" :key="i">{{ i === 0 ? sentenceCase(cell) : cell }}</td>
          </tr>
        </tbody>
      </table>
    </div>
    <p>
      <a :href="`${docs}reference/accuracy.md`">Accuracy</a> has the method.
      <a :href="`${docs}internals/model.md`">The model</a> says what is simulated and what is left out.
      <code>etcdsim reproduce</code> repeats the comparisons on your own machine.
    </p>
  </article>
</template>

<style scoped>
article {
  max-width: 860px;
  padding-bottom: 40px;
}
h1 {
  font-size: 34px;
  font-weight: 600;
  letter-spacing: -0.025em;
  line-height: 1.2;
  text-wrap: balance;
  margin: 12px 0 18px;
}
h2 {
  font-size: 19px;
  font-weight: 600;
  letter-spacing: -0.01em;
  margin: 44px 0 8px;
}
p {
  max-width: 680px;
}
.scroll {
  overflow-x: auto;
  margin-top: 14px;
}
table {
  border-collapse: collapse;
  width: 100%;
}
th,
td {
  text-align: end;
  padding: 7px 0 7px 20px;
  border-bottom: 1px solid var(--line);
  white-space: nowrap;
}
thead th {
  font-weight: 400;
  color: var(--soft);
  font-size: 13px;
}
thead tr:not(:last-child) th[colspan] {
  color: var(--ink);
  border-bottom: 0;
}
th:first-child,
td:first-child {
  text-align: start;
  padding-inline-start: 0;
}
thead tr:last-child:not(:first-child) th:first-child {
  text-align: end;
  padding-inline-start: 20px;
}
.experiments td:first-child,
.misses td:first-child {
  white-space: normal;
}
tbody th[colspan] {
  padding-top: 16px;
}
.chart {
  margin-bottom: 16px;
}
.chart :deep(svg) {
  max-width: 100%;
  height: auto;
}
.narrow {
  display: none;
}
.soft {
  color: var(--soft);
}
dl {
  max-width: 680px;
  margin: 14px 0 28px;
}
dd {
  margin-inline-start: 0;
}
dt {
  margin-top: 18px;
  font-weight: 600;
}
summary {
  width: max-content;
  line-height: 28px;
  color: var(--control);
  cursor: pointer;
}
a {
  color: var(--control);
}
@media (max-width: 860px) {
  h1 {
    font-size: 26px;
  }
  .experiments td:first-child {
    min-width: 220px;
  }
}
@media (max-width: 600px) {
  .wide {
    display: none;
  }
  .narrow {
    display: block;
  }
}
.legend {
  margin-top: 12px;
}
.questions :is(th, td):last-child {
  text-align: left;
  padding-left: 24px;
}
</style>
