<!--
  The page of one lesson: the current step's text, quiz and navigation, beside the cluster or the charts. `useWalk` runs
  the lesson's simulation and provides the step's state; `reached` is its number, from 1, and `onward` the link to the
  next step.
-->
<script setup lang="ts">
import { onBeforeUnmount, onMounted, toRef, useTemplateRef, watch } from 'vue';
import ChartsCard from '../charts/charts-card.vue';
import ClusterCard from '../cluster/cluster-card.vue';
import { packShown } from '../navigation/open-place.ts';
import { goTo } from '../navigation/place.ts';
import { beginStory } from '../story/full-screen.ts';
import TimeCard from '../time/time-card.vue';
import GuessLine from './guess-line.vue';
import LessonText from './lesson-text.vue';
import { useWalk } from './walk.ts';

const props = defineProps<{ name: string; step: number }>();

const { lesson, steps, reached, text, guess, solution, shows, look, onward, backHref, hasRun, choose, repeat } =
  useWalk(toRef(() => props));
const next = useTemplateRef('next');

async function openPlayground(): Promise<void> {
  const packed = await packShown();
  if (packed !== undefined) goTo({ kind: 'run', packed });
}

function onDigit({ key, ctrlKey, metaKey, altKey, target }: KeyboardEvent): void {
  if (!(ctrlKey || metaKey || altKey || target instanceof HTMLSelectElement)) choose(Number(key));
}
onMounted(() => addEventListener('keydown', onDigit));
onBeforeUnmount(() => removeEventListener('keydown', onDigit));

// Keep the focus on the "next" link, so that Enter steps through the whole lesson.
watch([next, reached], ([link]) => link?.focus({ preventScroll: true }), { flush: 'post' });
</script>

<template>
  <article class="lesson">
    <section class="told">
      <p class="where">
        <a href="#/lessons">Lessons</a>
        <span>{{ lesson.title }}</span>
      </p>
      <div class="words">
        <h1 aria-live="polite"><LessonText :text="text" /></h1>
        <GuessLine class="guess" :guess="guess" :solution="solution" @choose="choose" />
      </div>
      <nav aria-label="steps of the lesson">
        <a ref="next" class="button main" :href="onward.href">{{ onward.text }}</a>
        <a v-if="reached > 1" class="button quiet" :href="backHref">Back</a>
        <span class="dots" role="img" :aria-label="`step ${reached} of ${steps.length}`">
          <i v-for="i in steps.length" :key="i" :class="{ now: i === reached }"></i>
        </span>
      </nav>
      <p class="more">
        <button v-if="hasRun && reached === steps.length && lesson.attempt.repeats" type="button" class="plain" @click="repeat">Once more</button>
        <button type="button" class="plain" @click="beginStory()">Show in full screen</button>
        <button v-if="hasRun && 'scenario' in lesson" type="button" class="plain" @click="openPlayground">Open in the playground</button>
      </p>
    </section>
    <template v-if="hasRun">
      <ChartsCard v-if="shows === 'charts'" />
      <ClusterCard v-else :look="look" is-told />
      <TimeCard class="time" hides-future />
    </template>
  </article>
</template>

<style scoped>
.lesson {
  display: grid;
  grid-template-columns: minmax(0, 1fr) minmax(0, 1.25fr);
  gap: 0 48px;
  align-items: start;
}
.time {
  grid-column: 1 / -1;
}
.told {
  display: grid;
  gap: 22px;
}
.where {
  display: flex;
  gap: 16px;
  color: var(--soft);
}
.where a {
  color: var(--soft);
}
.where span {
  color: var(--ink);
  font-weight: 600;
}
h1 {
  font-size: 25px;
  font-weight: 400;
  line-height: 1.5;
  letter-spacing: -0.012em;
  text-wrap: pretty;
}
/* As high as the longest text, so that the buttons stay under the pointer. */
.words {
  min-height: 244px;
}
.guess {
  margin-top: 16px;
  font-size: 17px;
}
.more {
  margin-inline: -4px;
  display: flex;
  flex-wrap: wrap;
  gap: 0 16px;
}
nav {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 8px;
}
.button {
  display: inline-flex;
  align-items: center;
  min-height: 40px;
  padding: 0 18px;
  border-radius: 10px;
  background: var(--fill);
  color: var(--ink);
  text-decoration: none;
}
.button.main {
  background: var(--ink);
  color: var(--card);
}
.button.quiet {
  background: none;
  color: var(--soft);
}
.dots {
  display: flex;
  gap: 7px;
  margin-inline-start: auto;
}
.dots i {
  width: 7px;
  height: 7px;
  border-radius: 50%;
  background: var(--line);
}
.dots .now {
  background: var(--ink);
}
/* The stage keeps the width that its large members need. */
@media (max-width: 1200px) {
  .lesson {
    grid-template-columns: minmax(0, 1fr) minmax(0, 1.4fr);
    column-gap: 28px;
  }
  h1 {
    font-size: 22px;
  }
}
@media (max-width: 860px) {
  .lesson {
    grid-template-columns: minmax(0, 1fr);
    gap: 18px;
  }
  /* The picture needs the room. */
  .lesson .time {
    position: static;
  }
  .told {
    gap: 12px;
  }
  h1 {
    font-size: 18px;
  }
  .words {
    min-height: 190px;
  }
  .guess {
    margin-top: 10px;
    font-size: 15px;
  }
}
</style>
