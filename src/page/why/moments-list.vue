<!--
  A window of four of the run's major events (`runStory`) around the playback position. Clicking an event seeks to it, and
  an election has a button that explains it.
-->
<script setup lang="ts">
import { computed } from 'vue';
import { lastIndexUntil } from '../../run/recording/lookup.ts';
import { unbroken } from '../../words/number.ts';
import { player } from '../player.ts';
import { session } from '../session.ts';
import { openElection, runStory, timeText } from '../shown-run.ts';

/** The list has two events before the current one, the current one, and the next. */
const BEFORE = 2;
const SHOWN = 4;

const { nowUs } = player;
const startUs = computed(() => session.run.value!.recording.startUs);
const times = computed(() => Float64Array.from(runStory.value, ({ atUs }) => atUs));
/** The index of the last event that has happened. */
const present = computed(() => lastIndexUntil(times.value, nowUs.value));
const first = computed(() => Math.max(0, Math.min(present.value - BEFORE, runStory.value.length - SHOWN)));
const shown = computed(() =>
  runStory.value.slice(first.value, first.value + SHOWN).map((event, i) => ({ ...event, index: first.value + i })),
);
</script>

<template>
  <ol aria-label="What happens">
    <li v-for="{ atUs, text, index, moment } in shown" :key="index">
      <button
        type="button"
        :class="{ present: index === present, ahead: index > present }"
        :aria-current="index === present ? 'time' : undefined"
        :title="text"
        @click="player.seek(atUs)"
      >
        <time>{{ timeText((atUs - startUs) / 1e6) }}</time>
        <span>{{ unbroken(text) }}</span>
      </button>
      <button
        v-if="moment?.kind === 'became-leader'"
        type="button"
        class="plain why"
        :aria-label="`Why does ${moment.member} lead?`"
        @click="openElection(atUs)"
      >
        why?
      </button>
    </li>
  </ol>
</template>

<style scoped>
/* As high as four events, however many there are, so that nothing below it moves. */
ol {
  --row: 26px;
  list-style: none;
  margin-top: 16px;
  border-top: 1px solid var(--line);
  padding: 14px 0 0;
  box-sizing: content-box;
  height: calc(4 * var(--row));
}
li {
  display: flex;
  gap: 8px;
}
button:first-child {
  flex: 0 1 auto;
  min-width: 0;
  display: grid;
  grid-template-columns: 66px minmax(0, 1fr);
  gap: 12px;
  align-items: center;
  height: var(--row);
  min-height: 0;
  padding: 0 6px;
  margin: 0 -6px;
  box-sizing: content-box;
  background: none;
  border-radius: 6px;
  font-size: 14px;
  line-height: 18px;
  text-align: left;
}
.why {
  flex: none;
  min-height: 0;
  font-size: 14px;
}
button:hover {
  background: var(--fill);
}
time {
  color: var(--soft);
  text-align: right;
}
span {
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
}
.present span {
  font-weight: 600;
}
.ahead span {
  color: var(--soft);
}
@media print {
  ol {
    height: auto;
  }
  button:first-child span {
    white-space: normal;
  }
}
@media (max-width: 1300px) {
  ol {
    --row: 42px;
    height: auto;
    min-height: calc(4 * var(--row));
  }
  button:first-child {
    height: auto;
    min-height: var(--row);
  }
  span {
    white-space: normal;
  }
}
</style>
