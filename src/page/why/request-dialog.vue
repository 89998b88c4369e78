<!--
  Explains the latency of the request that the user selected, as a waterfall chart: one row per stage of the request, with
  its duration and the duration of that stage without faults. The request may belong to the *pinned* run, which the current run is compared
  with. The cluster plays only the current run, so such a request cannot be watched.
-->
<script setup lang="ts">
import { computed } from 'vue';
import { requestStory } from '../../explain/why/request-story.js';
import { durationText } from '../../words/duration.js';
import { followMessages } from '../cluster/view.js';
import { memberColor } from '../member-color.js';
import { isPlayground, place } from '../navigation/place.js';
import { session } from '../session.js';
import { openedRequest } from '../shown-run.js';
import { showsStory } from '../story/full-screen.js';
import { usualRun } from './usual-run.js';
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

const percent = (us: number): string => `${(100 * us) / story.value!.tookUs}%`;

function seeMessages(): void {
  followMessages(openedRequest.value!.row);
  openedRequest.value = undefined;
}
</script>

<template>
  <WhyDialog
    v-if="story"
    :title="story.title"
    :reason="story.reason"
    :at-us="isOfCurrentRun ? story.issuedUs : undefined"
    @close="openedRequest = undefined"
  >
    <table>
      <thead>
        <tr>
          <td></td>
          <td></td>
          <th scope="col">took</th>
          <th scope="col" title="The median request of this kind, in the same run without faults">normal</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="(row, i) in story.rows" :key="i" :class="{ unusual: row.isUnusual }">
          <th scope="row">{{ row.text }}</th>
          <td class="track">
            <i
              :style="{
                left: percent(row.fromUs - story.issuedUs),
                width: percent(row.toUs - row.fromUs),
                background: row.member === undefined ? 'var(--soft)' : memberColor(row.member),
              }"
            />
          </td>
          <td>{{ durationText(row.toUs - row.fromUs) }}</td>
          <td>{{ row.usualUs < 50 ? '–' : durationText(row.usualUs) }}</td>
        </tr>
      </tbody>
      <tfoot>
        <tr>
          <th scope="row">total</th>
          <td></td>
          <td>{{ durationText(story.tookUs) }}</td>
          <td>{{ story.usualUs === undefined ? '–' : durationText(story.usualUs) }}</td>
        </tr>
      </tfoot>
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
thead td:first-child {
  width: 36%;
}
thead th {
  height: 22px;
  color: var(--soft);
  font-size: 13px;
}
tbody th,
tfoot th {
  padding-right: 16px;
  text-align: left;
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
  top: 8px;
  height: 14px;
  min-width: 3px;
  border-radius: 4px;
  opacity: 0.55;
}
.unusual th,
.unusual td:nth-child(3) {
  font-weight: 600;
}
.unusual i {
  opacity: 1;
}
tfoot th,
tfoot td {
  border-top: 1px solid var(--line);
  font-weight: 600;
}
@media (max-width: 560px) {
  thead td:first-child {
    width: 40%;
  }
  tbody th {
    padding: 4px 8px 4px 0;
    font-size: 13px;
    line-height: 1.25;
    white-space: normal;
  }
  .track i {
    top: calc(50% - 7px);
  }
  td:nth-child(n + 3),
  thead th:nth-child(n + 3) {
    width: 56px;
  }
}
</style>
