<!-- Chooses the full-screen slide show (*story*) for the current route: of a lesson, of a run, or a placeholder while it runs. -->
<script setup lang="ts">
import { place } from '../navigation/place.ts';
import { session } from '../session.ts';
import LessonStory from './lesson-story.vue';
import PendingStory from './pending-story.vue';
import RunStory from './run-story.vue';

const { hasResult, valid } = session;
</script>

<template>
  <LessonStory v-if="place.kind === 'lesson'" :name="place.name" :step="place.stop" />
  <RunStory v-else-if="hasResult" />
  <PendingStory v-else-if="valid" :scenario="valid" />
</template>
