<!-- The request latency chart for a full-screen slide. It is drawn small and scaled up, so that its labels grow with it. -->
<script setup lang="ts">
import { computed } from 'vue';
import ChartPlot from '../charts/chart-plot.vue';
import { requestChart } from '../charts/request-chart.ts';
import { lengthSec } from '../charts/time.ts';
import { useBox } from '../cluster/box.ts';
import { memberTextColor } from '../member-color.ts';
import { session } from '../session.ts';

/** The chart is drawn at about this size, px, and then magnified. */
const BASE_SIZE = { width: 560, height: 250 };
/** The height of the heading and the time axis together. */
const RESERVED_HEIGHT_PX = 64;

const box = useBox('frame');
const run = computed(() => session.run.value!);
const zoom = computed(() =>
  Math.max(1, Math.min(box.value.width / BASE_SIZE.width, box.value.height / BASE_SIZE.height)),
);
const chart = computed(() => ({
  ...requestChart,
  height: Math.round(box.value.height / zoom.value) - RESERVED_HEIGHT_PX,
}));
const endSec = computed(() => lengthSec(run.value.recording));
</script>

<template>
  <div ref="frame" class="frame" role="img" aria-label="how long each request took, over the time of the run">
    <div inert :style="{ width: `${box.width / zoom}px`, scale: zoom }">
      <p>
        How long each request took (its latency), in ms, by member:
        <b v-for="(name, i) in run.recording.members" :key="name" :style="{ color: memberTextColor(i) }">{{ name }}</b>
      </p>
      <ChartPlot :chart="chart" :run="run" :before="undefined" :end-sec="endSec" :limit="chart.axisMax(run, endSec) ?? 1" has-time />
    </div>
  </div>
</template>

<style scoped>
.frame {
  position: relative;
  height: 100%;
}
.frame > div {
  position: absolute;
  transform-origin: 0 0;
  font-size: 13px;
}
p {
  color: var(--soft);
}
b {
  margin-inline-end: 0.4em;
}
</style>
