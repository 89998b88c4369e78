<!--
  A space-time diagram of the messages around the playback time, which stays in the middle. Dragging seeks, and the wheel
  zooms.
  Each member and apiserver (a `WayPoint`) has a horizontal line. Each trip of a message, request or response (a `Way`) is
  a slanted line between two of them. If the user has `followed` a request, the messages that it caused are highlighted.
-->
<script setup lang="ts">
import { computed, onBeforeUnmount, onMounted, ref, watch } from 'vue';
import { MEMBER_LINES } from '../../report/figures/colors.ts';
import type { Role } from '../../run/recording/recording.ts';
import { memberColor, memberTextColor } from '../member-color.ts';
import { player } from '../player.ts';
import { session } from '../session.ts';
import { ways } from '../shown-run.ts';
import { diagramOf, readableSpanUs } from '../stage/diagram.ts';
import type { Way, WayPoint } from '../stage/ways.ts';
import { followed, stopFollowing } from './view.ts';

const emit = defineEmits<{ point: [sentence: string | undefined] }>();

const HEIGHT = 340;
const PHONE_WIDTH_PX = 560;
const TOP = 26;
const BOTTOM = 30;
const lineStyleOf = (role: Role) => MEMBER_LINES[role === 'pre-candidate' ? 'candidate' : role];

const frame = ref<SVGSVGElement>();
const width = ref(600);
const observer = new ResizeObserver(([entry]) => {
  // A diagram that is being hidden has no width.
  if (entry!.contentRect.width > 0) width.value = Math.round(entry!.contentRect.width);
});

const { nowUs } = player;
const run = computed(() => session.run.value!);
const recording = computed(() => run.value.recording);
/** The length of the visible time window. */
const spanUs = ref(readableSpanUs(ways.value!, nowUs.value) * (innerWidth < PHONE_WIDTH_PX ? 0.5 : 1));
watch(
  followed,
  (request) => {
    if (request !== undefined) spanUs.value = 1.3 * (request.toUs - request.fromUs);
  },
  { immediate: true },
);

const lanes = computed(() => {
  const { topology, apiservers } = run.value.settings.cluster;
  const clients = Array.from({ length: apiservers }, (_, number) => ({
    endpoint: { kind: 'client', number } as WayPoint,
    name: apiservers === 1 ? 'apiserver' : `apiserver ${number + 1}`,
  }));
  const members = recording.value.members.map((name, number) => ({
    endpoint: { kind: 'member', number } as WayPoint,
    name,
  }));
  // Stacked apiservers share the members' hosts, and get no lines of their own.
  return topology === 'stacked' ? members : [...clients, ...members];
});
const gutter = computed(() => (lanes.value[0]!.endpoint.kind === 'client' ? 78 : 40));
const plotWidth = computed(() => width.value - gutter.value);
const rowHeight = computed(() => (HEIGHT - TOP - BOTTOM) / Math.max(1, lanes.value.length - 1));
function yOf({ kind, number }: WayPoint): number {
  const row = lanes.value.findIndex(({ endpoint }) => endpoint.kind === kind && endpoint.number === number);
  return TOP + Math.max(0, row) * rowHeight.value;
}

/** The diagram is drawn in chunks of twice the visible window, so that most frames only have to translate it. */
const chunk = computed(() => Math.floor(nowUs.value / spanUs.value));
/** Pixels per µs. */
const scale = computed(() => plotWidth.value / spanUs.value);
const fromUs = computed(() => (chunk.value - 0.5) * spanUs.value);
const diagram = computed(() =>
  diagramOf(recording.value, ways.value!, {
    fromUs: fromUs.value,
    toUs: fromUs.value + 2 * spanUs.value,
    scale: scale.value,
    yOf,
    rowHeight: rowHeight.value,
    followed: followed.value,
  }),
);
const left = computed(() => gutter.value + plotWidth.value / 2 - (nowUs.value - fromUs.value) * scale.value);

