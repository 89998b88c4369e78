<script setup lang="ts">
import { computed, ref } from 'vue';
import { player } from '../player.js';
import { session } from '../session.js';
import { openRequest } from '../shown-run.js';
import type { Chart, ChartPoint, Found, Scene } from './chart.js';
import { MARGIN } from './draw.js';

/** The cursor, and what pointer and keyboard do. It lies over a chart, which stays as it was drawn. */
const props = defineProps<{ chart: Chart; scene: Scene }>();

const { nowS } = player;
const found = ref<Found>();
const isDragging = ref(false);
const find = computed(() => props.chart.finder?.(props.scene));
const label = computed(() => `${props.chart.title}. ${props.chart.summary(props.scene.run)}`);
const left = computed(() => (Math.min(nowS.value, props.scene.endS) / props.scene.endS) * props.scene.width);

function placeOf(event: MouseEvent): ChartPoint {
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
  const place = placeOf(event);
  // A dot is for a click.
  if (find.value?.(place)?.request !== undefined) return;
  isDragging.value = true;
  (event.currentTarget as HTMLElement).setPointerCapture(event.pointerId);
  seekTo((place.x / props.scene.width) * props.scene.endS);
}

function click(event: MouseEvent): void {
  const { recording } = props.scene.run;
  const request = isDragging.value ? undefined : find.value?.(placeOf(event))?.request;
  isDragging.value = false;
  if (request === undefined) return;
  seekTo((recording.requests.columns.issuedUs[request]! - recording.startUs) / 1e6);
  // Explanations are about the newest run.
  if (recording === session.run.value!.recording) openRequest(request);
}

function move(event: PointerEvent): void {
  // The button may have been released somewhere else.
  if (event.buttons === 0) isDragging.value = false;
  const place = placeOf(event);
  if (isDragging.value) seekTo((place.x / props.scene.width) * props.scene.endS);
  found.value = isDragging.value ? undefined : find.value?.(place);
}

/** The other keys work all over the page. */
function key(event: KeyboardEvent): void {
  const direction = { PageUp: 1, PageDown: -1 }[event.key];
  if (direction === undefined) return;
  event.preventDefault();
  seekTo(nowS.value + direction * 0.05 * props.scene.endS);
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
    :aria-valuemax="scene.endS"
    :aria-valuenow="Number(nowS.toFixed(3))"
    :aria-valuetext="`${nowS.toFixed(2)} s`"
    :style="{
      left: `${MARGIN.left}px`,
      top: `${MARGIN.top}px`,
      width: `${scene.width}px`,
      height: `${scene.height}px`,
      cursor: found?.request === undefined ? 'ew-resize' : 'pointer',
    }"
    @pointerdown="press"
    @pointermove="move"
    @click="click"
    @pointercancel="isDragging = false"
    @pointerleave="found = undefined"
    @keydown="key"
  >
    <i class="cursor" :style="{ transform: `translateX(${left}px)` }" />
    <template v-if="found">
      <i v-if="found.request !== undefined" class="ring" :style="{ left: `${found.x}px`, top: `${found.y}px` }" />
      <span class="found" :class="{ late: found.x > scene.width / 2 }" :style="{ left: `${found.x}px`, top: `${found.y}px` }">{{ found.text }}</span>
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
