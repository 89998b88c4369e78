<!--
  The heading of a counterexample that `etcdsim check` found: the violated property, and the steps that lead to the
  violation. It moves the player to the time of the violation.
-->
<script setup lang="ts">
import { computed, watch } from 'vue';
import { violationSection } from '../../explain/report/violation-section.ts';
import { stepTexts } from '../../explain/words/step-text.ts';
import { type Counterexample, describeCluster } from '../../search/counterexample.ts';
import { player } from '../player.ts';
import { session } from '../session.ts';

const { counterexample } = defineProps<{ counterexample: Counterexample }>();
const steps = computed(() => stepTexts(counterexample));
const section = computed(() => violationSection(counterexample));

function seekViolation(): void {
  player.seek(counterexample.violation.atUs);
}
watch(session.run, seekViolation, { immediate: true, flush: 'post' });
</script>

<template>
  <section class="violation">
    <h1>{{ section.question.join('') }}</h1>
    <p class="answer">
      <strong>{{ section.answer }}</strong> <span>{{ section.reason }}</span>
    </p>
    <ul v-if="section.evidence?.length" class="evidence">
      <li v-for="(line, i) in section.evidence" :key="i">{{ line }}</li>
    </ul>
    <p><small>{{ describeCluster(counterexample.schedule) }}</small></p>
    <button class="plain" type="button" @click="seekViolation">Show the violation</button>
    <details>
      <summary>The steps that lead there</summary>
      <ol>
        <li v-for="({ when, what }, i) in steps" :key="i"><small>{{ when }}</small> {{ what }}</li>
      </ol>
    </details>
    <details v-if="counterexample.keyEvents?.length" open>
      <summary>Key events</summary>
      <ul>
        <li v-for="(event, i) in counterexample.keyEvents" :key="i">{{ event }}</li>
      </ul>
    </details>
  </section>
</template>

<style scoped>
.violation {
  margin-bottom: 20px;
}
button {
  padding: 0;
}
summary {
  color: var(--soft);
  cursor: pointer;
}
details ul {
  columns: 24em;
}
ol,
details ul {
  list-style: none;
  padding: 8px 0 0;
}
small {
  color: var(--soft);
  font-size: inherit;
  margin-inline-end: 8px;
}
</style>
