<!--
  The interactive overlay of a chart: the playback cursor, a tooltip, dragging to seek, and clicking a request's dot to
  explain it. It is separate from the chart, so that the chart is not redrawn during playback.
-->
<script setup lang="ts">
import { computed, ref } from 'vue';
import { player } from '../player.ts';
import { session } from '../session.ts';
import { openRequest, timeText } from '../shown-run.ts';
import type { Chart, ChartPoint, HoverTarget, Scene } from './chart.ts';
import { MARGIN } from './draw.ts';

const props = defineProps<{ chart: Chart; scene: Scene }>();

const { nowSec } = player;
const hovered = ref<HoverTarget>();
const isDragging = ref(false);
/** The request under the pointer when it was pressed. The click's own position is rounded, and may be nearer to another dot. */
let pressedRequest: number | undefined;
const find = computed(() => props.chart.finder?.(props.scene));
const label = computed(() => `${props.chart.title(props.scene.run)}. ${props.chart.summary(props.scene.run)}`);
const left = computed(() => (Math.min(nowSec.value, props.scene.endSec) / props.scene.endSec) * props.scene.width);

function pointerPosition(event: MouseEvent): ChartPoint {
  const box = (event.currentTarget as HTMLElement).getBoundingClientRect();
  // An embed on a slide is enlarged.
  const zoom = box.width / props.scene.width;
  return { x: (event.clientX - box.left) / zoom, y: (event.clientY - box.top) / zoom };
}

function seekTo(seconds: number): void {
  player.seek(session.run.value!.recording.startUs + seconds * 1e6);
}

function press(event: PointerEvent): void {
  if (event.button !== 0) return;
  const point = pointerPosition(event);
  // Pressing a request's dot starts a click, not a drag.
  pressedRequest = find.value?.(point)?.request;
  if (pressedRequest !== undefined) return;
  isDragging.value = true;
  (event.currentTarget as HTMLElement).setPointerCapture(event.pointerId);
  seekTo((point.x / props.scene.width) * props.scene.endSec);
}

function click(): void {
  const { recording } = props.scene.run;
  const request = pressedRequest;
  isDragging.value = false;
  if (request === undefined) return;
  seekTo((recording.requests.columns.issuedUs[request]! - recording.startUs) / 1e6);
  openRequest(recording, request);
}

function move(event: PointerEvent): void {
  // The button may have been released somewhere else.
  if (event.buttons === 0) isDragging.value = false;
  const point = pointerPosition(event);
  if (isDragging.value) seekTo((point.x / props.scene.width) * props.scene.endSec);
  hovered.value = isDragging.value ? undefined : find.value?.(point);
}

/** Page Up and Page Down seek by 5 % of the time axis. The page handles all other keys globally. */
function key(event: KeyboardEvent): void {
  const direction = { PageUp: 1, PageDown: -1 }[event.key];
  if (direction === undefined) return;
  event.preventDefault();
  seekTo(nowSec.value + direction * 0.05 * props.scene.endSec);
}
</script>

<template>
  <div
    class="layer"
    role="slider"
    data-time
    tabindex="0"
    :aria-label="label"
    aria-valuemin="0"
    :aria-valuemax="scene.endSec"
    :aria-valuenow="Number(nowSec.toFixed(3))"
    :aria-valuetext="timeText(nowSec)"
    :style="{
      left: `${MARGIN.left}px`,
      top: `${MARGIN.top}px`,
      width: `${scene.width}px`,
      height: `${scene.height}px`,
      cursor: hovered?.request === undefined ? 'ew-resize' : 'pointer',
    }"
    @pointerdown="press"
    @pointermove="move"
    @click="click"
    @pointercancel="isDragging = false"
    @pointerleave="hovered = undefined"
    @keydown="key"
  >
    <i class="cursor" :style="{ transform: `translateX(${left}px)` }" />
    <template v-if="hovered">
      <i v-if="hovered.request !== undefined" class="ring" :style="{ left: `${hovered.x}px`, top: `${hovered.y}px` }" />
      <span class="found" :class="{ late: hovered.x > scene.width / 2 }" :style="{ left: `${hovered.x}px`, top: `${hovered.y}px` }">{{ hovered.text }}</span>
    </template>
  </div>
</template>

<style scoped>
.layer {
  position: absolute;
  touch-action: pan-y;
}
.cursor {
  position: absolute;
  inset: -6px auto -3px 0;
  width: 2px;
  margin-left: -1px;
  background: var(--ink);
  opacity: 0.75;
  pointer-events: none;
}
.ring {
  position: absolute;
  width: 11px;
  height: 11px;
  margin: -5.5px 0 0 -5.5px;
  border: 2px solid var(--ink);
  border-radius: 50%;
  pointer-events: none;
}
.found {
  position: absolute;
  transform: translate(10px, -50%);
  padding: 2px 8px;
  border-radius: 6px;
  background: var(--ink);
  color: var(--card);
  font-size: 12px;
  white-space: nowrap;
  pointer-events: none;
  z-index: 1;
}
.found.late {
  transform: translate(calc(-100% - 10px), -50%);
}
</style>
