<!--
  The current run as a *story*: a full-screen slide show of its major events, which ends with its result. "Next" plays the
  run up to the following slide.
-->
<script setup lang="ts">
import { computed } from 'vue';
import { violationSection } from '../../explain/report/violation-section.ts';
import { headingForUs, playTo } from '../player.ts';
import { openedCounterexample } from '../report/opened.ts';
import { session } from '../session.ts';
import { askedQuestion } from '../share/question.ts';
import { currentVerdict, runStory, ways } from '../shown-run.ts';
import { currentAnswer, useMoreRuns } from '../verdict/more-runs.ts';
import { slidesOf } from './slides.ts';
import StoryFrame from './story-frame.vue';

/** At most this much of the run is played before a slide. It is enough for a whole election timeout of etcd. */
const MAX_LEAD_US = 2_000_000;

useMoreRuns({ isForDifferences: true });

const run = computed(() => session.run.value!);
/** The text of the last slide: the run's result, or the violation if the run is a counterexample. */
const ending = computed(() => {
  const counterexample = openedCounterexample.value;
  if (counterexample === undefined) {
    const { answer, means } = currentAnswer.value;
    return { answer, reason: means || currentVerdict.value!.reason };
  }
  // Only the first sentence of the reason is shown; the rest is technical detail.
  const { answer = '', reason = '' } = violationSection(counterexample);
  return { answer, reason: reason.split(/(?<=\.) /)[0] };
});
const slides = computed(() =>
  slidesOf(run.value.recording, runStory.value, { ending: ending.value.answer, travelUs: ways.value!.typicalUs }),
);
/** The current slide follows from the playback position, so that the reader can also play the run or inject a fault. */
const slideIndex = computed(() =>
  Math.max(
    0,
    slides.value.findLastIndex(({ atUs }) => atUs <= headingForUs.value),
  ),
);
const isLast = computed(() => slideIndex.value === slides.value.length - 1);

function next(): void {
  const following = slides.value[slideIndex.value + 1];
  if (following !== undefined) playTo(following.atUs, Math.min(MAX_LEAD_US, following.atUs - headingForUs.value));
}

function back(): void {
  playTo(slides.value[Math.max(0, slideIndex.value - 1)]!.atUs, 0);
}
</script>

<template>
  <StoryFrame
    :title="askedQuestion || run.settings.name"
    :text="slides[slideIndex]!.text"
    :reached="slideIndex + 1"
    :count="slides.length"
    :onward="isLast ? undefined : 'Next'"
    :goes-back="slideIndex > 0"
    @next="next"
    @back="back"
  >
    <p class="reason">{{ isLast ? ending.reason : '' }}</p>
  </StoryFrame>
</template>

<style scoped>
.reason {
  color: var(--soft);
  line-height: 1.3;
  text-wrap: balance;
  overflow: hidden;
  display: -webkit-box;
  -webkit-box-orient: vertical;
  -webkit-line-clamp: 4;
}
</style>
