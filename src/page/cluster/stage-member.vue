<!--
  Draws one member in the cluster's SVG: a circle that fills up with CPU usage, a ring around it for the remaining
  election timeout, a label with its role and term, and a row of squares for its newest log entries.
-->
<script setup lang="ts">
import { computed, ref, useId } from 'vue';
import { countedInDigits } from '../../words/number.ts';
import { memberColor, memberTextColor } from '../member-color.ts';
import type { Hidden, Layout } from '../stage/layout.ts';
import { LOG_WORDS, type MemberWords } from '../stage/member-words.ts';
import type { MemberScene } from '../stage/scene.ts';

const props = defineProps<{
  /** The member's state at the playback time. */
  scene: MemberScene;
  name: string;
  /** The texts of its label. */
  words: MemberWords;
  /** Share of its cores that it keeps busy. */
  cpuShare: number;
  /** The member's index. */
  number: number;
  layout: Layout;
  /** The time that a full ring stands for. */
  fullRingUs: number;
  /** The details that a lesson hides. */
  hides: readonly Hidden[];
  hidesLog?: boolean;
  /** Whether each square of the log shows its entry's term, for which it is larger. */
  showsLogTerms?: boolean;
  /** Whether a lesson highlights the log. */
  pointsAtLog?: boolean;
}>();
const emit = defineEmits<{ pick: [beside: DOMRect] }>();

const MAX_LETTERS = 18;

const squarePx = computed(() => (props.showsLogTerms ? 13 : 8));
const pitchPx = computed(() => squarePx.value + 2);
const centre = computed(() => props.layout.members[props.number]!);
const side = computed(() => props.layout.sides[props.number]!);
const isBeside = computed(() => side.value === 'left' || side.value === 'right');
const colors = computed(() => ({ '--member': memberColor(props.number), '--solid': memberTextColor(props.number) }));
/** The ring of the election timer. A leader has no ring, and its circle is larger instead. */
const ring = computed(() => {
  const width = props.layout.radius < 20 ? 3.5 : 5;
  const share = Math.min(1, (props.scene.timerLeftUs ?? 0) / props.fullRingUs);
  return { width, radius: props.layout.radius - width / 2, share: share.toFixed(4) };
});
const bodyRadius = computed(
  () => props.layout.radius - (props.scene.timerLeftUs === undefined ? 1 : ring.value.width + 2),
);
/** The remaining election timeout as text, if there is room. */
const timerText = computed(() => {
  const { timerLeftUs } = props.scene;
  if (timerLeftUs === undefined || props.layout.radius < 27) return '';
  if (props.hides.includes('ring')) return '?';
  if (props.hides.includes('countdown')) return '';
  return `${(timerLeftUs / 1e6).toFixed(props.fullRingUs < 1e6 ? 2 : 1)} s`;
});
const hasLog = computed(() => !props.hidesLog && props.layout.isRoomy && props.scene.role !== 'down');
/** The position and alignment of the label. */
const text = computed(() => {
  const { radius } = props.layout;
  const { x, y } = centre.value;
  return {
    left: { x: x - radius - 11, y: y - 5, anchor: 'end' },
    right: { x: x + radius + 11, y: y - 5, anchor: 'start' },
    above: { x, y: y - radius - (hasLog.value ? squarePx.value + 13 : 7), anchor: 'middle' },
    below: { x, y: y + radius + 17, anchor: 'middle' },
  }[side.value];
});
const squares = computed(() => {
  if (!hasLog.value) return [];
  const width = props.scene.log.length * pitchPx.value - 2;
  const left = text.value.x - { left: width, right: 0, above: width / 2, below: width / 2 }[side.value];
  const top = text.value.y + (isBeside.value ? 25 : 7);
  const { log, logTerms } = props.scene;
  return log.map((entry, i) => ({
    entry,
    term: props.showsLogTerms ? logTerms[i]! : 0,
    x: left + i * pitchPx.value,
    y: top,
  }));
});
/** The label's lines, each with its CSS class and vertical offset. Small members are labelled only in unusual states. */
const lines = computed(() => {
  const { role, detail, isStopped, trouble, busy } = props.words;
  const cssClass = isStopped ? 'trouble' : 'role';
  const note = { text: trouble || busy, cssClass: trouble ? 'trouble' : '' };
  const logHeight = hasLog.value ? squarePx.value + 7 : 0;
  if (isBeside.value) {
    return [
      { text: role, cssClass, dy: 0 },
      { text: detail, cssClass: '', dy: 16 },
      { ...note, dy: trouble ? -16 : 33 + logHeight },
    ];
  }
  if (props.layout.isRoomy) {
    // A longer line would run into the neighbours' labels.
    const both = [role, detail].filter(Boolean).join(isStopped ? ' ' : ', ');
    return [
      { text: both.length > MAX_LETTERS ? role : both, cssClass, dy: 0 },
      { ...note, dy: side.value === 'above' ? -14 : 15 + logHeight },
    ];
  }
  return [trouble ? { ...note, dy: 0 } : { text: role === 'follower' ? '' : role, cssClass, dy: 0 }];
});
const description = computed(() => {
  const { words, scene } = props;
  const log = `${countedInDigits(scene.stored, 'log entry', 'log entries')}, ${scene.committed} of them committed and ${scene.applied} applied`;
  return `${props.name}: ${[words.role, words.detail, words.trouble, words.busy].filter(Boolean).join(', ')}. ${log}.`;
});
const whole = ref<SVGCircleElement>();
function pick(): void {
  emit('pick', whole.value!.getBoundingClientRect());
}
const clip = useId();
</script>

