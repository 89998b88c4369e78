<!-- A drop-down menu that saves charts as SVG or PNG. -->
<script setup lang="ts">
import { useTemplateRef } from 'vue';
import type { Chart } from './chart.ts';
import { saveCharts } from './save-charts.ts';

const props = defineProps<{
  /** What is saved, for screen readers: `Each request`. */
  subject: string;
  /** The charts to save; default: those that the page shows by default. */
  charts?: readonly Chart[] | undefined;
}>();
const menu = useTemplateRef<HTMLDetailsElement>('menu');

function close(): void {
  menu.value!.open = false;
}

function save(format: 'svg' | 'png'): void {
  close();
  void saveCharts(format, props.charts);
}

function leave(event: FocusEvent): void {
  if (!menu.value!.contains(event.relatedTarget as Node | null)) close();
}
</script>

<template>
  <details ref="menu" class="save screen-only" @focusout="leave" @keydown.esc="close">
    <summary :aria-label="`Save as a picture: ${subject}`"><slot>⋯</slot></summary>
    <div>
      <button type="button" @click="save('svg')">Save as SVG</button>
      <button type="button" @click="save('png')">Save as PNG</button>
    </div>
  </details>
</template>

<style scoped>
.save {
  position: relative;
  font-weight: 400;
  color: var(--soft);
}
summary {
  list-style: none;
  cursor: pointer;
  padding: 0 6px;
  border-radius: 6px;
}
summary::-webkit-details-marker {
  display: none;
}
summary:hover {
  color: var(--ink);
}
div {
  position: absolute;
  right: 0;
  z-index: 2;
  display: grid;
  padding: 4px;
  background: var(--card);
  border: 1px solid var(--line);
  border-radius: 10px;
  box-shadow: var(--shade);
}
button {
  background: none;
  text-align: left;
  white-space: nowrap;
  font-size: 13px;
}
button:hover {
  background: var(--fill);
}
</style>
