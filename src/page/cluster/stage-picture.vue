<!--
  The *stage*: an SVG of the cluster at the playback time, with its zones, links, apiservers, members and messages.
  The *layout* has the positions, which do not depend on time. The *scene* is the cluster's state at one moment, and its
  *flights* are the messages in flight. Both are computed in ../stage/.
-->
<script setup lang="ts">
import { computed, onBeforeUnmount, onMounted, ref, shallowRef, watch } from 'vue';
import { isCore } from '../../search/levels.ts';
import { isPlayground, place } from '../navigation/place.ts';
import { player } from '../player.ts';
import { session } from '../session.ts';
import { ways } from '../shown-run.ts';
import { arrange, zoomFor } from '../stage/arrange.ts';
import { drawFlights, endsOf } from '../stage/drawn-flights.ts';
import type { Point, StageLook } from '../stage/layout.ts';
import { type Link, linksOf } from '../stage/links.ts';
import { memberWords } from '../stage/member-words.ts';
import { fullRingUs, Scenes } from '../stage/scene.ts';
import { useBox } from './box.ts';
import StageFlights from './stage-flights.vue';
import StageMember from './stage-member.vue';

const props = defineProps<{
  /** Whether it scales to fill its container. */
  fills?: boolean;
  /** What a lesson hides or highlights. A *bare* stage has no apiservers and no logs. */
  look?: StageLook | undefined;
}>();
const emit = defineEmits<{ pick: [member: number, beside: DOMRect] }>();

const MIN_HEIGHT_PX = 270;
const MAX_HEIGHT_PX = 340;
/** The height that the rest of the playground's first screen needs. */
const RESERVED_HEIGHT_PX = 616;
/** The height for many members, px. */
const TALL_HEIGHT_PX = 430;
/** Duration of a motion trail, s. */
const TRAIL_SEC = 0.12;
/** A label that would be on screen for less than this cannot be read, and is omitted. */
const READABLE_SEC = 0.25;

const box = useBox('frame');
/** Tracked separately: without `fills`, the box's height follows from the layout, and must not trigger another layout. */
const boxWidth = computed(() => box.value.width);
const windowHeight = ref(innerHeight);
const measure = (): void => {
  windowHeight.value = innerHeight;
};
onMounted(() => addEventListener('resize', measure));
onBeforeUnmount(() => removeEventListener('resize', measure));

const { nowUs, isPlaying, speed } = player;
const run = computed(() => session.run.value!);
const scenes = computed(() => new Scenes(run.value.recording, ways.value!));
/** A stage that fills its box is drawn small and then magnified, so that its words grow with it. */
const zoom = computed(() => (props.fills ? zoomFor(run.value.settings, box.value) : 1));
const width = computed(() => boxWidth.value / zoom.value);
/** On a low screen, the cluster leaves room for the sentence, the answer and the time bar. */
const height = computed(() => {
  if (props.fills) return box.value.height / zoom.value;
  const { length } = run.value.settings.cluster.members;
  if (length > 5 || props.look?.zones !== undefined) return TALL_HEIGHT_PX;
  if (width.value < 480) return length > 3 ? TALL_HEIGHT_PX : 340;
  return Math.round(
    Math.max(
      MIN_HEIGHT_PX,
      Math.min(MAX_HEIGHT_PX, windowHeight.value - (isPlayground(place.value) ? RESERVED_HEIGHT_PX : 0)),
    ),
  );
});
const isBare = computed(() => props.look?.isBare === true);
/** The schedule of the counterexample that is shown, if any. */
const schedule = computed(() => run.value.schedule?.schedule);
const layout = computed(() => {
  const look = { ...props.look, lacksClients: schedule.value && isCore(schedule.value) };
  return arrange(run.value.settings, { width: width.value, height: height.value }, look);
});
const shortestUs = computed(() => (isPlaying.value ? READABLE_SEC * 1e6 * speed.value : 0));
const scene = computed(() => {
  const trailUs = isPlaying.value ? TRAIL_SEC * 1e6 * speed.value : 0;
  return scenes.value.at({ atUs: nowUs.value, sinceUs: nowUs.value - trailUs });
});
const flights = computed(() => {
  const all = scene.value.flights;
  if (!isBare.value) return drawFlights(all, layout.value, shortestUs.value);
  const amongMembers = all.filter(({ way }) => way.from.kind === 'member' && way.to.kind === 'member');
  // Without logs, the words for their entries would mean nothing.
  return drawFlights(amongMembers, layout.value, shortestUs.value).map((drawn) =>
    ['vote', 'heartbeat'].includes(drawn.flight.way.kind) ? drawn : { ...drawn, label: undefined },
  );
});
const ringUs = computed(() => fullRingUs(run.value.settings));
const members = computed(() =>
  scene.value.members.map((member, i) => {
    const { name, cores } = run.value.settings.cluster.members[i]!;
    const hidesTerm = props.look?.hides?.includes('term');
    const words = memberWords(member, { atUs: nowUs.value, shortestUs: shortestUs.value, cores, hidesTerm });
    return { scene: member, name, words, cpuShare: Math.min(1, member.cpu / cores) };
  }),
);
/** Whether the apiservers' boxes are too low for their names. */
const isLow = computed(() => layout.value.clientSize.height < 40);
const clients = computed(() =>
  layout.value.clients.map((spot, i) => {
    const count = scene.value.waiting[i] ?? 0;
    const name = layout.value.clients.length === 1 ? 'apiserver' : `apiserver ${i + 1}`;
    return { spot, name, waiting: `${count} ${layout.value.clientSize.width < 70 ? 'open' : 'in flight'}` };
  }),
);

