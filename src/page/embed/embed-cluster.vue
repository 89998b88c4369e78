<!-- The animated cluster in an embed (the page in an iframe), with the latest event, a play button and a time slider. -->
<script setup lang="ts">
import { computed, onBeforeUnmount, onMounted, useTemplateRef } from 'vue';
import { unbroken } from '../../words/number.ts';
import { lengthSec } from '../charts/time.ts';
import { onKey } from '../cluster/keys.ts';
import MemberMenu from '../cluster/member-menu.vue';
import StagePicture from '../cluster/stage-picture.vue';
import { player } from '../player.ts';
import { session } from '../session.ts';
import { runStory, timeText } from '../shown-run.ts';

const { isPlaying, nowUs, nowSec } = player;
const recording = computed(() => session.run.value!.recording);
const latestEvent = computed(() => runStory.value.findLast(({ atUs }) => atUs <= nowUs.value)?.text ?? '');
const menu = useTemplateRef('menu');

onMounted(() => addEventListener('keydown', onKey));
onBeforeUnmount(() => removeEventListener('keydown', onKey));

function seek({ target }: Event): void {
  player.seek(recording.value.startUs + (target as HTMLInputElement).valueAsNumber * 1e6);
}
</script>

<template>
  <div class="room">
    <StagePicture fills class="stage" @pick="(member, beside) => menu?.open(member, beside)" />
  </div>
  <p class="happened" :aria-live="isPlaying ? 'off' : 'polite'">{{ unbroken(latestEvent) }}</p>
  <div class="controls">
    <button class="main" type="button" @click="player.toggle()">{{ isPlaying ? 'Pause' : 'Play' }}</button>
    <input
      type="range"
      aria-label="time"
      min="0"
      :max="lengthSec(recording)"
      step="any"
      :value="nowSec"
      :aria-valuetext="timeText(nowSec)"
      @input="seek"
    >
    <span>{{ timeText(nowSec) }}</span>
  </div>
  <MemberMenu ref="menu" />
</template>

<style scoped>
.room {
  position: relative;
  flex: 1;
  min-height: 190px;
  margin: 0.4em 0;
}
.room .stage {
  position: absolute;
  inset: 0;
}
.happened {
  min-height: 1.4em;
  line-height: 1.4;
  text-align: center;
}
.controls {
  display: flex;
  align-items: center;
  gap: 0.9em;
}
.main {
  min-width: 4.6em;
  min-height: 2.1em;
}
input {
  flex: 1;
  min-width: 0;
  min-height: 24px;
  accent-color: var(--ink);
}
span {
  min-width: 4em;
  text-align: right;
  color: var(--soft);
}
@media (max-width: 640px) {
  .happened {
    min-height: 2.8em;
  }
}
</style>