/** Time labels at round intervals, at least 90 px apart. */
const ticks = computed(() => {
  const minStepUs = 90 / scale.value;
  const power = 10 ** Math.floor(Math.log10(minStepUs));
  const step = power * ([1, 2, 5, 10].find((times) => times * power >= minStepUs) ?? 10);
  const digits = Math.max(0, Math.min(6, 6 - Math.floor(Math.log10(step))));
  const { startUs } = recording.value;
  const first = Math.ceil((fromUs.value - startUs) / step);
  const count = Math.ceil((2 * spanUs.value) / step);
  return Array.from({ length: count }, (_, i) => (first + i) * step).map((us) => ({
    x: (us + startUs - fromUs.value) * scale.value,
    text: `${(us / 1e6).toFixed(digits)} s`,
  }));
});

const colorOf = ({ kind, number }: WayPoint): string => (kind === 'client' ? 'var(--soft)' : memberColor(number));
const pointed = ref<string>();
function point(way: Way | undefined): void {
  pointed.value = way?.key;
  emit('point', way && `${way.sentence}${Number.isNaN(way.arrivedUs) && way.lostUs > 0 ? ' It is lost.' : ''}`);
}

let lastPx: number | undefined;
/** The wheel zooms only after the pointer has moved over the diagram, not when the page scrolls beneath it. */
let hasPointerMoved = false;
function press(event: PointerEvent): void {
  lastPx = event.clientX;
}
function move(event: PointerEvent): void {
  hasPointerMoved = true;
  if (lastPx === undefined || event.buttons === 0) return;
  frame.value!.setPointerCapture(event.pointerId);
  player.isPlaying.value = false;
  player.seek(nowUs.value + (lastPx - event.clientX) / scale.value);
  lastPx = event.clientX;
}
function release(): void {
  lastPx = undefined;
}
function onWheel(event: WheelEvent): void {
  if (!hasPointerMoved) return;
  event.preventDefault();
  widen(1.002 ** Math.min(300, Math.max(-300, event.deltaY)));
}
function widen(factor: number): void {
  const { typicalUs } = ways.value!;
  // The window of a followed request may lie outside the usual limits.
  const minUs = Math.min(typicalUs, spanUs.value);
  const maxUs = Math.max(1000 * typicalUs, recording.value.endUs - recording.value.startUs, spanUs.value);
  spanUs.value = Math.min(maxUs, Math.max(minUs, spanUs.value * factor));
}
onMounted(() => {
  observer.observe(frame.value!);
  frame.value!.addEventListener('wheel', onWheel, { passive: false });
});
onBeforeUnmount(() => observer.disconnect());
</script>

