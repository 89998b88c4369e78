<!-- The placeholder of a *story* (a full-screen slide show) while its run is being simulated: the question and the scenario. -->
<script setup lang="ts">
import { computed } from 'vue';
import { plainText, sentenceOf } from '../../explain/sentence/sentence.ts';
import type { PlayableScenario } from '../known-runs.ts';
import { session } from '../session.ts';
import { askedQuestion } from '../share/question.ts';
import StoryFrame from './story-frame.vue';

const { scenario } = defineProps<{ scenario: PlayableScenario }>();

const { isRunning, failure } = session;
const sentence = computed(() => plainText(sentenceOf(scenario.settings, { data: scenario.data })));
</script>

<template>
  <StoryFrame
    :title="askedQuestion || scenario.settings.name"
    :text="isRunning ? 'Simulating …' : (failure ?? '')"
    :reached="0"
    :count="0"
    onward="Next"
    :goes-back="false"
  >
    <template #picture><p class="scenario">{{ sentence }}</p></template>
  </StoryFrame>
</template>

<style scoped>
.scenario {
  display: grid;
  align-content: safe center;
  height: 100%;
  max-width: 36em;
  margin: 0 auto;
  overflow-y: auto;
  line-height: 1.35;
  text-align: center;
  text-wrap: balance;
}
</style>
