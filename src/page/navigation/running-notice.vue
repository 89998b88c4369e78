<script setup lang="ts">
import { onBeforeUnmount, ref, watch } from 'vue';
import { session } from '../session.js';
import { place } from './place.js';

/** A run that takes longer than this gets a notice, ms. */
const LONG = 800;
/** No run lasts longer than this: a link may come from a stranger. */
const LONGEST = 60_000;
/** A long run that a report shows gets several times what it took before. */
const PATIENCE = 5;

const isLong = ref(false);
const wasStopped = ref(false);
let timers: ReturnType<typeof setTimeout>[] = [];

function clear(): void {
  timers.forEach(clearTimeout);
  timers = [];
  isLong.value = false;
}

function stop(): void {
  session.stop();
  wasStopped.value = true;
}

watch(
  session.isRunning,
  (isRunning) => {
    clear();
    if (!isRunning) return;
    wasStopped.value = false;
    const longest = Math.max(LONGEST, PATIENCE * (session.run.value?.known?.tookMs ?? 0));
    timers = [setTimeout(() => (isLong.value = true), LONG), setTimeout(stop, longest)];
  },
  { immediate: true },
);
onBeforeUnmount(clear);
</script>

<template>
  <p v-if="isLong || wasStopped" class="running" role="status">
    <template v-if="isLong">This scenario takes a while to simulate.</template>
    <template v-else>The simulation was stopped before its end.</template>
    <button v-if="isLong" type="button" @click="stop">Stop</button>
    <a v-else-if="place.kind !== 'piece'" href="#/">Back to the first question</a>
  </p>
</template>

<style scoped>
.running {
  position: fixed;
  inset: auto 0 24px;
  z-index: 20;
  width: max-content;
  max-width: calc(100vw - 32px);
  margin: 0 auto;
  padding: 8px 10px 8px 18px;
  display: flex;
  align-items: center;
  gap: 16px;
  background: var(--card);
  border: 1px solid var(--line);
  border-radius: 14px;
  box-shadow: var(--shade);
}
a {
  color: var(--control);
  padding-inline-end: 8px;
}
</style>
