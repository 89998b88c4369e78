<script setup lang="ts">
import { computed } from 'vue';
import ChartPlot from '../charts/chart-plot.vue';
import { requestChart } from '../charts/request-chart.js';
import { lengthS } from '../charts/time.js';
import { useBox } from '../cluster/box.js';
import { memberTextColor } from '../member-color.js';
import { session } from '../session.js';

/** The chart is drawn at about this size, px, and then magnified. */
const SMALL = { width: 560, height: 250 };
/** What its heading and its axis of time take of the height, px. */
const AROUND = 64;

const box = useBox('frame');
const run = computed(() => session.run.value!);
const zoom = computed(() => Math.max(1, Math.min(box.value.width / SMALL.width, box.value.height / SMALL.height)));
const chart = computed(() => ({ ...requestChart, height: Math.round(box.value.height / zoom.value) - AROUND }));
const endS = computed(() => lengthS(run.value.recording));
</script>

<template>
  <div ref="frame" class="frame" role="img" aria-label="how long each request took, over the time of the run">
    <div inert :style="{ width: `${box.width / zoom}px`, scale: zoom }">
      <p>
        How long each request took (its latency), in ms, by member:
        <b v-for="(name, i) in run.recording.members" :key="name" :style="{ color: memberTextColor(i) }">{{ name }}</b>
      </p>
      <ChartPlot :chart="chart" :run="run" :before="undefined" :end-s="endS" :limit="chart.highest(run, endS) ?? 1" has-time />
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
