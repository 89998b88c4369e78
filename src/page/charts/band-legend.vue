<!-- The legend for the shaded bands behind the charts, such as "no leader". It lists only bands that these runs have. -->
<script setup lang="ts">
import { computed } from 'vue';
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import { BANDS } from './draw.ts';

const { runs } = defineProps<{ runs: readonly JudgedRun[] }>();

const shown = computed(() => BANDS.filter(({ of }) => runs.some(({ recording }) => of(recording).length > 0)));
</script>

<template>
  <ul v-if="shown.length > 0" aria-label="legend">
    <li v-for="{ name, fill, fillOpacity } in shown" :key="name">
      <svg viewBox="0 0 12 12" aria-hidden="true"><rect width="12" height="12" :fill="fill" :fill-opacity="fillOpacity" /></svg>
      {{ name }}
    </li>
  </ul>
</template>

<style scoped>
ul,
li {
  display: flex;
  align-items: center;
}
ul {
  gap: 1.2em;
  padding: 0;
  list-style: none;
  color: var(--soft);
}
li {
  gap: 0.4em;
}
svg {
  width: 1em;
  border: 1px solid var(--line);
  border-radius: 2px;
}
</style>
