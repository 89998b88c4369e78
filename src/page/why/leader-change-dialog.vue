<!-- Describes the election that the user selected (`openedElection`, its time) with the chain of events that led to it. -->
<script setup lang="ts">
import { computed } from 'vue';
import { leaderChange } from '../../explain/why/leader-change.ts';
import { session } from '../session.ts';
import { openedElection, runStory, timeText } from '../shown-run.ts';
import WhyDialog from './why-dialog.vue';

const startUs = computed(() => session.run.value!.recording.startUs);
const change = computed(() => {
  const atUs = openedElection.value;
  return atUs === undefined ? undefined : leaderChange(session.run.value!.recording, runStory.value, atUs);
});
</script>

<template>
  <WhyDialog
    v-if="change"
    :title="change.title"
    :reason="change.reason"
    :at-us="change.events[0]?.atUs ?? openedElection!"
    @close="openedElection = undefined"
  >
    <ol>
      <li v-for="(event, i) in change.events" :key="i">
        <time>{{ timeText((event.atUs - startUs) / 1e6) }}</time>
        <span>{{ event.text }}</span>
      </li>
    </ol>
  </WhyDialog>
</template>

<style scoped>
ol {
  padding: 0;
  list-style: none;
  font-size: 15px;
}
li {
  display: grid;
  grid-template-columns: 66px minmax(0, 1fr);
  gap: 14px;
  padding: 5px 0;
}
time {
  color: var(--soft);
  text-align: right;
}
li:last-child span {
  font-weight: 600;
}
</style>
