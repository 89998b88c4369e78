<script setup lang="ts">
import { computed } from 'vue';
import { violationSection } from '../../explain/report/violation-section.js';
import { headingForUs, playTo } from '../player.js';
import { openedCounterexample } from '../report/opened.js';
import { session } from '../session.js';
import { askedQuestion } from '../share/question.js';
import { presentVerdict, runStory, ways } from '../shown-run.js';
import { slidesOf } from './slides.js';
import StoryFrame from './story-frame.vue';

/** Of a long way to the next slide, only the end is played, µs. It has room for a whole election timeout of etcd. */
const MAX_LEAD_US = 2_000_000;

const run = computed(() => session.run.value!);
const ending = computed(() => {
  const found = openedCounterexample.value;
  if (found === undefined) return presentVerdict.value!;
  // The first sentence of a violation is the one for everybody.
  const { answer = '', reason = '' } = violationSection(found);
  return { answer, reason: reason.split(/(?<=\.) /)[0] };
});
const slides = computed(() =>
  slidesOf(run.value.recording, runStory.value, { ending: ending.value.answer, travelUs: ways.value!.typicalUs }),
);
/** The story has no place of its own: it is where the player is, so that the reader can also play, or inject a fault. */
const place = computed(() =>
  Math.max(
    0,
    slides.value.findLastIndex(({ atUs }) => atUs <= headingForUs.value),
  ),
);
const isLast = computed(() => place.value === slides.value.length - 1);

function next(): void {
  const following = slides.value[place.value + 1];
  if (following !== undefined) playTo(following.atUs, Math.min(MAX_LEAD_US, following.atUs - headingForUs.value));
}

function back(): void {
  playTo(slides.value[Math.max(0, place.value - 1)]!.atUs, 0);
}
</script>

<template>
  <StoryFrame
    :title="askedQuestion || run.settings.name"
    :text="slides[place]!.text"
    :reached="place + 1"
    :count="slides.length"
    :onward="isLast ? undefined : 'Next'"
    :goes-back="place > 0"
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
