<!--
  The status line beside the playback controls. It describes the message under the pointer, or else the event at which
  playback is paused, or else gives a usage hint.
-->
<script setup lang="ts">
import { computed } from 'vue';
import { player } from '../player.ts';
import { session } from '../session.ts';
import { runStory, ways } from '../shown-run.ts';
import { happeningAt } from '../stage/happening.ts';
import { clusterView } from './view.ts';

/** `pointed` describes the message under the pointer. `isFixed` is true if the user cannot inject faults. */
const props = defineProps<{ pointed: string | undefined; isFixed: boolean }>();
const { nowUs, isPlaying } = player;
const text = computed(() => {
  if (props.pointed !== undefined) return props.pointed;
  const run = { recording: session.run.value!.recording, ways: ways.value!, story: runStory.value };
  const event = isPlaying.value ? undefined : happeningAt(run, nowUs.value);
  if (event !== undefined) return event;
  if (clusterView.value === 'messages') return 'Point at a line to read it. Drag to move in time.';
  // A counterexample has no scenario to change.
  return props.isFixed || session.text.value === '' ? '' : 'Click a member to kill it, partition it or slow it down.';
});
</script>

<template>
  <p aria-live="polite" :title="text">{{ text }}</p>
</template>

<style scoped>
/* Two lines beside the buttons, so that nothing moves when the text gets longer. */
p {
  flex: 1 1 200px;
  color: var(--soft);
  font-size: 13px;
  line-height: 17px;
  text-align: right;
  text-wrap: balance;
  overflow: hidden;
  display: -webkit-box;
  -webkit-box-orient: vertical;
  -webkit-line-clamp: 2;
}
@container (max-width: 540px) {
  p {
    order: 1;
    flex-basis: 100%;
    height: 34px;
    text-align: left;
  }
}
</style>
