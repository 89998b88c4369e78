<!-- The playground's sweep: the form and the equivalent command on one side, the chart and the answer on the other, and the tables below. -->
<script setup lang="ts">
import { computed, nextTick, onMounted, onUnmounted, ref, useTemplateRef, watch } from 'vue';
import { comparisonTable } from '../../explain/sweep/comparison-table.ts';
import { sweepAnswer } from '../../explain/sweep/sweep-answer.ts';
import { comparisonsOf } from '../../explain/sweep/sweep-comparison.ts';
import { sweepFigure, sweepRatioFigure } from '../../explain/sweep/sweep-report.ts';
import { needsMoreRuns, RUNS_WITH_FAULTS } from '../../explain/verdict/paired-result.ts';
import { figureSvg } from '../../report/figures/figure.ts';
import { resultWarnings } from '../../run/measuring/result-warnings.ts';
import { unbroken } from '../../words/number.ts';
import YamlError from '../editor/yaml-error.vue';
import { session } from '../session.ts';
import CommandLine from '../share/command-line.vue';
import CopyButton from '../share/copy-button.vue';
import { fileNameOf, saveFile } from '../share/save.ts';
import ComparedTable from './compared-table.vue';
import { csvOf, MAX_REPLICATIONS, toSweptScenario } from './plan.ts';
import { type RunningSweep, runningSweepOf } from './running-sweep.ts';
import { changeForm, form, formProblem, MAX_UNASKED_RUNS, plan, startsByItself, toggleSweep } from './shown-sweep.ts';
import SweepFields from './sweep-form.vue';

const name = computed(() => fileNameOf(session.valid.value!.settings.name));
const command = computed(() => `etcdsim sweep ${name.value}.yaml ${plan.value?.options}`);

// The runs.

const sweep = computed(() => plan.value && runningSweepOf(plan.value));
const cells = computed(() => sweep.value?.cells.value ?? []);
const isRunning = computed(() => sweep.value?.isRunning.value === true);
const isDone = computed(() => cells.value.length === plan.value?.runs.length);
const action = computed(() => {
  if (isRunning.value) return 'Stop';
  return cells.value.length > 0 && !isDone.value ? 'Resume' : 'Run';
});

const emptyText = computed(() => {
  const runs = plan.value?.runs.length ?? 0;
  if (isRunning.value) return 'The curves fill in as the runs finish.';
  if (runs <= MAX_UNASKED_RUNS) return 'Press Run to see the curves.';
  return `This sweep has ${runs} runs, too many to start by itself. Press Run.`;
});

function toggle(): void {
  if (isRunning.value) sweep.value?.stop();
  else void sweep.value?.start();
}

/** On a phone, a sweep that came with a link shows its result above the form. */
const isShared = ref(false);

/** All sweeps share their threads, so only the one that is shown may run. */
let latest: RunningSweep | undefined;
watch(
  [sweep, startsByItself],
  ([now, starts]) => {
    if (latest !== now) latest?.stop();
    latest = now;
    isShared.value ||= starts;
    if (starts && !isRunning.value) void now?.start();
    startsByItself.value = false;
  },
  { immediate: true },
);
onUnmounted(() => latest?.stop());

// The results: summary, chart and tables.

const measured = computed(() => new Set(cells.value.flatMap(({ metrics }) => Object.keys(metrics))));
const metricNames = computed(() => {
  const ofRun = session.hasResult.value ? Object.keys(session.run.value!.result.metrics) : [];
  return new Set([...ofRun, ...measured.value]);
});
const lacksMetric = computed(() => plan.value?.metric !== undefined && !measured.value.has(plan.value.metric));
const problem = computed(() => {
  if (isDone.value && lacksMetric.value) return `No run has measured "${plan.value!.metric}". Choose another metric.`;
  return formProblem.value || sweep.value?.failure.value;
});

const swept = computed(() =>
  cells.value.length === 0 || lacksMetric.value ? undefined : toSweptScenario(plan.value!, cells.value),
);
/** The results once all runs are done. Partial results are plotted, but no conclusion is drawn from them. */
const finished = computed(() => (isDone.value ? swept.value : undefined));
const answer = computed(() => finished.value && sweepAnswer(finished.value));
const warnings = computed(() => (finished.value ? resultWarnings(cells.value) : []));
const comparisons = computed(() => (finished.value ? comparisonsOf(finished.value) : []));
const tables = computed(() => comparisons.value.map(comparisonTable));
const ratios = computed(() => finished.value && sweepRatioFigure(finished.value));
const figure = computed(() => (form.value.showsRatios && ratios.value) || (swept.value && sweepFigure(swept.value)));

