<!-- The handle on the player's timeline. It is a component of its own, so that playback does not re-render the whole timeline. -->
<script setup lang="ts">
import { computed } from 'vue';
import { durationText } from '../../words/duration.ts';
import { player } from '../player.ts';
import { timeText } from '../shown-run.ts';
import type { Phase, TimeMark } from './time-bar.ts';

const props = defineProps<{
  /** Maps a time to its position in pixels. */
  x: (atUs: number) => number;
  y: number;
  radius: number;
  /** Where the time is written, on a phone. */
  captionY: number | undefined;
  /** The length of the whole run. */
  lengthSec: number;
  phases: readonly Phase[];
  marks: readonly TimeMark[];
}>();

const { nowUs, nowSec } = player;
const latest = computed(() => {
  const mark = props.marks.findLast(({ atUs }) => atUs <= nowUs.value);
  return mark && `${mark.text} ${durationText(nowUs.value - mark.atUs)} ago`;
});
const valueText = computed(() => {
  const phase = props.phases.find(({ toUs }) => nowUs.value < toUs)?.text;
  return [timeText(nowSec.value), phase, latest.value].filter(Boolean).join(', ');
});
</script>

<template>
  <g
    class="cursor"
    role="slider"
    data-time
    tabindex="0"
    aria-label="time"
    :aria-valuemin="0"
    :aria-valuemax="lengthSec"
    :aria-valuenow="nowSec"
    :aria-valuetext="valueText"
  >
    <circle :cx="x(nowUs)" :cy="y" :r="radius" />
    <text v-if="captionY !== undefined" x="2" :y="captionY">
      {{ timeText(nowSec) }}{{ latest === undefined ? '' : `, ${latest}` }}
    </text>
  </g>
</template>

<style scoped>
.cursor {
  outline: none;
  cursor: ew-resize;
}
circle {
  fill: var(--card);
  stroke: var(--ink);
  stroke-width: 2.5;
}
.cursor:focus-visible circle {
  stroke: var(--control);
  stroke-width: 4;
}
text {
  font-size: 13px;
}
</style>