<template>
  <g class="member" :class="[scene.role, { stopped: words.isStopped }]" :style="colors" @click="pick">
    <g
      class="disc"
      role="button"
      tabindex="0"
      aria-haspopup="dialog"
      :aria-label="`${description} Change it.`"
      :transform="`translate(${centre.x} ${centre.y})`"
      @keydown.enter.prevent.stop="pick"
      @keydown.space.prevent.stop="pick"
    >
      <circle :r="layout.radius + 5" class="halo" />
      <circle ref="whole" :r="layout.radius" class="paper" />
      <g v-if="scene.timerLeftUs !== undefined" class="ring" :stroke-width="ring.width" transform="rotate(-90)">
        <circle :r="ring.radius" class="track" />
        <circle v-if="hides.includes('ring')" :r="ring.radius" pathLength="24" class="covered" />
        <circle v-else data-ring :r="ring.radius" pathLength="1" :stroke-dasharray="`${ring.share} 2`" />
      </g>
      <circle :r="bodyRadius" class="body" />
      <clipPath :id="clip">
        <rect :x="-bodyRadius" :y="bodyRadius * (1 - 2 * cpuShare)" :width="2 * bodyRadius" :height="2 * bodyRadius * cpuShare" />
      </clipPath>
      <circle :r="bodyRadius" class="cpu" :clip-path="`url(#${clip})`" />
      <text :y="timerText ? 1 : 5" text-anchor="middle" class="name" :class="{ small: layout.radius < 20 }">{{ name }}</text>
    </g>
    <g class="words" aria-hidden="true">
      <text v-if="timerText" :x="centre.x" :y="centre.y + 14" text-anchor="middle" class="timerText">{{ timerText }}</text>
      <text
        v-for="(line, i) in lines"
        :key="i"
        :x="text.x"
        :y="text.y + line.dy"
        :text-anchor="text.anchor"
        class="line"
        :class="line.cssClass"
      >
        {{ line.text }}
      </text>
      <rect v-if="pointsAtLog && squares.length > 0" class="pointer" :x="squares[0]!.x - 4" :y="squares[0]!.y - 3.5" :width="squares.length * pitchPx + 6" height="15" rx="5" />
      <rect v-for="(square, i) in squares" :key="i" :x="square.x" :y="square.y" :width="squarePx" :height="squarePx" rx="2" :class="square.entry">
        <title>{{ LOG_WORDS[square.entry] }}</title>
      </rect>
      <template v-for="({ entry, term, x, y }, i) in squares" :key="i">
        <text v-if="term > 0" :x="x + squarePx / 2" :y="y + 10" text-anchor="middle" class="logTerm" :class="{ light: entry === 'committed' }">
          {{ term }}
        </text>
      </template>
    </g>
  </g>
</template>

<style scoped>
.member {
  cursor: pointer;
}
.disc {
  outline: none;
}
.halo {
  fill: none;
}
.member:hover .halo {
  fill: var(--fill);
}
.disc:focus-visible .halo {
  stroke: var(--control);
  stroke-width: 2;
}
.paper {
  fill: var(--card);
}
.ring {
  fill: none;
  stroke: var(--member);
}
.track {
  opacity: 0.16;
}
.covered {
  stroke-dasharray: 0.5;
  opacity: 0.5;
}
.body {
  fill: color-mix(in srgb, var(--member) 13%, var(--card));
}
.candidate .body,
.pre-candidate .body,
.learner .body {
  stroke: var(--member);
  stroke-width: 1.5;
}
.leader .body {
  fill: var(--solid);
}
.cpu {
  fill: var(--member);
  opacity: 0.22;
}
.leader .cpu {
  fill: var(--ink);
}
.name {
  fill: var(--ink);
  font-weight: 650;
  font-size: 15px;
}
.name.small {
  font-size: 11px;
}
.leader .name {
  fill: var(--card);
}
.stopped .body {
  fill: var(--card);
  stroke: var(--soft);
  stroke-width: 1.5;
  stroke-dasharray: 4 4;
}
.stopped .name {
  fill: var(--soft);
}
.stopped .ring {
  opacity: 0.4;
}
.timerText {
  font-size: 10.5px;
  pointer-events: none;
}
.line {
  paint-order: stroke;
  stroke: var(--card);
  stroke-width: 4px;
  stroke-linejoin: round;
}
.role {
  fill: var(--ink);
}
.leader .role {
  font-weight: 650;
}
.trouble {
  fill: var(--trouble);
  font-weight: 600;
}
.pointer {
  fill: var(--marker);
  stroke: var(--pointer);
}
.committed {
  fill: var(--member);
}
.waiting {
  fill: var(--card);
  stroke: var(--member);
}
.missing {
  fill: var(--line);
}
.words .logTerm {
  font-size: 9.5px;
  font-weight: 600;
  fill: var(--ink);
  stroke: none;
  pointer-events: none;
}
.words .logTerm.light {
  fill: var(--card);
}
</style>
