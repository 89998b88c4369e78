<script setup lang="ts">
import { LESSONS } from '../lessons/index.js';
import { isPlayground, type Place, place, storyHashOf } from '../navigation/place.js';
import { beginStory } from './full-screen.js';

const FIRST: Place = { kind: 'lesson', name: LESSONS[0]!.name, stop: 1 };
</script>

<template>
  <a v-if="isPlayground(place)" :href="storyHashOf(FIRST)" @click.exact.prevent="beginStory(FIRST)">Raft as a story</a>
</template>
