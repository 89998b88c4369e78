<script setup lang="ts">
import { computed } from 'vue';
import { place } from '../navigation/place.js';
import { session } from '../session.js';
import LessonStory from './lesson-story.vue';
import PendingStory from './pending-story.vue';
import RunStory from './run-story.vue';

const { run, valid } = session;
/** The run of a scenario that is being changed stays on screen. The run of another scenario does not. */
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
