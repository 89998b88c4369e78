<script setup lang="ts">
import { sum } from 'd3-array';
import { capital } from '../../words/list.js';
import { unbroken } from '../../words/number.js';
import type { Inaccuracy } from './accuracy.js';

const { thesis, experiments, inaccuracies } = __ACCURACY__;
const figures = sum(experiments.map((experiment) => experiment.figures));
const within = sum(experiments.map((experiment) => experiment.within));
const percent = (share: number): string => `${(share * 100).toFixed(share < 0.1 ? 1 : 0)} %`;
const error = ({ measured, simulated }: { measured: number; simulated: number }): string => {
  const off = simulated / measured - 1;
  return `${off < 0 ? '−' : '+'}${percent(Math.abs(off))}`;
};
const asStart = (text: string): string => (text.startsWith('etcd') ? text : capital(text));

function missText({ figures: all, misses, worstError }: Inaccuracy): string {
  const [count, worst] = misses === 1 ? ['does', 'It'] : ['do', 'The worst'];
  const size =
    worstError >= 1
      ? `${(1 + worstError).toFixed(1)} times as large as`
      : `${percent(Math.abs(worstError))} ${worstError < 0 ? 'below' : 'above'}`;
  const how =
    worstError === -1 ? 'was measured, but does not happen in the simulation' : `is ${size} what was measured`;
  return `${misses} of ${all} figures ${count} not agree. ${worst} ${how}.`;
}
const docs = __DOCS__;
</script>

<template>
  <article>
    <h1>{{ within }} of {{ figures }} figures agree with what was measured or calculated.</h1>
    <p>
      The simulator was not fitted to one experiment. It repeats {{ experiments.length }} of them, most of which ran on
      real etcd clusters, always with the same model. A figure agrees if it lies within a tolerance that was fixed for
      it. All of them are made again with every version.
    </p>

    <h2>How long a Kubernetes control plane takes to start</h2>
    <p>
      This experiment, from a thesis of 2023, started the project. Everything that leaves an etcd machine is delayed.
      Requests go to each member in turn, or all to the leader. The machines of the thesis were slower than those of
      the playground, so its control plane takes less time there.
    </p>
    <div class="scroll" tabindex="0" role="region" aria-label="start of a control plane">
      <table>
        <thead>
          <tr>
            <th rowspan="2" scope="col">Delay</th>
            <th colspan="3" scope="colgroup">To each member in turn</th>
            <th colspan="3" scope="colgroup">To the leader only</th>
          </tr>
          <tr>
            <template v-for="i in 2" :key="i">
              <th scope="col">measured</th>
              <th scope="col">simulated</th>
              <th scope="col">difference</th>
            </template>
          </tr>
        </thead>
        <tbody>
          <tr v-for="{ delay, inTurn, leaderOnly } in thesis" :key="delay">
            <th scope="row">{{ delay.replace('ms', ' ms') }}</th>
            <template v-for="(times, i) in [inTurn, leaderOnly]" :key="i">
              <td>{{ times.measured.toFixed(1) }} s</td>
              <td>
                <b>{{ times.simulated.toFixed(1) }} s</b>
              </td>
              <td class="soft">{{ error(times) }}</td>
            </template>
          </tr>
        </tbody>
      </table>
    </div>

    <h2>All experiments</h2>
    <div class="scroll" tabindex="0" role="region" aria-label="all experiments">
      <table class="experiments">
        <thead>
          <tr>
            <th scope="col">What was compared</th>
            <th scope="col">Figures that agree</th>
            <th scope="col">Median difference</th>
          </tr>
        </thead>
        <tbody>
          <tr v-for="experiment in experiments" :key="experiment.name">
            <td>{{ asStart(experiment.summary) }}</td>
            <td>
              <b>{{ experiment.within }}</b> of {{ experiment.figures }}
            </td>
            <td class="soft">{{ percent(experiment.medianError) }}</td>
          </tr>
        </tbody>
      </table>
    </div>

    <h2>What is known to be off</h2>
    <p>The other {{ figures - within }} figures belong to these experiments of the table.</p>
    <dl>
      <template v-for="each in inaccuracies" :key="each.summary">
        <dt>{{ asStart(each.summary) }}</dt>
        <dd>
          {{ unbroken(missText(each)) }}
          <details v-if="each.reason">
            <summary>What we know about it</summary>
            {{ unbroken(asStart(each.reason)) }}
          </details>
        </dd>
      </template>
    </dl>
    <p>
      <a :href="`${docs}accuracy.md`">Accuracy</a> has each of these figures. What the model contains, its parameters and
      their sources, and what it leaves out is written down in
      <a :href="`${docs}model.md`">The model</a>. <code>etcdsim reproduce</code> repeats every comparison on your own
      machine.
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
.experiments td:first-child {
  white-space: normal;
}
.soft {
  color: var(--soft);
}
dl {
  max-width: 680px;
  margin: 14px 0 28px;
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
</style>
