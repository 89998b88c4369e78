<!-- The link in the playground's header that starts the first lesson as a *story*, a full-screen slide show. -->
<script setup lang="ts">
import { LESSONS } from '../lessons/index.ts';
import { isPlayground, type Place, place, storyHashOf } from '../navigation/place.ts';
import { beginStory } from './full-screen.ts';

const FIRST: Place = { kind: 'lesson', name: LESSONS[0]!.name, stop: 1 };
</script>

<template>
  <a v-if="isPlayground(place)" :href="storyHashOf(FIRST)" @click.exact.prevent="beginStory(FIRST)">Raft as a story</a>
</template>
