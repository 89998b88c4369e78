<!-- Draws one chart of a run at the width of its container, with the interactive overlay on top. -->
<script setup lang="ts">
import { computed, onMounted, onUnmounted, ref, useTemplateRef, watchEffect } from 'vue';
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import type { Chart } from './chart.ts';
import ChartLayer from './chart-layer.vue';
import { drawChart, MARGIN } from './draw.ts';

const props = defineProps<{
  chart: Chart;
  run: JudgedRun;
  /** The run before the last edit, which is drawn faintly. */
  before: JudgedRun | undefined;
  /** The end of the time axis. */
  endSec: number;
  /** The top of the vertical axis. */
  limit: number;
  /** Whether the time axis is labelled. */
  hasTime: boolean;
}>();

const host = useTemplateRef<HTMLElement>('host');
const width = ref(0);
const scene = computed(() => ({
  run: props.run,
  before: props.before,
  width: width.value - MARGIN.left - MARGIN.right,
  height: props.chart.height,
  endSec: props.endSec,
  limit: props.limit,
}));

const observer = new ResizeObserver(([entry]) => {
  width.value = Math.round(entry!.contentRect.width);
});
onMounted(() => observer.observe(host.value!));
onUnmounted(() => observer.disconnect());

// Depends on the run and the size, never on the moment that is shown: the cursor is a layer of its own.
watchEffect(
  () => {
    if (scene.value.width <= 0) return;
    const drawing = drawChart(props.chart, scene.value, { hasTime: props.hasTime });
    drawing.setAttribute('aria-hidden', 'true');
    host.value!.replaceChildren(drawing);
  },
  { flush: 'post' },
);
</script>

<template>
  <div class="plot">
    <div ref="host" class="drawing" :style="{ minHeight: `${chart.height + MARGIN.top}px` }" />
    <ChartLayer v-if="scene.width > 0" :chart="chart" :scene="scene" />
  </div>
</template>

<style scoped>
.plot {
  position: relative;
  min-width: 0;
}
.drawing :deep(svg) {
  display: block;
  overflow: visible;
  font: inherit;
}
</style>
