<!--
  Shows the latency of the request that the user selected, as a waterfall chart: one row for each fact that held while an attempt
  waited, with its duration and its normal duration without faults. The faults that were in force follow on the same time axis.
  The request may belong to the *pinned* run, which the current run is compared with. The cluster plays only the current run, so
  such a request cannot be watched.
-->
<script setup lang="ts">
import { computed } from 'vue';
import { requestStory, type WaitRow } from '../../explain/why/request-story.ts';
import type { Period } from '../../explain/why/wait-chain.ts';
import { durationText } from '../../words/duration.ts';
import { followMessages } from '../cluster/view.ts';
import { memberColor } from '../member-color.ts';
import { isPlayground, place } from '../navigation/place.ts';
import { session } from '../session.ts';
import { openedRequest } from '../shown-run.ts';
import { showsStory } from '../story/full-screen.ts';
import { usualRun } from './usual-run.ts';
import WhyDialog from './why-dialog.vue';

const isOfCurrentRun = computed(() => openedRequest.value?.recording === session.run.value?.recording);
/** Embeds and stories have charts, but no diagram of the messages. */
const hasClusterCard = computed(() => isPlayground(place.value) && !showsStory.value);
const story = computed(() => {
  if (openedRequest.value === undefined) return undefined;
  const { recording, row } = openedRequest.value;
  return requestStory(recording, row, usualRun.value);
});

// The dialog belongs to no single view, so it has to close itself when the user goes elsewhere.
addEventListener('hashchange', () => {
  openedRequest.value = undefined;
});

function barStyle({ fromUs, toUs }: Period, background: string) {
  const { issuedUs, tookUs } = story.value!;
  return {
    left: `${(100 * (fromUs - issuedUs)) / tookUs}%`,
    width: `${(100 * (toUs - fromUs)) / tookUs}%`,
    background,
  };
}

/** A bar has a minimum width, so the negligible waits of a row are not drawn. */
const barsOf = ({ waits, us }: WaitRow) => waits.filter(({ fromUs, toUs }) => toUs - fromUs >= us / waits.length / 10);

function seeMessages(): void {
  followMessages(openedRequest.value!.row);
  openedRequest.value = undefined;
}
</script>

<template>
  <WhyDialog
    v-if="story"
    :title="story.title"
    :reason="story.outcome"
    :at-us="isOfCurrentRun ? story.issuedUs : undefined"
    @close="openedRequest = undefined"
  >
    <table>
      <thead>
        <tr>
          <th scope="col">while it waited</th>
          <td></td>
          <th scope="col">time</th>
          <th scope="col" title="The median request of this kind, in the same run without faults">normal</th>
        </tr>
      </thead>
      <tbody v-for="(attempt, i) in story.attempts" :key="i">
        <tr v-if="attempt.heading" class="attempt">
          <th scope="rowgroup" colspan="4">{{ attempt.heading }}</th>
        </tr>
        <tr v-for="row in attempt.rows" :key="row.text">
          <th scope="row">{{ row.text }}</th>
          <td class="track">
            <i
              v-for="wait in barsOf(row)"
              :key="wait.fromUs"
              :style="barStyle(wait, wait.member === undefined ? 'var(--soft)' : memberColor(wait.member))"
            />
          </td>
          <td>{{ durationText(row.us) }}</td>
          <td>{{ (row.usualUs ?? 0) < 50 ? '–' : durationText(row.usualUs!) }}</td>
        </tr>
      </tbody>
      <tbody class="total">
        <tr>
          <th scope="row">total</th>
          <td></td>
          <td>{{ durationText(story.tookUs) }}</td>
          <td>{{ story.usualUs === undefined ? '–' : durationText(story.usualUs) }}</td>
        </tr>
      </tbody>
      <tbody class="faults">
        <tr class="attempt">
          <th scope="rowgroup" colspan="4">
            {{ story.faults.length > 0 ? 'Faults in force meanwhile' : 'No fault was in force meanwhile.' }}
          </th>
        </tr>
        <tr v-for="{ text, periods } in story.faults" :key="text">
          <th scope="row">{{ text }}</th>
          <td class="track"><i v-for="(period, i) in periods" :key="i" :style="barStyle(period, 'var(--trouble)')" /></td>
          <td colspan="2"></td>
        </tr>
      </tbody>
    </table>
    <p v-if="!isOfCurrentRun" class="pinned">This request is from the run that yours is compared with. Only your run can be played.</p>
    <template v-if="isOfCurrentRun && hasClusterCard" #actions>
      <button type="button" @click="seeMessages">See its messages</button>
    </template>
  </WhyDialog>
</template>

<style scoped>
.pinned {
  margin-top: 12px;
  font-size: 14px;
  color: var(--soft);
}
table {
  width: 100%;
  table-layout: fixed;
  border-collapse: collapse;
  font-size: 14px;
}
th,
td {
  height: 30px;
  padding: 0;
  font-weight: 400;
  text-align: right;
  white-space: nowrap;
}
thead th:first-child {
  width: 48%;
  text-align: left;
}
thead th {
  height: 22px;
  color: var(--soft);
  font-size: 13px;
}
tbody th {
  padding: 3px 16px 3px 0;
  line-height: 1.25;
  text-align: left;
  white-space: normal;
}
.attempt th {
  padding-top: 10px;
  border-bottom: 1px solid var(--line);
  color: var(--soft);
}
td:nth-child(n + 3),
thead th:nth-child(n + 3) {
  width: 74px;
}
td:last-child {
  color: var(--soft);
}
.track {
  position: relative;
  background: linear-gradient(var(--line), var(--line)) center / 100% 1px no-repeat;
}
.track i {
  position: absolute;
  top: calc(50% - 7px);
  height: 14px;
  min-width: 3px;
  border-radius: 4px;
}
.faults tr:only-child th {
  border: 0;
}
.total th,
.total td {
  border-top: 1px solid var(--line);
  font-weight: 600;
}
@media (max-width: 560px) {
  tbody th {
    padding: 4px 8px 4px 0;
    font-size: 13px;
  }
  td:nth-child(n + 3),
  thead th:nth-child(n + 3) {
    width: 56px;
  }
}
</style>
