<!-- The page's header: links to the main views, and the playground's Sweep, YAML and Share buttons. -->
<script setup lang="ts">
import { computed } from 'vue';
import { content } from '../report/content.ts';
import { openedCounterexample, showsReport } from '../report/opened.ts';
import StoryEntry from '../story/story-entry.vue';
import { isSweeping, toggleSweep } from '../sweep/shown-sweep.ts';
import { panel, togglePanel } from './panel.ts';
import { isPlayground, lastPlayground, place } from './place.ts';

const pages = computed(() => [
  { hash: lastPlayground.value, text: 'Playground', isShown: isPlayground(place.value) },
  { hash: '#/lessons', text: 'Lessons', isShown: ['lessons', 'lesson', 'puzzle'].includes(place.value.kind) },
  { hash: '#/accuracy', text: 'How accurate?', isShown: place.value.kind === 'accuracy' },
]);
</script>

<template>
  <header class="screen-only">
    <a class="name" href="#/">etcdsim</a>
    <!-- An HTML report, in which `content` is defined, shows only its own runs and has no such links. -->
    <nav v-if="content === undefined" aria-label="pages">
      <a v-for="{ hash, text, isShown } in pages" :key="text" :href="hash" :aria-current="isShown ? 'page' : undefined">
        {{ text }}
      </a>
      <StoryEntry />
    </nav>
    <div v-if="isPlayground(place) && !showsReport && !openedCounterexample" class="panels">
      <button type="button" :aria-expanded="isSweeping" @click="toggleSweep">Sweep</button>
      <button type="button" :aria-expanded="panel === 'yaml'" @click="togglePanel('yaml')">YAML</button>
      <button type="button" :aria-expanded="panel === 'share'" @click="togglePanel('share')">Share</button>
    </div>
  </header>
</template>

<style scoped>
header {
  display: flex;
  flex-wrap: wrap;
  gap: 4px 28px;
  align-items: center;
  padding: 12px 40px;
}
.name {
  font-size: 16px;
  font-weight: 700;
  letter-spacing: -0.01em;
  color: var(--ink);
  text-decoration: none;
}
nav,
.panels {
  display: flex;
  gap: 24px;
}
.panels {
  gap: 4px;
  margin-inline-start: auto;
  margin-inline-end: -10px;
}
nav a,
button {
  color: var(--soft);
  text-decoration: none;
  background: none;
  line-height: 32px;
}
button {
  padding: 0 10px;
}
nav a:hover,
button:hover,
[aria-current] {
  color: var(--ink);
}
button[aria-expanded="true"] {
  color: var(--ink);
  background: var(--fill);
}
@media (max-width: 860px) {
  header {
    padding: 10px 18px 6px;
  }
  nav {
    order: 1;
    flex-basis: 100%;
    gap: 16px;
    font-size: 14px;
    white-space: nowrap;
  }
}
@media (max-width: 389px) {
  nav {
    gap: 8px;
    font-size: 13px;
  }
}
</style>
