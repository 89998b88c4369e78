<!--
  Tells the reader that a report shows a stored recording of a slow run (`run.known` is set), and offers to simulate it
  again.
-->
<script setup lang="ts">
import { computed } from 'vue';
import { durationText } from '../../words/duration.ts';
import { session } from '../session.ts';

const { run, isRunning } = session;
/** Says what a *thinned* recording, which omits messages and requests to save space, still contains. */
const thinningNote = computed(() => {
  const { isThinned, requests } = run.value!.recording;
  if (!isThinned) return '';
  const share = requests.eachStandsFor === 1 ? '' : `, one of ${requests.eachStandsFor} requests`;
  return ` It has the messages around elections and faults${share}, and all that failed.`;
});
</script>

<template>
  <p v-if="run?.known">
    This run took {{ durationText(run.known.tookMs * 1000) }} to simulate, so you see a recording.{{ thinningNote }}
    <button class="plain" type="button" :disabled="isRunning" @click="session.write(run.text)">Run it again here</button>
  </p>
</template>

<style scoped>
p {
  margin: -10px 0 16px;
  color: var(--soft);
  font-size: 14px;
}
button {
  min-height: 0;
  padding: 0;
}
</style>
