<script setup lang="ts">
import { toRef } from 'vue';
import GuessLine from '../lessons/guess-line.vue';
import { goAtOnce, useWalk } from '../lessons/walk.js';
import StoryChart from './story-chart.vue';
import StoryFrame from './story-frame.vue';

const props = defineProps<{ name: string; step: number }>();

const { lesson, steps, reached, text, guess, solution, shows, look, onward, backHref, hasRun, choose } = useWalk(
  toRef(() => props),
);
</script>

<template>
  <StoryFrame
    :title="lesson.title"
    :text="text"
    :reached="reached"
    :count="steps.length"
    :onward="onward.text"
    :goes-back="backHref !== undefined"
    :look="look"
    @next="goAtOnce(onward.href)"
    @back="goAtOnce(backHref)"
    @digit="choose"
  >
    <template v-if="!hasRun || shows === 'charts'" #picture><StoryChart v-if="hasRun" /><span v-else /></template>
    <GuessLine :guess="guess" :solution="solution" @choose="choose" />
  </StoryFrame>
</template>
