<!--
  Shows why most requests take as long as they do: one row per route (via the leader or via a follower), with a box for
  each network hop and the median latency. It is hidden if network delay does not explain the latency.
-->
<script setup lang="ts">
import { computed } from 'vue';
import { millisecondsText } from '../../words/duration.ts';
import { memberColor } from '../member-color.ts';
import { session } from '../session.ts';
import { leaderships } from './leadership.ts';
import { usualWays } from './usual-hops.ts';

const run = computed(() => session.run.value!);
const usual = computed(() => usualWays(run.value));
const times = computed(() => {
  const texts = [...new Set((usual.value?.ways ?? []).map(({ ms }) => millisecondsText(ms)).reverse())];
  // The unit once: `91 or 152 ms`.
  return texts.map((text, i) => (i < texts.length - 1 ? text.replace(/ ms$/, '') : text)).join(' or ');
});

/** The colour of the last leader, and of a member that followed it. */
const colors = computed(() => {
  const leader = leaderships(run.value.recording).at(-1)?.member ?? 0;
  const follower = run.value.recording.members.findLastIndex((_, i) => i !== leader);
  return { 'the leader': memberColor(leader), 'a follower': memberColor(Math.max(0, follower)) };
});
</script>

<template>
  <section v-if="usual">
    <h2>
      Why most take {{ times }}
      <small>one step = {{ millisecondsText(usual.hopMs) }} {{ usual.isRoundTrip ? 'RTT' : 'one way' }}</small>
    </h2>
    <dl>
      <template v-for="{ asked, hops, ms } in usual.ways" :key="asked">
        <dt>via {{ asked }}</dt>
        <dd>
          <span v-for="hop in hops" :key="hop" :style="{ '--color': colors[asked] }">{{ hop }}</span>
          <b>{{ millisecondsText(ms) }}</b>
        </dd>
      </template>
    </dl>
  </section>
</template>

<style scoped>
dl {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: 6px 14px;
  margin-top: 8px;
  font-size: 12px;
  align-items: center;
}
dd {
  display: grid;
  grid-template-columns: repeat(5, minmax(0, 1fr)) 56px;
  gap: 2px;
  margin: 0;
  align-items: center;
}
span[style] {
  padding: 3px 2px;
  border-radius: 4px;
  text-align: center;
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
  background: color-mix(in srgb, var(--color) 24%, var(--card));
}
b {
  font-weight: 600;
  margin-left: 8px;
  white-space: nowrap;
}
@media (max-width: 520px) {
  dl {
    grid-template-columns: minmax(0, 1fr);
    gap: 3px;
    font-size: 11px;
  }
  dd {
    grid-template-columns: repeat(5, minmax(0, 1fr)) 46px;
  }
  span[style] {
    padding-inline: 0;
  }
}
</style>
