<!--
  The card that plays a run back. It shows either the animated cluster (the *stage*) or a space-time diagram of its
  messages, with the playback controls and a list of events. Clicking a member opens a menu of faults to inject.
-->
<script setup lang="ts">
import { onBeforeUnmount, onMounted, ref } from 'vue';
import { player } from '../player.ts';
import { session } from '../session.ts';
import { timeText } from '../shown-run.ts';
import type { StageLook } from '../stage/layout.ts';
import { beginStory, canBeStory } from '../story/full-screen.ts';
import MomentsList from '../why/moments-list.vue';
import { onKey } from './keys.ts';
import MemberMenu from './member-menu.vue';
import MessagesDiagram from './messages-diagram.vue';
import PlayControls from './play-controls.vue';
import SpeedChoice from './speed-choice.vue';
import StagePicture from './stage-picture.vue';
import { clusterView as view } from './view.ts';

defineProps<{
  /** What a lesson hides or highlights on the stage. */
  look?: StageLook | undefined;
  /** Whether a lesson narrates the run, in which case the card hides its own event list. */
  isTold?: boolean;
}>();

const { nowSec } = player;
const menu = ref<InstanceType<typeof MemberMenu>>();
/** The description of the message under the pointer. */
const pointed = ref<string>();

onMounted(() => addEventListener('keydown', onKey));
onBeforeUnmount(() => removeEventListener('keydown', onKey));
</script>

<template>
  <section id="cluster" class="card">
    <h2>
      <span class="views">
        <button type="button" :aria-pressed="view === 'cluster'" @click="view = 'cluster'">The cluster</button>
        <button type="button" :aria-pressed="view === 'messages'" @click="view = 'messages'">Its messages</button>
        <span class="time">at {{ timeText(nowSec) }}</span>
      </span>
      <span class="ways">
        <SpeedChoice />
        <button v-if="canBeStory" type="button" class="full screen-only" title="as a story, one sentence at a time (F)" @click="beginStory()">
          <svg viewBox="0 0 12 12" aria-hidden="true"><path d="M1 4.5V1h3.5M7.5 1H11v3.5M11 7.5V11H7.5M4.5 11H1V7.5" /></svg>
          Full screen
        </button>
      </span>
    </h2>
    <StagePicture v-if="view === 'cluster'" :look="look" @pick="(member, beside) => menu?.open(member, beside)" />
    <MessagesDiagram v-else @point="(sentence) => { pointed = sentence; }" />
    <PlayControls :pointed="pointed" />
    <MomentsList v-if="!isTold" />
    <!-- A counterexample has no scenario to change. -->
    <MemberMenu v-if="session.text.value !== ''" ref="menu" />
  </section>
</template>

<style scoped>
.card h2 {
  container-type: inline-size;
  gap: 6px;
  white-space: nowrap;
  align-items: center;
  margin: -4px 0 4px;
}
.ways {
  display: flex;
  gap: 14px;
  align-items: center;
}
.full {
  display: flex;
  gap: 6px;
  align-items: center;
  min-height: 26px;
  padding: 0 10px;
  font-weight: 500;
  white-space: nowrap;
}
.full svg {
  width: 12px;
  fill: none;
  stroke: currentColor;
  stroke-width: 1.5;
}
.views {
  display: flex;
  gap: 10px;
  align-items: baseline;
}
.views button {
  background: none;
  padding: 0;
  min-height: 0;
  border-radius: 2px;
  font-weight: 400;
  color: var(--soft);
}
.views button[aria-pressed="true"] {
  font-weight: 600;
  color: var(--ink);
}
/* On a phone, the time bar shows the time. */
@media (max-width: 560px) {
  .time {
    display: none;
  }
}
/* The heading stays on one line, so that the stage does not jump when the speed changes. */
@container (max-width: 470px) {
  .full {
    gap: 0;
    padding: 0 7px;
    font-size: 0;
  }
  .ways {
    gap: 8px;
  }
}
</style>
