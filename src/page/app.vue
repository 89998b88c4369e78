<!--
  The root of the browser app. The same app serves as the playground and as an HTML report; `content` is defined only in a
  report. It shows the view for `place`, the route in the URL fragment. A *story* is a full-screen slide show of a run or
  a lesson.
-->
<script setup lang="ts">
import { computed } from 'vue';
import AccuracyView from './accuracy/accuracy-view.vue';
import EmbedView from './embed/embed-view.vue';
import { LESSONS } from './lessons/index.ts';
import LessonList from './lessons/lesson-list.vue';
import LessonView from './lessons/lesson-view.vue';
import { keepDrafts } from './navigation/draft.ts';
import { followAddress } from './navigation/open-place.ts';
import { isPlayground, place } from './navigation/place.ts';
import RunningNotice from './navigation/running-notice.vue';
import SiteHeader from './navigation/site-header.vue';
import PlaygroundView from './playground-view.vue';
import { PUZZLES } from './puzzles/index.ts';
import PuzzleView from './puzzles/puzzle-view.vue';
import { content } from './report/content.ts';
import { showsReport, startReport } from './report/opened.ts';
import ReportSections from './report/report-sections.vue';
import { session } from './session.ts';
import SharePanel from './share/share-panel.vue';
import { showsStory } from './story/full-screen.ts';
import StoryView from './story/story-view.vue';
import RequestDialog from './why/request-dialog.vue';

keepDrafts();
if (content === undefined) followAddress();
else startReport();

/** Says so if the address names a lesson or puzzle that does not exist. The list of all is then shown instead. */
const missing = computed(() => {
  const now = place.value;
  if (now.kind !== 'lesson' && now.kind !== 'puzzle') return undefined;
  const exists = (now.kind === 'lesson' ? LESSONS : PUZZLES).some(({ name }) => name === now.name);
  return exists ? undefined : `This version of etcdsim has no ${now.kind} called "${now.name}".`;
});

const isReady = computed(() => {
  if (missing.value !== undefined) return true;
  if (showsReport.value) return !content?.isOneRun;
  // An embed sets `data-ready` itself.
  if (place.value.kind === 'embed') return false;
  const needsRun = isPlayground(place.value) || place.value.kind === 'lesson' || place.value.kind === 'puzzle';
  return !needsRun || session.run.value !== undefined;
});
</script>

<template>
  <template v-if="(!showsStory || missing) && place.kind !== 'embed'">
    <SiteHeader />
    <SharePanel />
  </template>
  <!-- Tests and reports wait for `data-ready`, which means that the view has its content. -->
  <main :data-ready="isReady ? '' : undefined">
    <LessonList v-if="missing" :notice="missing" />
    <StoryView v-else-if="showsStory" />
    <ReportSections v-else-if="showsReport" />
    <PlaygroundView v-else-if="isPlayground(place)" />
    <EmbedView v-else-if="place.kind === 'embed'" :address="place.address" />
    <AccuracyView v-else-if="place.kind === 'accuracy'" />
    <LessonView v-else-if="place.kind === 'lesson'" :name="place.name" :step="place.stop" />
    <PuzzleView v-else-if="place.kind === 'puzzle'" :name="place.name" />
    <LessonList v-else />
  </main>
  <RequestDialog />
  <RunningNotice />
</template>

<style scoped>
main {
  max-width: 1360px;
  margin: 0 auto;
  padding: 20px 40px 40px;
}
@media (max-width: 860px) {
  main {
    padding: 12px 18px 32px;
  }
}
</style>
