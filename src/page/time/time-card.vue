<!--
  The player's timeline of a run. The bar is divided into *phases*, such as "m1 leads". Above it are *marks* for events
  such as faults, and below it red lines where requests failed. Dragging on the bar seeks, the wheel zooms, and dragging
  beside a zoomed bar pans. `view` is the visible time range, and `whole` that of the entire run.
-->
<script setup lang="ts">
import { computed, onBeforeUnmount, onMounted, ref, watch } from 'vue';
import { counted } from '../../words/number.ts';
import { memberColor, memberTextColor } from '../member-color.ts';
import { headingForUs, player } from '../player.ts';
import { session } from '../session.ts';
import {
  failedCallsOf,
  failuresOf,
  IMPORTANT_RANK,
  marksOf,
  panToInclude,
  panView,
  phasesOf,
  placeMarks,
  type TimeView,
  zoomView,
} from './time-bar.ts';
import TimeCursor from './time-cursor.vue';

const props = defineProps<{
  /** Whether events after the playback position are hidden, so that they do not give away a lesson's quiz. */
  hidesFuture?: boolean;
}>();

/** Room for the cursor at both ends, px. */
const MARGIN_PX = 11;
const CHAR_WIDTH_PX = 6.9;
const PHONE_WIDTH_PX = 560;
const MIN_FAILED_PX = 3;

const frame = ref<SVGSVGElement>();
const width = ref(1200);
const observer = new ResizeObserver(([entry]) => {
  // A bar that is being hidden has no width, and no room for its margins.
  if (entry!.contentRect.width > 2 * MARGIN_PX) width.value = Math.round(entry!.contentRect.width);
});

const { nowUs } = player;
const recording = computed(() => session.run.value!.recording);
const whole = computed((): TimeView => ({ fromUs: recording.value.startUs, toUs: recording.value.endUs }));
const zoomedRange = ref<TimeView>();
const view = computed(() => zoomedRange.value ?? whole.value);
const isZoomed = computed(() => zoomedRange.value !== undefined);
function show(next: TimeView): void {
  const isAll = next.toUs - next.fromUs > 0.999 * (whole.value.toUs - whole.value.fromUs);
  zoomedRange.value = isAll ? undefined : next;
}
watch(recording, () => {
  // Reset the zoom if the new run ends before the zoomed range does.
  if (zoomedRange.value !== undefined && zoomedRange.value.toUs > whole.value.toUs) zoomedRange.value = undefined;
});
watch(nowUs, (atUs) => {
  if (zoomedRange.value !== undefined) zoomedRange.value = panToInclude(zoomedRange.value, whole.value, atUs);
});

const isPhone = computed(() => width.value < PHONE_WIDTH_PX);
/** A second row of labels is there only if one is not enough for the faults and new leaders. */
const rows = computed(() => {
  const inOne = placeMarks(allMarks.value, { x, width: width.value, rows: 1 });
  return isPhone.value || inOne.some(({ mark, label }) => label === undefined && mark.rank >= IMPORTANT_RANK) ? 2 : 1;
});
const bar = computed(() => ({ y: 12 + 16 * rows.value, height: isPhone.value ? 18 : 12 }));
/** On a phone, the cursor's caption is below the bar too, so the failures' label needs a row of its own. */
const belowBar = computed(() => {
  if (!isPhone.value) return 28;
  return failures.value.count > 0 ? 42 : 26;
});
const height = computed(() => bar.value.y + bar.value.height + belowBar.value);
const pxPerUs = computed(() => (width.value - 2 * MARGIN_PX) / (view.value.toUs - view.value.fromUs));
/** Maps a time to an x position. It is a new function for each view, so that components that get it as a prop update. */
const scale = computed(() => {
  const [{ fromUs }, factor] = [view.value, pxPerUs.value];
  return (atUs: number): number => MARGIN_PX + (atUs - fromUs) * factor;
});
const x = (atUs: number): number => scale.value(atUs);
const timeAt = (px: number): number => view.value.fromUs + (px - MARGIN_PX) / pxPerUs.value;

