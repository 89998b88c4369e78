<!--
  Draws the *flights* in the cluster's SVG: the messages, requests and responses that are in flight. Each is a dot with a
  tail in its sender's colour, or a cross if it is lost. Heartbeats are *quiet*, and drawn paler. `flight.way` is the
  message itself.
-->
<script setup lang="ts">
import { computed } from 'vue';
import { memberColor } from '../member-color.ts';
import { type DrawnFlight, flightShapes } from '../stage/drawn-flights.ts';

const props = defineProps<{ flights: readonly DrawnFlight[] }>();

const shapes = computed(() => flightShapes(props.flights));
const lost = computed(() => props.flights.filter(({ flight }) => flight.isLost));
const labelled = computed(() => props.flights.filter(({ label }) => label !== undefined));
</script>

<template>
  <g>
    <g
      v-for="{ key, from, isQuiet, dots, tails } in shapes"
      :key="key"
      :class="{ quiet: isQuiet }"
      :style="{ fill: from.kind === 'client' ? 'var(--soft)' : memberColor(from.number) }"
    >
      <path :d="tails" class="tail" />
      <path :d="dots" />
    </g>
    <text
      v-for="{ flight, head } in lost"
      :key="flight.way.key"
      :x="head.x"
      :y="head.y + 5"
      text-anchor="middle"
      class="lost"
    >
      ×
    </text>
    <text
      v-for="{ flight, label } in labelled"
      :key="flight.way.key"
      :x="label!.x"
      :y="label!.y"
      :text-anchor="label!.anchor"
      class="label"
      :class="flight.way.kind"
    >
      {{ flight.way.label }}{{ flight.isLost ? ' (lost)' : '' }}
    </text>
  </g>
</template>

<style scoped>
.tail {
  opacity: 0.4;
}
.quiet {
  opacity: 0.65;
}
.lost {
  fill: var(--trouble);
  font-size: 17px;
  font-weight: 600;
}
.label {
  paint-order: stroke;
  stroke: var(--card);
  stroke-width: 4px;
}
.label.vote,
.label.entries,
.label.client,
.label.answer {
  fill: var(--ink);
  font-weight: 600;
}
</style>