/** The number of runs that is offered if a row of the main table shows neither a difference nor that there is none. */
const moreReplications = computed((): number | undefined => {
  const { replications } = form.value;
  const isUndecided = comparisons.value[0]?.rows.some(needsMoreRuns);
  if (!isUndecided || replications >= MAX_REPLICATIONS) return undefined;
  return Math.min(MAX_REPLICATIONS, Math.max(RUNS_WITH_FAULTS, 2 * replications));
});

async function runMore(replications: number): Promise<void> {
  changeForm({ replications });
  await nextTick();
  void sweep.value?.start();
}

/** The chart is drawn for the room that it has, so that its text keeps its size. */
const MIN_CHART_PX = 300;
const frame = useTemplateRef('frame');
const widthPx = ref<number>();
const observer = new ResizeObserver(([entry]) => {
  widthPx.value = Math.max(MIN_CHART_PX, Math.floor(entry!.contentRect.width));
});
onMounted(() => observer.observe(frame.value!));
onUnmounted(() => observer.disconnect());
const chart = computed(() => figure.value && figureSvg(figure.value, widthPx.value));

const saveCsv = (): void => saveFile(`${name.value}-sweep.csv`, csvOf(plan.value!, cells.value), 'text/csv');
const saveChart = (): void => saveFile(`${name.value}-sweep.svg`, figureSvg(figure.value!), 'image/svg+xml');
const saveScenario = (): void => saveFile(`${name.value}.yaml`, plan.value!.text, 'application/yaml');
</script>

<template>
  <section class="card" aria-label="Sweep">
    <form novalidate @submit.prevent="toggle">
      <h2>Sweep a number <small><button class="plain" type="button" @click="toggleSweep">Close</button></small></h2>
      <SweepFields :metric-names="metricNames" />
      <div class="row">
        <button class="main" type="submit" :disabled="!plan || isDone">{{ action }}</button>
        <span class="progress">{{ plan && `${cells.length} of ${plan.runs.length} runs` }}</span>
        <button type="button" :disabled="cells.length === 0" @click="saveCsv">CSV</button>
        <button type="button" :disabled="!chart" @click="saveChart">SVG</button>
      </div>
      <YamlError>The sweep uses the last valid scenario.</YamlError>
      <p v-if="problem" class="problem" role="alert">{{ problem }}</p>
      <p v-if="plan?.warnings[0]" class="warning">Warning: {{ plan.warnings[0] }}</p>
    </form>
    <div :class="{ first: isShared }">
      <div ref="frame" class="frame">
        <!-- `v-html` is safe here: `figureSvg` escapes all text. -->
        <figure v-if="chart" v-html="chart" />
      </div>
      <p v-if="!chart" class="empty">{{ emptyText }}</p>
      <button v-if="ratios" class="plain" type="button" @click="changeForm({ showsRatios: !form.showsRatios })">
        {{ form.showsRatios ? 'Show the values' : 'Show the ratios' }}
      </button>
      <p role="status">
        <template v-if="answer"><strong>{{ unbroken(answer.answer) }}</strong> {{ unbroken(answer.reason) }}</template>
      </p>
      <p v-if="answer?.remarks">{{ unbroken(answer.remarks) }}</p>
      <p v-for="warning in warnings" :key="warning" class="warning">Warning: {{ unbroken(warning) }}</p>
      <details v-if="answer?.caveats" class="caveats">
        <summary>Caveats</summary>
        {{ unbroken(answer.caveats) }}
      </details>
      <p v-if="moreReplications" class="undecided">
        The runs do not decide every comparison.
        <button class="plain" type="button" @click="runMore(moreReplications)">Run each {{ moreReplications }} times</button>
      </p>
    </div>
    <ComparedTable v-for="table in tables" :key="table.title" class="whole" :table="table" />
    <div v-if="plan" class="whole">
      <CommandLine :command="command" />
      <div class="row">
        <CopyButton class="plain" :text="() => command" what="the command">Copy the command</CopyButton>
        <button class="plain" type="button" @click="saveScenario">Save the scenario</button>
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
.row {
  display: flex;
  flex-wrap: wrap;
  gap: 0 10px;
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
.warning {
  flex: 1;
  font-size: 13px;
  color: var(--soft);
}
.caveats summary {
  cursor: pointer;
}
.caveats,
.undecided {
  color: var(--soft);
}
.problem {
  color: var(--trouble);
  overflow-wrap: anywhere;
}
code {
  display: block;
  padding: 8px 10px;
  border-radius: 8px;
  font-size: 12.5px;
  background: var(--fill);
}
/* The figure has a margin of its own, which may lie in that of the card. */
.frame {
  margin-inline: -18px;
}
figure :deep(svg) {
  display: block;
  width: 100%;
  height: auto;
}
.whole {
  grid-column: 1 / -1;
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
  .first {
    order: -1;
  }
  section {
    grid-template-columns: minmax(0, 1fr);
  }
}
</style>
