<!-- A bar with a Stop button that appears while a slow simulation runs. It also stops a run that exceeds the time limit. -->
<script setup lang="ts">
import { computed, onBeforeUnmount, ref, watch } from 'vue';
import { showsReport } from '../report/opened.ts';
import { session } from '../session.ts';
import { isPlayground, place } from './place.ts';

/** A run that takes longer than this gets a notice, ms. */
const NOTICE_AFTER_MS = 800;
/** Time limit of a run, since links are untrusted. */
const TIME_LIMIT_MS = 60_000;
/** Time limit of a report's long run, as a multiple of its recorded duration. */
const TIMEOUT_FACTOR = 5;

const isLong = ref(false);
const wasStopped = ref(false);
const canRestart = computed(() => {
  // Lessons, puzzles and a report's text show only the runs that they have started themselves.
  const showsAnyRun = !showsReport.value && (isPlayground(place.value) || place.value.kind === 'embed');
  // A schedule of `check` has no text, and a text with errors cannot run.
  return showsAnyRun && session.text.value === session.valid.value?.text;
});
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
    const limitMs = Math.max(TIME_LIMIT_MS, TIMEOUT_FACTOR * (session.run.value?.known?.tookMs ?? 0));
    timers = [setTimeout(() => (isLong.value = true), NOTICE_AFTER_MS), setTimeout(stop, limitMs)];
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
    <template v-else>
      <button v-if="canRestart" type="button" @click="session.write(session.text.value)">Run it again</button>
      <a v-if="place.kind !== 'embed'" href="#/">Back to the first question</a>
    </template>
  </p>
</template>

<style scoped>
:global(:root:has(.running)) {
  --notice-height: 48px;
}
.running {
  position: fixed;
  inset: auto 0 0;
  z-index: 20;
  height: var(--notice-height);
  padding: 0 12px;
  display: flex;
  justify-content: center;
  align-items: center;
  gap: 16px;
  line-height: 1.2;
  background: var(--card);
  border-top: 1px solid var(--line);
}
a {
  color: var(--control);
}
</style>
