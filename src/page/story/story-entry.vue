<script setup lang="ts">
import { LESSONS } from '../lessons/index.js';
import { isPlayground, type Place, place, storyHashOf } from '../navigation/place.js';
import { beginStory } from './full-screen.js';

const FIRST: Place = { kind: 'lesson', name: LESSONS[0]!.name, stop: 1 };
</script>

<template>
  <a v-if="isPlayground(place)" :href="storyHashOf(FIRST)" @click.exact.prevent="beginStory(FIRST)">
    <svg viewBox="0 0 10 10" aria-hidden="true"><path d="M1.5 .5v9l8-4.5z" /></svg>
    <span>Raft as a story<span class="wide">, in full screen</span></span>
  </a>
</template>

<style scoped>
a {
  display: inline-flex;
  align-items: center;
  gap: 8px;
  padding: 0 14px 0 12px;
  border-radius: 16px;
  background: var(--ink);
  color: var(--card);
  font-size: 14px;
  font-weight: 500;
  line-height: 30px;
  text-decoration: none;
  white-space: nowrap;
}
svg {
  width: 10px;
  fill: currentColor;
}
@media (max-width: 860px) {
  a {
    margin-inline: -14px;
  }
  .wide {
    display: none;
  }
}
</style>
