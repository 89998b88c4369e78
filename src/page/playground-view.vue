<!--
  The playground's main view, from top to bottom: the menu of questions, the scenario as an editable sentence, the verdict
  (the run's result in words), and then either a sweep or the time bar, cluster and charts of a single run. HTML reports
  use this view too; `content` is defined only in a report.
-->
<script setup lang="ts">
import { computed, nextTick, onBeforeUnmount, onMounted, useTemplateRef } from 'vue';
import ChartsCard from './charts/charts-card.vue';
import ClusterCard from './cluster/cluster-card.vue';
import { onUndoKey } from './cluster/keys.ts';
import EditorPanel from './editor/editor-panel.vue';
import { QUESTIONS } from './lessons/questions.ts';
import { notice } from './navigation/open-place.ts';
import { panel } from './navigation/panel.ts';
import { place } from './navigation/place.ts';
import QuestionList from './navigation/question-list.vue';
import BackToReport from './report/back-to-report.vue';
import { content } from './report/content.ts';
import MetricsTable from './report/metrics-table.vue';
import { openedCounterexample, openedFailures } from './report/opened.ts';
import RecordedLine from './report/recorded-line.vue';
import ViolationLine from './report/violation-line.vue';
import SentenceLine from './sentence/sentence-line.vue';
import { session } from './session.ts';
import { askedQuestion, isAnswerHidden } from './share/question.ts';
import { isSweeping, sweptText, toggleSweep } from './sweep/shown-sweep.ts';
import SweepCard from './sweep/sweep-card.vue';
import TimeCard from './time/time-card.vue';
import VerdictLine from './verdict/verdict-line.vue';
import LeaderChangeDialog from './why/leader-change-dialog.vue';

const { hasResult, isStale, valid, failure, replication } = session;
/** The question to show as a heading; empty if the menu of questions already highlights it. */
const question = computed(() => {
  const isOnTop = content === undefined && QUESTIONS.some(({ text }) => text === askedQuestion.value);
  return isOnTop ? '' : askedQuestion.value;
});
/** The name of the open built-in scenario if it defines a sweep, since one run may not answer its question. */
const sweepName = computed(() => {
  const now = place.value;
  return now.kind === 'scenario' && /^ {2}axes:/m.test(session.text.value) ? now.name : undefined;
});
/** A sweep takes the place of the single run. */
const showsSweep = computed(() => isSweeping.value && !openedCounterexample.value);
const verdict = useTemplateRef('verdict');

// The cluster's card handles all shortcuts, but a sweep and an exercise do not show that card.
onMounted(() => addEventListener('keydown', onUndoKey));
onBeforeUnmount(() => removeEventListener('keydown', onUndoKey));

async function reveal(): Promise<void> {
  isAnswerHidden.value = false;
  await nextTick();
  verdict.value?.$el.focus();
}
</script>

<template>
  <QuestionList v-if="content === undefined" />
  <BackToReport v-else />
  <p v-if="content?.otherBuild" class="notice">
    This run is simulated by etcdsim {{ content.version }}. It may differ from the report, whose results were simulated by
    etcdsim {{ content.otherBuild }}.
  </p>
  <p v-if="notice" class="notice" role="status">{{ notice }}</p>
  <p v-if="failure" class="failure" role="alert">{{ failure }}</p>
  <template v-if="openedCounterexample">
    <ViolationLine v-if="hasResult" :counterexample="openedCounterexample" />
  </template>
  <div v-else-if="valid" :class="{ beside: panel === 'yaml' }">
    <div>
      <template v-if="!showsSweep">
        <p v-for="line in openedFailures" :key="line" class="question failed-assertion">{{ line }}</p>
        <p v-if="content && !content.isOneRun" class="sweep">
          This is a single run, replication {{ replication }}. A mean in the report may differ from it. Edits keep its random numbers.
        </p>
        <p v-else-if="replication > 0" class="sweep">This is replication {{ replication }}. Edits keep its random numbers.</p>
      </template>
      <p v-if="question" class="question">{{ question }}</p>
      <p v-if="sweepName && !showsSweep" class="sweep">
        This is one run. <button type="button" class="plain" @click="toggleSweep">Vary a number</button>, or compare all of
        its settings with <code>etcdsim sweep {{ sweepName }}</code>.
      </p>
      <SentenceLine />
      <p v-if="sweptText" class="sweep varied">{{ sweptText }}</p>
      <button v-if="isAnswerHidden && !showsSweep" type="button" class="main reveal" @click="reveal">Show the answer</button>
      <VerdictLine v-else-if="hasResult && !showsSweep" ref="verdict" tabindex="-1" />
    </div>
    <EditorPanel />
  </div>
  <SweepCard v-if="valid && showsSweep" />
  <template v-else-if="hasResult">
    <template v-if="!isAnswerHidden">
      <RecordedLine />
      <TimeCard class="whole" />
      <div class="grid" :class="{ stale: isStale }">
        <ClusterCard />
        <ChartsCard />
      </div>
      <MetricsTable v-if="content?.isOneRun && !openedCounterexample" />
    </template>
    <LeaderChangeDialog />
  </template>
</template>

<style scoped>
/* The time bar sticks to the top of the window, above the views that it controls. */
.whole.card {
  top: 6px;
  bottom: auto;
  margin: 0 0 14px;
}
.beside {
  display: grid;
  grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
  gap: 32px;
}
.grid {
  display: grid;
  grid-template-columns: 1.08fr 1fr;
  gap: 20px;
  align-items: start;
}
/* The picture and the charts of an earlier scenario fade, but only after a delay, since most runs finish at once. */
.stale {
  opacity: 0.4;
  transition: opacity 0.2s 0.5s;
}
.question {
  max-width: 1200px;
  margin: 4px 0 2px;
  font-size: 21px;
  font-weight: 600;
  letter-spacing: -0.015em;
  line-height: 1.35;
  overflow-wrap: anywhere;
}
.failed-assertion {
  color: var(--trouble);
}
.sweep {
  margin-bottom: 6px;
  color: var(--soft);
}
.varied {
  margin: 10px 0 0;
}
.sweep .plain {
  min-height: 0;
  padding: 0;
}
.reveal {
  min-height: 44px;
  margin-top: 22px;
  padding: 0 22px;
}
[tabindex="-1"]:focus {
  outline: none;
}
.failure {
  color: var(--trouble);
}
@media (max-width: 860px) {
  .beside,
  .grid {
    grid-template-columns: minmax(0, 1fr);
  }
}
</style>
