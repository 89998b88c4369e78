<!-- The playback buttons below the cluster, with a status line and a popover that explains the keys and symbols. -->
<script setup lang="ts">
import { player } from '../player.ts';
import { LOG_WORDS } from '../stage/member-words.ts';
import EventLine from './event-line.vue';
import { KEYS } from './keys.ts';

defineProps<{
  /** The description of the message under the pointer. */
  pointed: string | undefined;
  /** Whether a click on a member offers no faults. */
  isFixed?: boolean;
}>();
const { isPlaying } = player;
</script>

<template>
  <div class="controls screen-only">
    <button type="button" aria-label="one event back" title="one event back (←)" @click="player.step(-1)">◂</button>
    <button class="main" type="button" title="space" @click="player.toggle()">{{ isPlaying ? 'Pause' : 'Play' }}</button>
    <button type="button" aria-label="one event forward" title="one event forward (→)" @click="player.step(1)">▸</button>
    <span v-if="player.elections.value.length > 0" class="elections">
      <button
        type="button"
        class="plain"
        aria-label="previous election"
        title="previous election (Shift ←)"
        :disabled="player.election(-1) === undefined"
        @click="player.goToElection(-1)"
      >
        ‹
      </button>
      election
      <button
        type="button"
        class="plain"
        aria-label="next election"
        title="next election (Shift →)"
        :disabled="player.election(1) === undefined"
        @click="player.goToElection(1)"
      >
        ›
      </button>
    </span>
    <EventLine :pointed="pointed" :is-fixed="isFixed" />
    <button class="keys" type="button" popovertarget="keys" aria-label="keys" title="keys, and what rings and squares mean">?</button>
    <dl id="keys" popover>
      <template v-for="{ keys, text } in KEYS" :key="keys">
        <dt>{{ keys }}</dt>
        <dd>{{ text }}</dd>
      </template>
      <dd class="legend">
        The ring around a member is its election timer. Each message from the leader resets it; when it expires, the member
        starts an election.
      </dd>
      <dd class="legend">The squares beside a member are the newest log entries that clients proposed.</dd>
      <template v-for="(text, entry) in LOG_WORDS" :key="entry">
        <dt><i :class="entry" /></dt>
        <dd>{{ text }}</dd>
      </template>
    </dl>
  </div>
</template>

<style scoped>
.controls {
  container-type: inline-size;
  display: flex;
  flex-wrap: wrap;
  gap: 8px;
  align-items: center;
  /* Two lines of text, so that nothing moves when there is a second one. */
  min-height: 34px;
  margin-top: 10px;
}
.main {
  min-width: 68px;
}
.elections {
  display: flex;
  align-items: center;
  color: var(--soft);
  font-size: 14px;
}
.elections button {
  font-size: 20px;
  line-height: 1;
  min-width: 26px;
}
.elections button:disabled {
  opacity: 0.35;
  cursor: default;
}
.keys {
  margin-inline-start: auto;
  min-height: 24px;
  width: 24px;
  padding: 0;
  border-radius: 50%;
  color: var(--soft);
  font-size: 13px;
}
dl:popover-open {
  display: grid;
  grid-template-columns: auto 1fr;
  gap: 8px 20px;
  max-width: min(640px, calc(100vw - 24px));
  margin: auto;
  padding: 22px 26px;
  border: 1px solid var(--line);
  border-radius: 14px;
  background: var(--card);
  color: var(--ink);
  box-shadow: 0 2px 6px #00000014, 0 16px 40px #00000029;
}
dt {
  font-weight: 600;
}
.legend {
  grid-column: 1 / -1;
  margin-top: 10px;
  padding-top: 14px;
  border-top: 1px solid var(--line);
}
i {
  display: inline-block;
  width: 11px;
  height: 11px;
  border-radius: 3px;
}
.committed {
  background: var(--member-1);
}
.waiting {
  border: 1.5px solid var(--member-1);
}
.missing {
  background: var(--line);
}
dd {
  margin: 0;
  color: var(--soft);
}
</style>
