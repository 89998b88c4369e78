<script setup lang="ts">
import { place } from '../navigation/place.js';
import { session } from '../session.js';
import LessonStory from './lesson-story.vue';
import RunStory from './run-story.vue';
</script>

<template>
  <LessonStory v-if="place.kind === 'lesson'" :name="place.name" :step="place.stop" />
  <RunStory v-else-if="session.run.value" />
</template>
