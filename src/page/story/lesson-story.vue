<!--
  A lesson as a *story*, a full-screen slide show. `useWalk` provides the current step: its number (`reached`), its text,
  its quiz (`guess`, `solution`), and the link to the next step (`onward`).
-->
<script setup lang="ts">
import { toRef } from 'vue';
import GuessLine from '../lessons/guess-line.vue';
import { navigateNow, useWalk } from '../lessons/walk.ts';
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
    @next="navigateNow(onward.href)"
    @back="navigateNow(backHref)"
    @digit="choose"
  >
    <template v-if="!hasRun || shows === 'charts'" #picture><StoryChart v-if="hasRun" /><span v-else /></template>
    <GuessLine :guess="guess" :solution="solution" @choose="choose" />
  </StoryFrame>
</template>