const revealedUntilUs = computed(() => (props.hidesFuture ? headingForUs.value : Number.POSITIVE_INFINITY));
const allMarks = computed(() => marksOf(recording.value));
const marks = computed(() => allMarks.value.filter(({ atUs }) => atUs <= revealedUntilUs.value));
const placed = computed(() => placeMarks(marks.value, { x, width: width.value, rows: rows.value }));
const allPhases = computed(() => phasesOf(recording.value));
const phases = computed(() => {
  const begun = allPhases.value.filter(({ fromUs }) => fromUs <= revealedUntilUs.value);
  const shown = begun.map((phase, i) => {
    const left = Math.max(0, x(phase.fromUs));
    const right = Math.min(width.value, x(i === begun.length - 1 ? allPhases.value.at(-1)!.toUs : phase.toUs));
    return { ...phase, left, right, opacity: [0.22, 0.34, 0.46][i % 3]! };
  });
  return shown.filter(({ left, right }) => right > left);
});
/** Under Kubernetes, the verdict counts API calls, and so does the bar. */
const isApi = computed(() => session.run.value!.summary.isApi);
const failures = computed(() =>
  isApi.value ? failedCallsOf(session.run.value!) : failuresOf(recording.value, revealedUntilUs.value),
);
/** The failures' stretches that are in view, in pixels. Those that would touch are joined. */
const failureLines = computed(() => {
  const lines: { left: number; right: number }[] = [];
  for (const { fromUs, toUs } of failures.value.stretches) {
    if (toUs < view.value.fromUs || fromUs > view.value.toUs) continue;
    const left = Math.max(0, x(fromUs));
    const right = Math.min(width.value, Math.max(left + MIN_FAILED_PX, x(toUs)));
    const last = lines.at(-1);
    if (last !== undefined && left <= last.right) last.right = right;
    else lines.push({ left, right });
  }
  return lines;
});
/** The label of the red lines. It is aligned with the first line's end, since a phase name is usually at its start. */
const failedLabel = computed(() => {
  const [first] = failureLines.value;
  if (first === undefined) return undefined;
  const { count } = failures.value;
  const text = isApi.value
    ? `${counted(count, 'failed API call')}, by the time of sending`
    : `${counted(count, 'failed request')}, from send to error`;
  const length = text.length * CHAR_WIDTH_PX;
  const left = Math.max(first.left, first.right - length);
  return { text, left: Math.max(0, Math.min(left, width.value - length)), length };
});

/** Where the name of a phase begins: at its start, or after the failures' label if that is in the way. Undefined if it has no room. */
function nameX({ text, left, right }: { text: string; left: number; right: number }): number | undefined {
  const length = text.length * CHAR_WIDTH_PX;
  const label = failedLabel.value;
  const isCovered = label !== undefined && left < label.left + label.length && left + length > label.left;
  const start = isCovered ? label.left + label.length : left;
  return start + length < right + 4 ? start + 2 : undefined;
}

const seconds = (atUs: number): string => {
  const digits = view.value.toUs - view.value.fromUs < 1e6 ? 3 : 1;
  return `${((atUs - recording.value.startUs) / 1e6).toFixed(digits)} s`;
};
let drag: { readonly kind: 'cursor' | 'view'; lastPx: number } | undefined;
/** The wheel zooms only after the pointer was moved here, not when the page scrolls beneath it. */
let hasPointerMoved = false;

function pxOf(event: MouseEvent): number {
  return event.clientX - frame.value!.getBoundingClientRect().left;
}
function press(event: PointerEvent): void {
  const px = pxOf(event);
  const py = event.clientY - frame.value!.getBoundingClientRect().top;
  const isOnBar = Math.abs(py - bar.value.y - bar.value.height / 2) < 16;
  drag = { kind: isZoomed.value && !isOnBar ? 'view' : 'cursor', lastPx: px };
  frame.value!.setPointerCapture(event.pointerId);
  if (drag.kind === 'cursor') player.seek(timeAt(px));
}
function move(event: PointerEvent): void {
  hasPointerMoved = true;
  if (drag === undefined) return;
  const px = pxOf(event);
  if (drag.kind === 'cursor') player.seek(Math.min(view.value.toUs, Math.max(view.value.fromUs, timeAt(px))));
  else show(panView(view.value, whole.value, (drag.lastPx - px) / pxPerUs.value));
  drag.lastPx = px;
}
function release(): void {
  drag = undefined;
}
function onWheel(event: WheelEvent): void {
  const isSideways = Math.abs(event.deltaX) > Math.abs(event.deltaY);
  if (!hasPointerMoved || (!isZoomed.value && (isSideways || event.deltaY > 0))) return;
  event.preventDefault();
  if (isSideways) show(panView(view.value, whole.value, event.deltaX / pxPerUs.value));
  else zoom(1.002 ** Math.min(300, Math.max(-300, event.deltaY)), timeAt(pxOf(event)));
}
function zoom(factor: number, atUs = nowUs.value): void {
  show(zoomView(view.value, whole.value, { factor, atUs }));
}
function reset(): void {
  zoomedRange.value = undefined;
}
/** Keys that work while the cursor has the focus, beside those of the whole page. */
function onZoomKey(event: KeyboardEvent): void {
  const step = (view.value.toUs - view.value.fromUs) / 20;
  const actions: Readonly<Record<string, () => void>> = {
    PageUp: () => player.seek(nowUs.value + step),
    PageDown: () => player.seek(nowUs.value - step),
    '+': () => zoom(0.5),
    '-': () => zoom(2),
    '0': reset,
  };
  const action = actions[event.key];
  if (action === undefined) return;
  event.preventDefault();
  action();
}