<template>
  <div class="frame">
    <svg
      ref="frame"
      data-stage
      :height="HEIGHT"
      role="img"
      aria-label="messages over time: one line per member, and a slanted line for each message"
      @pointerdown="press"
      @pointermove="move"
      @pointerup="release"
      @pointercancel="release"
      @pointerleave="hasPointerMoved = false"
    >
      <clipPath id="diagram">
        <rect :x="gutter" y="0" :width="plotWidth" :height="HEIGHT" />
      </clipPath>
      <g clip-path="url(#diagram)">
        <g :transform="`translate(${left} 0)`">
          <g v-memo="[diagram, pointed, followed]">
            <text v-for="tick in ticks" :key="tick.text" :x="tick.x" :y="HEIGHT - 4" text-anchor="middle">
              {{ tick.text }}
            </text>
            <line
              v-for="{ endpoint } in lanes.filter((each) => each.endpoint.kind === 'client')"
              :key="endpoint.number"
              x1="0"
              :x2="2 * plotWidth"
              :y1="yOf(endpoint)"
              :y2="yOf(endpoint)"
              class="client"
            />
            <line
              v-for="life in diagram.lives"
              :key="`${life.member} ${life.x1}`"
              :x1="life.x1"
              :x2="life.x2"
              :y1="life.y"
              :y2="life.y"
              :stroke="memberColor(life.member)"
              :stroke-width="lineStyleOf(life.role).width"
              :stroke-dasharray="lineStyleOf(life.role).dashes"
            />
            <g
              v-for="arrow in diagram.arrows"
              :key="arrow.way.key"
              :class="[arrow.way.kind, { pointed: pointed === arrow.way.key }, followed && (followed.includes(arrow.way) ? 'caused' : 'aside')]"
              :style="{ '--sender': colorOf(arrow.way.from) }"
              @pointerenter="point(arrow.way)"
              @pointerleave="point(undefined)"
            >
              <line :x1="arrow.x1" :y1="arrow.y1" :x2="arrow.x2" :y2="arrow.y2" class="reach" />
              <line :x1="arrow.x1" :y1="arrow.y1" :x2="arrow.x2" :y2="arrow.y2" class="way" />
              <text v-if="arrow.way.lostUs > 0" :x="arrow.x2" :y="arrow.y2 + 5" text-anchor="middle" class="lost">×</text>
              <circle v-else-if="arrow.way.arrivedUs >= 0" :cx="arrow.x2" :cy="arrow.y2" r="2.6" class="end" />
            </g>
            <template v-for="arrow in diagram.arrows" :key="arrow.way.key">
              <text v-if="arrow.label" :x="arrow.label.x" :y="arrow.label.y" class="label">{{ arrow.way.label }}</text>
            </template>
            <g v-for="note in diagram.notes" :key="`${note.x} ${note.text}`" :class="{ trouble: note.isTrouble }">
              <title>{{ note.text }}</title>
              <circle :cx="note.x" :cy="note.y" r="4.5" class="event" :style="{ '--member': memberColor(note.member) }" />
              <text v-if="note.hasRoom" :x="note.x + 6" :y="note.y - 9" class="note">{{ note.text }}</text>
            </g>
          </g>
        </g>
        <line :x1="gutter + plotWidth / 2" :x2="gutter + plotWidth / 2" y1="0" :y2="HEIGHT - 20" class="now" />
      </g>
      <text v-for="{ name, endpoint } in lanes" :key="name" x="0" :y="yOf(endpoint) + 4" class="name" :fill="endpoint.kind === 'client' ? 'var(--soft)' : memberTextColor(endpoint.number)">
        {{ name }}
      </text>
    </svg>
    <p class="zoom">
      <small v-if="diagram.isSample" title="There are too many messages to draw. Zoom in to see all of them.">a sample</small>
      <button v-if="followed" type="button" class="all" @click="stopFollowing">all messages</button>
      <button type="button" aria-label="show a longer time" title="show a longer time" @click="widen(2)">−</button>
      <button type="button" aria-label="show a shorter time" title="show a shorter time" @click="widen(0.5)">+</button>
    </p>
  </div>
</template>

<style scoped>
.frame {
  position: relative;
}
svg {
  display: block;
  width: 100%;
  font-size: 12px;
  fill: var(--soft);
  cursor: grab;
  touch-action: pan-y;
  user-select: none;
}
.client {
  stroke: var(--soft);
  stroke-width: 1.2;
}
.name {
  font-weight: 600;
}
.way {
  stroke: var(--sender);
  stroke-width: 1.3;
  opacity: 0.75;
}
.end {
  fill: var(--sender);
}
.reach {
  stroke: transparent;
  stroke-width: 10;
}
.vote .way {
  stroke-width: 2.6;
  opacity: 1;
}
.heartbeat .way,
.heartbeat .end,
.other .way,
.other .end {
  opacity: 0.3;
}
.aside {
  opacity: 0.18;
}
.caused .way {
  stroke-width: 2.6;
  opacity: 1;
}
.caused .end {
  opacity: 1;
}
.pointed .way {
  stroke-width: 3.5;
  opacity: 1;
}
.lost {
  fill: var(--trouble);
  font-size: 16px;
  font-weight: 600;
}
.label,
.note {
  paint-order: stroke;
  stroke: var(--card);
  stroke-width: 4px;
  stroke-linejoin: round;
  pointer-events: none;
}
.note {
  fill: var(--ink);
  font-weight: 600;
}
.trouble .note {
  fill: var(--trouble);
}
.event {
  fill: var(--card);
  stroke: var(--member);
  stroke-width: 2.5;
}
.trouble .event {
  stroke: var(--trouble);
}
.now {
  stroke: var(--ink);
  stroke-width: 1.2;
}
.zoom {
  position: absolute;
  right: 0;
  top: -4px;
  display: flex;
  gap: 4px;
}
.zoom small {
  align-self: center;
  color: var(--soft);
}
.zoom button {
  min-height: 26px;
  min-width: 26px;
  padding: 0;
}
.zoom .all {
  padding: 0 10px;
  font-size: 13px;
}
</style>
