<script setup lang="ts">
import { toRef } from 'vue';
import GuessLine from '../lessons/guess-line.vue';
import { useWalk } from '../lessons/walk.js';
import StoryChart from './story-chart.vue';
import StoryFrame from './story-frame.vue';

const props = defineProps<{ name: string; step: number }>();

const { lesson, steps, reached, text, guess, solution, shows, look, onward, backHref, hasRun, choose } = useWalk(
  toRef(() => props),
);

function go(href: string | undefined): void {
  if (href !== undefined) location.hash = href;
}
</script>

<template>
  <StoryFrame
    v-if="hasRun"
    :title="lesson.title"
    :text="text ?? '…'"
    :reached="reached"
    :count="steps.length"
    :onward="onward.text"
    :goes-back="backHref !== undefined"
    :look="look"
    @next="go(onward.href)"
    @back="go(backHref)"
    @digit="(digit) => choose(digit - 1)"
  >
    <template v-if="shows === 'charts'" #picture><StoryChart /></template>
    <GuessLine :guess="guess" :solution="solution" @choose="choose" />
  </StoryFrame>
</template>
