<!--
  An *embed*: a compact view of one run for an iframe in another site. It has the scenario as a sentence, in which at most
  one number can be dragged, the result, and either a chart or the animated cluster.
  Example of `address`: `requests/leader-dies?drag=distance` shows the chart `requests` for the question `leader-dies`.
-->
<script setup lang="ts">
import { computed, onBeforeUnmount, ref, watchEffect } from 'vue';
import { sentenceOf } from '../../explain/sentence/sentence.ts';
import { eitherOf } from '../../words/list.ts';
import { unbroken } from '../../words/number.ts';
import { charts } from '../charts/charts.ts';
import { notice, packShown, placeOfSource } from '../navigation/open-place.ts';
import { hashOf } from '../navigation/place.ts';
import SentenceLine from '../sentence/sentence-line.vue';
import { session } from '../session.ts';
import { askedQuestion, isAnswerHidden } from '../share/question.ts';
import { currentVerdict } from '../shown-run.ts';
import { currentAnswer, useMoreRuns } from '../verdict/more-runs.ts';
import MoreRunsOffer from '../verdict/more-runs-offer.vue';
import { CLUSTER, parseEmbed } from './embed.ts';
import EmbedChart from './embed-chart.vue';
import EmbedCluster from './embed-cluster.vue';

const props = defineProps<{ address: string }>();

const { run, hasResult, failure, valid } = session;
const embed = computed(() => parseEmbed(props.address));
const chart = computed(() => charts.find(({ name }) => name === embed.value.shows));

/** The error message for an invalid address. */
const problem = computed((): string | undefined => {
  const { shows, source } = embed.value;
  if (shows !== CLUSTER && chart.value === undefined) {
    return `An embed cannot show "${shows}". It can show ${eitherOf([CLUSTER, ...charts.map(({ name }) => name)])}.`;
  }
  if (placeOfSource(source) === undefined) return `No question or scenario is called "${source}".`;
  return run.value === undefined ? notice.value || failure.value : undefined;
});

const dragProblem = computed((): string | undefined => {
  const { drag } = embed.value;
  if (drag === undefined || valid.value === undefined) return undefined;
  const numbers = sentenceOf(valid.value.settings, valid.value).flatMap((part) =>
    typeof part !== 'string' && part.input.kind === 'number' ? part.id : [],
  );
  return numbers.includes(drag) ? undefined : `There is no number "${drag}" to drag, only ${eitherOf(numbers)}.`;
});

// An embed runs replications only to test a difference for significance.
useMoreRuns({ isForDifferences: true });

const { dataset } = document.documentElement;
watchEffect(() => {
  if (embed.value.theme === undefined) delete dataset['theme'];
  else dataset['theme'] = embed.value.theme;
});
onBeforeUnmount(() => delete dataset['theme']);

/** The link that opens this run in the full playground, with the reader's changes. */
const playgroundHref = ref('#/');
async function updatePlaygroundHref(): Promise<void> {
  const packed = await packShown();
  if (packed !== undefined) playgroundHref.value = hashOf({ kind: 'run', packed });
}
watchEffect(() => {
  if (run.value !== undefined) queueMicrotask(updatePlaygroundHref);
});
</script>

<template>
  <article class="embed" :data-ready="problem || run ? '' : undefined">
    <h1 v-if="problem" class="problem">{{ problem }}</h1>
    <template v-else-if="valid">
      <p v-if="askedQuestion" class="question">{{ askedQuestion }}</p>
      <SentenceLine :only="embed.drag ?? ''" />
      <p v-if="failure || dragProblem" class="problem" role="alert">{{ failure ?? dragProblem }}</p>
      <button v-if="isAnswerHidden" type="button" class="main reveal" @click="isAnswerHidden = false">Show the answer</button>
      <template v-else-if="hasResult">
        <p class="answer">
          <strong aria-live="polite">{{ currentAnswer.answer }}</strong>
          <span v-if="currentVerdict?.isDifference">{{ unbroken(currentAnswer.range) }} <MoreRunsOffer /></span>
          <span v-else-if="chart">{{ unbroken(currentVerdict?.reason ?? '') }}</span>
        </p>
        <EmbedChart v-if="chart" :chart="chart" />
        <EmbedCluster v-else />
      </template>
    </template>
    <footer>
      <span>{{ valid && embed.drag && !dragProblem ? 'Drag the blue number.' : '' }}</span>
      <button type="button" class="licences" popovertarget="licences">Licences</button>
      <a :href="playgroundHref" target="_blank" rel="noopener" @focus="updatePlaygroundHref" @pointerenter="updatePlaygroundHref">Open in etcdsim</a>
    </footer>
  </article>
</template>

<style scoped>
/* It fills its frame, and everything in it grows with the frame, from a phone to a slide. */
.embed {
  position: fixed;
  inset: 0 0 var(--notice-height);
  display: flex;
  flex-direction: column;
  gap: 0.35em;
  padding: 1em 1.25em 0.6em;
  overflow: hidden auto;
  background: var(--card);
  border: 1px solid var(--line);
  font-size: clamp(14px, min(1.9vw, 2.9vh), 30px);
}
.question {
  font-weight: 600;
  overflow-wrap: anywhere;
}
.embed :deep(h1) {
  max-width: none;
  font-size: 1em;
  font-weight: 400;
  line-height: 1.55;
  letter-spacing: 0;
}
.answer {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 0 1em;
  color: var(--soft);
}
.answer > span {
  flex: 1 1 18em;
  font-size: 0.88em;
  line-height: 1.35;
}
strong {
  color: var(--ink);
  font-size: 1.6em;
  font-weight: 600;
  letter-spacing: -0.02em;
  line-height: 1.3;
}
.reveal {
  margin: auto;
}
.problem {
  color: var(--trouble);
  overflow-wrap: anywhere;
}
footer {
  display: flex;
  gap: 0 1.2em;
  margin-top: auto;
  font-size: 0.85em;
  line-height: 24px;
  color: var(--soft);
}
footer span {
  flex: 1;
}
a {
  color: var(--control);
}
</style>