/** A key of the members' roles and active faults, so that the links are not recomputed on every frame. */
const linksKey = computed(() =>
  scene.value.members.map(({ role, conditions }) => `${role} ${conditions.map(({ fromUs }) => fromUs)}`).join(),
);
const links = shallowRef<readonly (Link & { readonly a: Point; readonly b: Point })[]>([]);
watch(
  [linksKey, layout, run],
  () => {
    const separateClients = run.value.settings.cluster.topology === 'stacked' ? 0 : layout.value.clients.length;
    links.value = linksOf(scene.value.members, separateClients).map((link) => {
      const [a, b] = endsOf(link.from, link.to, layout.value);
      return { ...link, a, b };
    });
  },
  { immediate: true },
);
</script>

<template>
  <div ref="frame" :class="{ fills }" :style="fills ? {} : { minHeight: `${height}px` }">
    <svg data-stage :viewBox="`0 0 ${layout.width} ${layout.height}`" role="group" aria-label="the cluster">
      <g v-memo="[layout, links]">
        <g v-for="zone in layout.zones" :key="zone.name" class="zone">
          <rect
            :x="zone.x - zone.width / 2 - 5"
            :y="zone.y - zone.height / 2 - 2"
            :width="zone.width + 10"
            :height="zone.height + 4"
            rx="14"
          />
          <text :x="zone.x" :y="zone.y - zone.height / 2 + 13" text-anchor="middle">{{ zone.name }}</text>
        </g>
        <line
          v-for="(link, i) in links"
          :key="i"
          :x1="link.a.x"
          :y1="link.a.y"
          :x2="link.b.x"
          :y2="link.b.y"
          class="link"
          :class="[link.state, { minor: link.isMinor }]"
        />
        <text
          v-for="(distance, i) in layout.distances"
          :key="`d${i}`"
          :x="distance.x"
          :y="distance.y"
          :text-anchor="distance.anchor"
          class="distance"
        >
          {{ distance.text }}
        </text>
      </g>
      <g v-for="client in clients" :key="client.name" class="client" :class="{ pointed: look?.pointsAt === 'clients' }">
        <rect
          :x="client.spot.x - layout.clientSize.width / 2"
          :y="client.spot.y - layout.clientSize.height / 2"
          :width="layout.clientSize.width"
          :height="layout.clientSize.height"
          :rx="isLow ? 7 : 12"
        />
        <text v-if="isLow" :x="client.spot.x" :y="client.spot.y + 4" text-anchor="middle">{{ client.waiting }}</text>
        <template v-else>
          <text :x="client.spot.x" :y="client.spot.y - 4" text-anchor="middle" class="name">{{ client.name }}</text>
          <text :x="client.spot.x" :y="client.spot.y + 14" text-anchor="middle">{{ client.waiting }}</text>
        </template>
      </g>
      <StageFlights :flights="flights" />
      <StageMember
        v-for="(member, i) in members"
        :key="member.name"
        v-bind="member"
        :number="i"
        :layout="layout"
        :full-ring-us="ringUs"
        :hides="look?.hides ?? []"
        :hides-log="isBare"
        :shows-log-terms="schedule !== undefined"
        :points-at-log="look?.pointsAt === 'log'"
        @pick="(beside) => emit('pick', i, beside)"
      />
    </svg>
  </div>
</template>

<style scoped>
svg {
  display: block;
  width: 100%;
  overflow: visible;
  font-size: 12px;
  fill: var(--soft);
}
.link {
  stroke: var(--line);
  stroke-width: 1.5;
}
.link.minor {
  opacity: 0.4;
}
.link.idle {
  stroke-dasharray: 2 6;
}
.link.cut {
  stroke: var(--trouble);
  stroke-dasharray: 7 6;
  opacity: 0.7;
}
.fills {
  position: relative;
  height: 100%;
}
.fills svg {
  position: absolute;
  height: 100%;
}
.zone rect {
  fill: var(--fill);
  fill-opacity: 0.6;
  stroke: var(--line);
}
.distance {
  paint-order: stroke;
  stroke: var(--card);
  stroke-width: 5px;
}
.client rect {
  fill: var(--card);
  stroke: var(--soft);
  stroke-width: 1.3;
}
.pointed rect {
  fill: var(--marker);
  stroke: var(--pointer);
  stroke-width: 2.5;
}
.name {
  fill: var(--ink);
  font-weight: 600;
}
</style>
