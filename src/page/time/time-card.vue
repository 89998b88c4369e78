<script setup lang="ts">
import { computed, onBeforeUnmount, onMounted, ref, watch } from 'vue';
import { counted } from '../../words/number.js';
import { memberColor, memberTextColor } from '../member-color.js';
import { headingForUs, player } from '../player.js';
import { session } from '../session.js';
import { failuresOf, marksOf, moved, NEWS, phasesOf, placeMarks, showing, type TimeView, zoomed } from './time-bar.js';
import TimeCursor from './time-cursor.vue';

const props = defineProps<{
  /** Whether it names only what has happened by now, for a reader who is to guess the rest. */
  hidesFuture?: boolean;
}>();

/** Room for the cursor at both ends, px. */
const EDGE = 11;
const CHARACTER = 6.9;
const PHONE = 560;
const MIN_FAILED_PX = 3;

const frame = ref<SVGSVGElement>();
const width = ref(1200);
const observer = new ResizeObserver(([entry]) => {
  width.value = Math.round(entry!.contentRect.width);
});

const { nowUs } = player;
const recording = computed(() => session.run.value!.recording);
const whole = computed((): TimeView => ({ fromUs: recording.value.startUs, toUs: recording.value.endUs }));
const chosen = ref<TimeView>();
const view = computed(() => chosen.value ?? whole.value);
const isZoomed = computed(() => chosen.value !== undefined);
function show(next: TimeView): void {
  const isAll = next.toUs - next.fromUs > 0.999 * (whole.value.toUs - whole.value.fromUs);
  chosen.value = isAll ? undefined : next;
}
watch(recording, () => {
  // A run with another length starts again with its whole.
  if (chosen.value !== undefined && chosen.value.toUs > whole.value.toUs) chosen.value = undefined;
});
watch(nowUs, (atUs) => {
  if (chosen.value !== undefined) chosen.value = showing(chosen.value, whole.value, atUs);
});

const isPhone = computed(() => width.value < PHONE);
/** A second row of labels is there only if one is not enough for the faults and new leaders. */
const rows = computed(() => {
  const inOne = placeMarks(allMarks.value, { x, width: width.value, rows: 1 });
  return isPhone.value || inOne.some(({ mark, label }) => label === undefined && mark.rank >= NEWS) ? 2 : 1;
});
const bar = computed(() => ({ y: 12 + 16 * rows.value, height: isPhone.value ? 18 : 12 }));
/** On a phone, the cursor's caption is below the bar too, so the failures' label needs a row of its own. */
const belowBar = computed(() => {
  if (!isPhone.value) return 28;
  return failures.value.count > 0 ? 42 : 26;
});
const height = computed(() => bar.value.y + bar.value.height + belowBar.value);
const pxPerUs = computed(() => (width.value - 2 * EDGE) / (view.value.toUs - view.value.fromUs));
/** A new function for each view, so that everything that uses it follows. */
const scale = computed(() => {
  const [{ fromUs }, factor] = [view.value, pxPerUs.value];
  return (atUs: number): number => EDGE + (atUs - fromUs) * factor;
});
const x = (atUs: number): number => scale.value(atUs);
const timeAt = (px: number): number => view.value.fromUs + (px - EDGE) / pxPerUs.value;

const knownUs = computed(() => (props.hidesFuture ? headingForUs.value : Number.POSITIVE_INFINITY));
const allMarks = computed(() => marksOf(recording.value));
const marks = computed(() => allMarks.value.filter(({ atUs }) => atUs <= knownUs.value));
const placed = computed(() => placeMarks(marks.value, { x, width: width.value, rows: rows.value }));
const allPhases = computed(() => phasesOf(recording.value));
const phases = computed(() => {
  const begun = allPhases.value.filter(({ fromUs }) => fromUs <= knownUs.value);
  const shown = begun.map((phase, i) => {
    const left = Math.max(0, x(phase.fromUs));
    const right = Math.min(width.value, x(i === begun.length - 1 ? allPhases.value.at(-1)!.toUs : phase.toUs));
    return { ...phase, left, right, opacity: [0.22, 0.34, 0.46][i % 3]! };
  });
  return shown.filter(({ left, right }) => right > left);
});
const failures = computed(() => failuresOf(recording.value, knownUs.value));
/** The failures' stretches that are in view, in pixels. Those that would touch are joined. */
const failed = computed(() => {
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
/** Names the red lines, below the end of the first. Its beginning usually has a phase of its own, such as `no leader`. */
const failedLabel = computed(() => {
  const [first] = failed.value;
  if (first === undefined) return undefined;
  const text = `${counted(failures.value.count, 'failed request')}, from send to error`;
  const length = text.length * CHARACTER;
  const left = Math.max(first.left, first.right - length);
  return { text, left: Math.max(0, Math.min(left, width.value - length)), length };
});

/** Where the name of a phase begins: at its start, or after the failures' label if that is in the way. Undefined if it has no room. */
function nameX({ text, left, right }: { text: string; left: number; right: number }): number | undefined {
  const length = text.length * CHARACTER;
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
let isAimed = false;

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
  isAimed = true;
  if (drag === undefined) return;
  const px = pxOf(event);
  if (drag.kind === 'cursor') player.seek(Math.min(view.value.toUs, Math.max(view.value.fromUs, timeAt(px))));
  else show(moved(view.value, whole.value, (drag.lastPx - px) / pxPerUs.value));
  drag.lastPx = px;
}
function release(): void {
  drag = undefined;
}
function turn(event: WheelEvent): void {
  const isSideways = Math.abs(event.deltaX) > Math.abs(event.deltaY);
  if (!isAimed || (!isZoomed.value && (isSideways || event.deltaY > 0))) return;
  event.preventDefault();
  if (isSideways) show(moved(view.value, whole.value, event.deltaX / pxPerUs.value));
  else zoom(1.002 ** Math.min(300, Math.max(-300, event.deltaY)), timeAt(pxOf(event)));
}
function zoom(factor: number, atUs = nowUs.value): void {
  show(zoomed(view.value, whole.value, { factor, atUs }));
}
function reset(): void {
  chosen.value = undefined;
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
  frame.value!.addEventListener('wheel', turn, { passive: false });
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
      @pointerleave="isAimed = false"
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
      <rect v-for="{ left, right } in failed" :key="left" :x="left" :y="bar.y + bar.height + 1" :width="right - left" height="3" class="failed" />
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
        :length-s="(whole.toUs - whole.fromUs) / 1e6"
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
