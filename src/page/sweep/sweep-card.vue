<script setup lang="ts">
import { computed, onDeactivated, onUnmounted, ref, shallowRef, watch } from 'vue';
import { comparisonTable } from '../../explain/report/comparison-table.js';
import { sweepAnswer } from '../../explain/report/sweep-answer.js';
import { comparisonsOf } from '../../explain/report/sweep-comparison.js';
import { sweepFigure, sweepRatioFigure } from '../../explain/report/sweep-report.js';
import { figureSvg } from '../../report/figure.js';
import { NARROW } from '../../report/plot-frame.js';
import { unbroken } from '../../words/number.js';
import { togglePanel } from '../navigation/panel.js';
import { session } from '../session.js';
import CopyButton from '../share/copy-button.vue';
import { fileNameOf, saveFile } from '../share/save.js';
import { csvOf, planOf, type SweepForm, sweptOf } from './plan.js';
import { RunningSweep } from './running-sweep.js';
import SweepFields from './sweep-form.vue';

const form = ref<SweepForm>({
  path: '',
  from: '',
  to: '',
  points: 5,
  balancers: ['round-robin', 'pick-leader'],
  replications: 3,
});
const metric = ref('');

const planned = computed(() => planOf(session.valid.value!, form.value));
const plan = computed(() => ('problem' in planned.value ? undefined : planned.value));
const name = computed(() => fileNameOf(session.valid.value!.settings.name));
const command = computed(() => `etcdsim sweep ${name.value}.yaml ${plan.value?.options}`);

const latest = shallowRef<RunningSweep>();
/** Results are shown only beside the scenario and the form that they belong to. */
const sweep = computed(() => {
  const { text, options } = latest.value?.plan ?? {};
  return text === plan.value?.text && options === plan.value?.options ? latest.value : undefined;
});
const cells = computed(() => sweep.value?.cells.value ?? []);
const isRunning = computed(() => sweep.value?.isRunning.value === true);
const isDone = computed(() => cells.value.length === plan.value?.runs.length);
const problem = computed(() => ('problem' in planned.value ? planned.value.problem : sweep.value?.failure.value));

const stop = (): void => latest.value?.stop();
watch(sweep, (now) => now ?? stop());
onDeactivated(stop);
onUnmounted(stop);

function toggle(): void {
  if (isRunning.value) stop();
  else if (plan.value !== undefined) {
    latest.value = sweep.value ?? new RunningSweep(plan.value);
    void latest.value.start();
  }
}

const metrics = computed(() => [...new Set(cells.value.flatMap((run) => Object.keys(run.metrics)))].sort());
/** The metric that leads a single run. The one with the clearest difference would change as runs come in. */
const keyMetric = computed(() => sweepAnswer(sweptOf(sweep.value!.plan, cells.value.slice(0, 1))).focus.metric);
const swept = computed(() => {
  if (cells.value.length === 0) return undefined;
  return sweptOf(sweep.value!.plan, cells.value, metrics.value.includes(metric.value) ? metric.value : keyMetric.value);
});
const ratios = computed(() => (isDone.value ? sweepRatioFigure(swept.value!) : undefined));
const tables = computed(() => (isDone.value ? comparisonsOf(swept.value!).map(comparisonTable) : []));
const showsRatios = ref(false);
const chart = computed(() => {
  const figure = (showsRatios.value && ratios.value) || (swept.value && sweepFigure(swept.value));
  return figure && figureSvg(figure, innerWidth <= 500 ? NARROW : undefined);
});
/** A part of the runs supports no conclusion. */
const answer = computed(() => (isDone.value ? sweepAnswer(swept.value!) : undefined));

const saveCsv = (): void => saveFile(`${name.value}-sweep.csv`, csvOf(sweep.value!.plan, cells.value), 'text/csv');
const saveChart = (): void => saveFile(`${name.value}-sweep.svg`, chart.value!, 'image/svg+xml');
const saveScenario = (): void => saveFile(`${name.value}.yaml`, plan.value!.text, 'application/yaml');
</script>

