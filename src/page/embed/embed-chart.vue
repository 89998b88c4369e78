<!--
  One chart that fills an embed (the page in an iframe). If a run is pinned for comparison, the chart has two panels with
  the same axes.
-->
<script setup lang="ts">
import { computed } from 'vue';
import { captionOf } from '../../explain/sentence/comparison.ts';
import BandLegend from '../charts/band-legend.vue';
import { type Chart, stableAxisLimit } from '../charts/chart.ts';
import ChartPlot from '../charts/chart-plot.vue';
import { MARGIN } from '../charts/draw.ts';
import { lengthSec } from '../charts/time.ts';
import { useBox } from '../cluster/box.ts';
import { memberTextColor } from '../member-color.ts';
import { session } from '../session.ts';

const { chart } = defineProps<{ chart: Chart }>();

const { pinned, previous } = session;
const run = computed(() => session.run.value!);
const panels = computed(() => (pinned.value === undefined ? [run.value] : [pinned.value, run.value]));
const captions = computed(() => {
  const [one, other] = panels.value.map(({ settings }) => settings);
  return other === undefined ? [] : [captionOf(one!, other) || 'before', captionOf(other, one!) || 'now'];
});
const endSec = computed<number>((before) =>
  stableAxisLimit(before, Math.max(...panels.value.map(({ recording }) => lengthSec(recording)))),
);
const limit = computed<number>((before) =>
  stableAxisLimit(before, Math.max(...panels.value.map((each) => chart.axisMax(each, endSec.value) ?? 1))),
);

/** The size for which the chart's labels are made, px. In a larger frame, all of it is enlarged. */
const BASE_SIZE = { width: 860, height: 240 };
const size = useBox('room');
const zoom = computed(() =>
  Math.max(1, Math.min(size.value.width / BASE_SIZE.width, size.value.height / BASE_SIZE.height)),
);

/** The chart at the available height. A chart without a vertical axis keeps its own height. */
const sized = computed((): Chart => {
  if (chart.axisMax(run.value, endSec.value) === undefined) return chart;
  return { ...chart, height: Math.max(40, Math.floor(size.value.height / zoom.value) - MARGIN.top - MARGIN.time) };
});
</script>

<template>
  <h2>
    {{ chart.title(session.run.value!) }}
    <small>
      {{ chart.unit }}<template v-if="chart.byMember">, {{ chart.byMember }}:<b v-for="(name, i) in run.recording.members" :key="name" :style="{ color: memberTextColor(i) }">{{ name }}</b></template>
    </small>
  </h2>
  <p v-if="captions.length > 0" class="panels captions">
    <span v-for="(caption, i) in captions" :key="i">{{ caption }}</span>
  </p>
  <div ref="room" class="room">
    <p v-if="panels.every((each) => chart.relevance(each) === 'none')" class="empty">This run has none.</p>
    <div v-else class="panels plots" :style="{ width: `${100 / zoom}%`, scale: zoom }">
      <ChartPlot
        v-for="(panel, i) in panels"
        :key="i"
        :chart="sized"
        :run="panel"
        :before="pinned ? undefined : previous"
        :end-sec="endSec"
        :limit="limit"
        has-time
      />
    </div>
  </div>
  <BandLegend class="legend" :runs="panels" />
</template>

<style scoped>
h2 {
  display: flex;
  flex-wrap: wrap;
  justify-content: space-between;
  gap: 0 1em;
  margin-top: 0.3em;
  font-size: 0.85em;
  font-weight: 600;
}
small {
  font-size: inherit;
  font-weight: 400;
  color: var(--soft);
}
b {
  margin-left: 0.35em;
  font-weight: 600;
}
.room {
  position: relative;
  flex: 1;
  min-height: 110px;
}
.panels {
  display: grid;
  grid-auto-flow: column;
  grid-auto-columns: minmax(0, 1fr);
  gap: 12px;
}
.captions {
  font-size: 0.85em;
  text-align: center;
}
.plots {
  position: absolute;
  transform-origin: 0 0;
  font-size: 15px;
}
.legend {
  font-size: 0.85em;
}
.empty {
  color: var(--soft);
}
</style>
