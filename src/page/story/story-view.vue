<script setup lang="ts">
import ClusterCard from '../cluster/cluster-card.vue';
import LessonView from '../lessons/lesson-view.vue';
import { place } from '../navigation/place.js';
import { session } from '../session.js';
</script>

<template>
  <LessonView v-if="place.kind === 'lesson'" :name="place.name" :step="place.stop" />
  <ClusterCard v-else-if="session.run.value" />
</template>
