<!-- Chooses the full-screen slide show (*story*) for the current route: of a lesson, of a run, or a placeholder while it runs. -->
<script setup lang="ts">
import { computed } from 'vue';
import { place } from '../navigation/place.ts';
import { session } from '../session.ts';
import LessonStory from './lesson-story.vue';
import PendingStory from './pending-story.vue';
import RunStory from './run-story.vue';

const { run, valid } = session;
/** Whether there is a run to show: a replay of `etcdsim check`, or a run of this scenario, even from before the latest edit. */
const hasRun = computed(
  () =>
    run.value !== undefined &&
    (run.value.schedule !== undefined || run.value.settings.name === valid.value?.settings.name),
);
</script>

<template>
  <LessonStory v-if="place.kind === 'lesson'" :name="place.name" :step="place.stop" />
  <RunStory v-else-if="hasRun" />
  <PendingStory v-else-if="valid" :scenario="valid" />
</template>
