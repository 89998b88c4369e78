<script setup lang="ts">
/* The latency CDF of the run that a report shows. Like the other charts, it follows edits of the scenario. */
import { computed } from 'vue';
import { runCdfSections } from '../../explain/sweep/latency-cdf.ts';
import { figureSvg } from '../../report/figures/figure.ts';
import { NARROW } from '../../report/figures/plot-frame.ts';
import { content } from '../report/content.ts';
import { session } from '../session.ts';

const chart = computed(() => {
  if (content === undefined) return undefined;
  const { recording, result } = session.run.value!;
  const figure = recording.latencies && runCdfSections(recording.latencies, result)[0]?.figure;
  return figure && figureSvg(figure, innerWidth <= 500 ? NARROW : 520);
});
</script>

<template>
  <!-- `v-html` is safe here: `figureSvg` escapes all text. -->
  <figure v-if="chart" class="cdf" v-html="chart" />
</template>

<style scoped>
figure {
  margin: 0;
}
figure :deep(svg) {
  max-width: 100%;
  height: auto;
}
</style>