onMounted(() => {
  observer.observe(frame.value!);
  // Vue's listeners are passive where browsers want them to be, and could not stop the page from scrolling.
  frame.value!.addEventListener('wheel', onWheel, { passive: false });
});
onBeforeUnmount(() => observer.disconnect());
</script>

<template>
  <section class="card time screen-only" aria-label="the whole run">
    <svg
      ref="frame"
      :height="height"
      :class="{ zoomed: isZoomed }"
      @pointerdown="press"
      @pointermove="move"
      @pointerup="release"
      @pointercancel="release"
      @pointerleave="hasPointerMoved = false"
      @dblclick="reset"
    >
      <g v-for="each in phases" :key="each.fromUs">
        <rect
          :x="each.left"
          :y="bar.y"
          :width="Math.max(1, each.right - each.left - 2)"
          :height="bar.height"
          :rx="Math.min(6, (each.right - each.left) / 3)"
          class="phase"
          :opacity="each.opacity"
        />
        <text v-if="!isPhone && nameX(each) !== undefined" :x="nameX(each)" :y="bar.y + bar.height + 19">{{ each.text }}</text>
      </g>
      <rect v-for="{ left, right } in failureLines" :key="left" :x="left" :y="bar.y + bar.height + 1" :width="right - left" height="3" class="failed" />
      <text v-if="failedLabel" :x="failedLabel.left" :y="bar.y + bar.height + 19" class="failed">{{ failedLabel.text }}</text>
      <g
        v-for="{ mark, x: at, label } in placed"
        :key="`${mark.atUs} ${mark.text}`"
        :style="{ fill: mark.member === undefined ? 'var(--trouble)' : memberColor(mark.member) }"
      >
        <title>{{ mark.text }} at {{ seconds(mark.atUs) }}</title>
        <path :d="`M${at} ${bar.y - 3}l-4.5 -7h9z`" />
        <text v-if="label" :x="label.x" :y="bar.y - 15 - 15 * label.row" :text-anchor="label.anchor" class="mark" :style="mark.member === undefined ? {} : { fill: memberTextColor(mark.member) }">
          {{ mark.text }}
        </text>
      </g>
      <TimeCursor
          :x="scale"
        :y="bar.y + bar.height / 2"
        :radius="isPhone ? 13 : 10"
        :caption-y="isPhone ? height - 4 : undefined"
        :length-sec="(whole.toUs - whole.fromUs) / 1e6"
        :phases="allPhases"
        :marks="marks"
        @keydown="onZoomKey"
      />
    </svg>
    <p v-if="isZoomed" class="view">
      <span>{{ seconds(view.fromUs) }} to {{ seconds(view.toUs) }}</span>
      <button class="plain" type="button" @click="reset">the whole run</button>
    </p>
  </section>
</template>

<style scoped>
.time {
  margin-top: 20px;
  position: sticky;
  bottom: calc(12px + var(--notice-height));
  z-index: 2;
  padding-block: 10px 6px;
}
svg {
  display: block;
  width: 100%;
  font-size: 12px;
  fill: var(--soft);
  touch-action: pan-y;
  user-select: none;
  cursor: pointer;
  overflow: visible;
}
.zoomed {
  cursor: grab;
}
.mark {
  font-weight: 600;
}
.failed {
  fill: var(--trouble);
}
.view {
  font-size: 13px;
  color: var(--soft);
  display: flex;
  justify-content: space-between;
  align-items: center;
}
.view button {
  min-height: 24px;
}
</style>
