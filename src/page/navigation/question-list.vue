<!-- The menu above the playground: a few example questions, and a "More" drop-down with those of all built-in scenarios. -->
<script setup lang="ts">
import { onBeforeUnmount, onMounted, useTemplateRef, watch } from 'vue';
import { unbroken } from '../../words/number.ts';
import { QUESTIONS } from '../lessons/questions.ts';
import { askedQuestion } from '../share/question.ts';
import { MENU } from './menu.ts';
import { place } from './place.ts';

const more = useTemplateRef<HTMLDetailsElement>('more');

function close(): void {
  if (more.value) more.value.open = false;
}

function closeAndRefocus(): void {
  close();
  more.value?.querySelector('summary')?.focus();
}

function onFocusOut(event: FocusEvent): void {
  if (event.relatedTarget !== null && !more.value?.contains(event.relatedTarget as Node)) close();
}

function closeIfOutside({ target }: PointerEvent): void {
  if (!more.value?.contains(target as Node)) close();
}

watch(place, close);
onMounted(() => addEventListener('pointerdown', closeIfOutside));
onBeforeUnmount(() => removeEventListener('pointerdown', closeIfOutside));
</script>

<template>
  <nav class="questions screen-only" aria-label="questions">
    <div class="top">
      <a
        v-for="{ name, text } in QUESTIONS"
        :key="name"
        :href="`#/ask/${name}`"
        :aria-current="text === askedQuestion ? 'true' : undefined"
        >{{ text }}</a
      >
    </div>
    <details ref="more" @focusout="onFocusOut" @keydown.esc="closeAndRefocus">
      <summary>More<span class="first"> questions</span></summary>
      <div class="card">
        <div class="topics">
          <!-- On a phone, the example questions move into the drop-down. -->
          <ul class="first">
            <li v-for="{ name, text } in QUESTIONS" :key="name">
              <a :href="`#/ask/${name}`">{{ text }}</a>
            </li>
          </ul>
          <div v-for="({ heading, entries }, i) in MENU" :key="heading" class="topic">
            <p :id="`topic-${i}`">{{ heading }}</p>
            <ul :aria-labelledby="`topic-${i}`">
              <li v-for="{ name, question: text } in entries" :key="name">
                <a :href="`#/ask/${name}`" :aria-current="text === askedQuestion ? 'true' : undefined">{{ unbroken(text) }}</a>
              </li>
            </ul>
          </div>
        </div>
      </div>
    </details>
  </nav>
</template>

<style scoped>
.questions {
  position: relative;
  display: flex;
  gap: 24px;
  margin: -14px 0 6px;
}
/* Only the questions wrap, so that "More" never has a line to itself. */
.top {
  display: flex;
  flex-wrap: wrap;
  gap: 2px 24px;
}
details {
  flex: none;
}
a,
summary {
  color: var(--soft);
  text-decoration: none;
  line-height: 32px;
}
summary {
  cursor: pointer;
  list-style: none;
}
summary::-webkit-details-marker {
  display: none;
}
a:hover,
summary:hover,
[open] summary {
  color: var(--ink);
}
a[aria-current] {
  color: var(--ink);
  font-weight: 600;
}
.card {
  position: absolute;
  inset: 100% 0 auto;
  z-index: 10;
  max-height: calc(100vh - 130px);
  overflow-y: auto;
  padding: 10px 24px;
}
.topics {
  columns: 3 340px;
  column-gap: 36px;
}
.topic {
  break-inside: avoid;
  padding: 8px 0;
}
p {
  font-size: 13px;
  font-weight: 600;
}
ul {
  list-style: none;
  padding: 0;
}
li a {
  display: block;
  font-size: 14px;
  line-height: 1.35;
  padding: 5px 0;
  text-wrap: pretty;
}
@media (min-width: 861px) {
  .first {
    display: none;
  }
}
@media (max-width: 860px) {
  .questions {
    gap: 0 18px;
    margin-top: 0;
  }
  /* One question and the way to the others: the rest of the screen is for the answer. */
  .top:not(:has([aria-current])),
  .top > a:not([aria-current]),
  .top:has([aria-current]) ~ details summary span {
    display: none;
  }
}
</style>
