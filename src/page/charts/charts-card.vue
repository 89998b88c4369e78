<!--
  The card with all charts of the current run. If a run is *pinned* for comparison, each chart has two *panels* with the
  same axes: the pinned run on the left and the current run on the right.
-->
<script setup lang="ts">
import { computed, ref, shallowRef, watchEffect } from 'vue';
import { captionOf } from '../../explain/sentence/comparison.ts';
import { type JudgedRun, verdictOf } from '../../explain/verdict/verdict.ts';
import { memberTextColor } from '../member-color.ts';
import { session } from '../session.ts';
import BandLegend from './band-legend.vue';
import { type Chart, stableAxisLimit } from './chart.ts';
import ChartPlot from './chart-plot.vue';
import { charts } from './charts.ts';
import { EXPERIMENTS } from './experiments.ts';
import { measuredWith } from './measured.ts';
import ReportCdf from './report-cdf.vue';
import SaveMenu from './save-menu.vue';
import StartBreakdown from './start-breakdown.vue';
import { lengthSec } from './time.ts';
import UsualHops from './usual-hops.vue';

const { previous, pinned } = session;
const run = computed(() => session.run.value!);
/** A pinned run stands beside the newest one as soon as something has changed. */
const isCompared = computed(() => pinned.value !== undefined && pinned.value !== run.value);
const panels = computed(() => (isCompared.value ? [pinned.value!, run.value] : [run.value]));
/** The run before the last edit, which is drawn faintly. Omitted in a comparison, and if it is of another scenario. */
const before = computed(() => {
  const isSame = previous.value?.settings.name === run.value.settings.name;
  return !isCompared.value && isSame ? previous.value : undefined;
});
const captions = computed(() => {
  const [one, other] = panels.value.map(({ settings }) => settings);
  if (other === undefined) return [];
  const words = [captionOf(one!, other) || 'before', captionOf(other, one!) || 'now'];
  return panels.value.map((panel, i) => ({ words: words[i]!, answer: verdictOf(panel).answer }));
});

const measured = computed(() => measuredWith(run.value.settings, EXPERIMENTS));

const showsAll = ref(false);
const shown = computed(() =>
  charts.filter((chart) => {
    const relevance = chart.relevance(run.value);
    return relevance === 'first' || (relevance === 'more' && showsAll.value);
  }),
);
const optionalCount = computed(() => charts.filter((chart) => chart.relevance(run.value) === 'more').length);

/** The ends of the axes by chart, and of the common time axis. They outlive a run, so that nothing jumps. */
const limits = shallowRef<Readonly<Record<string, number>>>({});
watchEffect(() => {
  const axisLimit = (name: string, needed: (each: JudgedRun) => number | undefined): number =>
    stableAxisLimit(limits.value[name], Math.max(...panels.value.map((each) => needed(each) ?? 1)));
  const time = axisLimit('time', ({ recording }) => lengthSec(recording));
  const others = charts.map(
    (chart) => [chart.name, axisLimit(chart.name, (each) => chart.axisMax(each, time))] as const,
  );
  const next = { time, ...Object.fromEntries(others) };
  if (Object.entries(next).some(([name, limit]) => limits.value[name] !== limit)) limits.value = next;
});

function limitOf(chart: Chart): number {
  return limits.value[chart.name] ?? 1;
}
</script>

<template>
  <section class="card charts">
    <section v-for="(chart, index) in shown" :key="chart.name">
      <h2>
        {{ chart.title(run) }}
        <small>
          {{ chart.unit }}<template v-if="chart.byMember"
            ><span class="wide">, {{ chart.byMember }}</span
            >:<b v-for="(name, i) in run.recording.members" :key="name" :style="{ color: memberTextColor(i) }">{{ name }}</b>
          </template>
        </small>
        <SaveMenu :subject="chart.title(run)" :charts="[chart]" />
      </h2>
      <div v-if="index === 0 && captions.length > 0" class="panels captions">
        <p v-for="(caption, i) in captions" :key="i">
          <b>{{ caption.words }}</b> {{ caption.answer }}
        </p>
      </div>
      <div class="panels">
        <ChartPlot
          v-for="(panel, i) in panels"
          :key="i"
          :chart="chart"
          :run="panel"
          :before="before"
          :end-sec="limits['time']!"
          :limit="limitOf(chart)"
          :has-time="index === 0 || (showsAll && index === shown.length - 1)"
        />
      </div>
    </section>
    <BandLegend class="legend" :runs="panels" />
    <StartBreakdown :runs="panels" :names="captions.map(({ words }) => words)" />
    <UsualHops v-if="!isCompared" />
    <ReportCdf v-if="!isCompared" />
    <p v-for="{ text, source } in measured" :key="text" class="measured">
      On a real cluster it took <b>{{ text }}</b> ({{ source }}).
    </p>
    <footer>
      <button v-if="optionalCount > 0" class="plain" type="button" :aria-expanded="showsAll" @click="showsAll = !showsAll">
        {{ showsAll ? 'fewer charts' : 'more charts' }}
      </button>
      <SaveMenu subject="these charts">save</SaveMenu>
    </footer>
  </section>
</template>

<style scoped>
.charts > * + section {
  margin-top: 14px;
}
.panels {
  display: grid;
  grid-auto-flow: column;
  grid-auto-columns: minmax(0, 1fr);
  gap: 12px;
}
h2 small {
  margin-left: auto;
}
.captions {
  margin: 6px 0 2px;
  font-size: 13px;
  color: var(--soft);
}
.captions p {
  padding-left: 34px;
}
.captions b {
  color: var(--ink);
  font-weight: 600;
  display: block;
}
.legend {
  margin: 2px 0 0 34px;
  font-size: 12px;
}
.measured {
  margin-top: 14px;
  font-size: 13px;
  color: var(--soft);
}
.measured::before {
  content: "";
  display: inline-block;
  width: 10px;
  height: 10px;
  margin-right: 8px;
  border: 2px solid var(--soft);
  border-radius: 50%;
}
.measured b {
  color: var(--ink);
  font-weight: 600;
}
footer {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 4px 16px;
  margin-top: 10px;
  font-size: 13px;
}
footer > :last-child {
  margin-left: auto;
}
h2 b {
  font-weight: 600;
  margin-left: 0.35em;
}
@media (max-width: 520px) {
  .wide {
    display: none;
  }
}
</style>