<template>
  <section class="card" aria-label="Sweep">
    <form novalidate @submit.prevent="toggle">
      <h2>Sweep a number <small><button class="plain" type="button" @click="togglePanel('sweep')">Close</button></small></h2>
      <SweepFields v-model="form" />
      <label>
        Metric
        <select v-model="metric">
          <option value="">the key metric</option>
          <option v-for="each in new Set([...metrics, metric].filter(Boolean))" :key="each">{{ each }}</option>
        </select>
      </label>
      <div class="row">
        <button class="main" type="submit" :disabled="!plan || isDone">
          {{ isRunning ? 'Stop' : cells.length > 0 && !isDone ? 'Resume' : 'Run' }}
        </button>
        <span class="progress">{{ plan && `${cells.length} of ${plan.runs.length} runs` }}</span>
        <button type="button" :disabled="cells.length === 0" @click="saveCsv">CSV</button>
        <button type="button" :disabled="!chart" @click="saveChart">SVG</button>
      </div>
      <p v-if="problem" class="problem" role="alert">{{ problem }}</p>
      <template v-if="plan">
        <code><span v-for="(part, i) in command.split(/(?<= )(?=--)/)" :key="i">{{ part }}</span></code>
        <div class="row">
          <CopyButton class="plain" :text="() => command" what="the command">Copy</CopyButton>
          <button class="plain" type="button" @click="saveScenario">Save the scenario</button>
          <button v-if="tables.length > 0" class="plain" type="button" @click="showsRatios = !showsRatios">
            {{ showsRatios ? 'Show the values' : 'Show the ratios' }}
          </button>
        </div>
      </template>
    </form>
    <div class="result">
      <!-- The figure escapes every text. -->
      <figure v-if="chart" v-html="chart" />
      <p v-else class="empty">The curves fill in as the runs finish.</p>
      <p role="status">
        <template v-if="answer"><strong>{{ unbroken(answer.answer) }}</strong> {{ unbroken(answer.reason) }}</template>
      </p>
      <div v-for="table in showsRatios ? tables : []" :key="table.title" class="compared" tabindex="0" role="group" :aria-label="table.title">
        <table>
          <caption>{{ table.title }}</caption>
          <thead>
            <tr><th v-for="text in table.head" :key="text" scope="col">{{ text }}</th></tr>
          </thead>
          <tbody>
            <tr v-for="(row, i) in table.rows" :key="i"><td v-for="(text, k) in row" :key="k">{{ text }}</td></tr>
          </tbody>
        </table>
        <p class="method">{{ unbroken(table.notes.join(' ')) }}</p>
      </div>
    </div>
  </section>
</template>

<style scoped>
section {
  display: grid;
  grid-template-columns: 380px minmax(0, 1fr);
  gap: 16px 32px;
  margin-top: 14px;
}
form {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 10px;
  align-content: start;
}
h2 button {
  min-height: 0;
}
form :deep(label) {
  font-size: 13px;
  white-space: nowrap;
  color: var(--soft);
}
form :deep(:is(input, select)) {
  display: block;
  width: 100%;
  height: 32px;
  padding: 0 8px;
  border: 1px solid var(--line);
  border-radius: 8px;
  font: inherit;
  font-size: 15px;
  color: var(--ink);
  background: var(--card);
}
.row {
  display: flex;
  gap: 10px;
  align-items: center;
}
.main {
  width: 88px;
}
button:disabled {
  opacity: 0.45;
  cursor: default;
}
.progress,
.method {
  flex: 1;
  font-size: 13px;
  color: var(--soft);
}
.problem {
  color: var(--trouble);
  overflow-wrap: anywhere;
}
code {
  padding: 8px 10px;
  border-radius: 8px;
  font-size: 12.5px;
  background: var(--fill);
}
code span {
  display: inline-block;
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}
figure :deep(svg) {
  display: block;
  width: 100%;
  height: auto;
  max-height: 410px;
}
.compared {
  overflow-x: auto;
}
table {
  width: 100%;
  margin: 12px 0 8px;
  border-collapse: collapse;
  font-size: 14px;
  font-variant-numeric: tabular-nums;
}
caption,
th,
td {
  padding: 3px 8px 3px 0;
  border-bottom: 1px solid var(--line);
  text-align: left;
}
caption {
  font-weight: 600;
}
th {
  font-weight: 400;
  color: var(--soft);
}
.empty {
  display: grid;
  place-items: center;
  height: 100%;
  min-height: 120px;
  border: 1px dashed var(--line);
  border-radius: 10px;
  color: var(--soft);
}
@media (max-width: 860px) {
  section {
    grid-template-columns: minmax(0, 1fr);
  }
}
</style>
