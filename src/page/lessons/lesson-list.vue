<!-- The searchable index of lessons and puzzles. Each lesson can also be opened as a *story*, a full-screen slide show. -->
<script setup lang="ts">
import { computed, ref } from 'vue';
import { type Place, storyHashOf } from '../navigation/place.ts';
import { PUZZLES } from '../puzzles/index.ts';
import { solved } from '../puzzles/solved.ts';
import { beginStory } from '../story/full-screen.ts';
import { CHAPTERS, LESSONS, matchesSearch } from './index.ts';

defineProps<{ notice?: string | undefined }>();

const search = ref('');
const firstStepOf = (name: string): Place => ({ kind: 'lesson', name, stop: 1 });

const chapters = computed(() =>
  [
    ...CHAPTERS.map(({ title, lessons }) => ({
      title,
      entries: lessons.map((lesson) => ({ ...lesson, number: LESSONS.indexOf(lesson) + 1, kind: 'lessons' })),
    })),
    { title: 'Puzzles', entries: PUZZLES.map((puzzle, i) => ({ ...puzzle, number: i + 1, kind: 'puzzles' })) },
  ]
    .map(({ title, entries }) => ({
      title,
      entries: [...entries].filter((entry) => matchesSearch(search.value, entry)),
    }))
    .filter(({ entries }) => entries.length > 0),
);
</script>

<template>
  <article>
    <p v-if="notice" class="notice" role="alert">{{ notice }}</p>
    <h1>How several computers agree, a minute at a time</h1>
    <p class="lead">
      etcd keeps several copies of its data and must keep them equal, whatever breaks. Its way to do that is called Raft.
      Each lesson lets you guess first, and then runs the real algorithm.
    </p>
    <div class="start">
      <a class="begin" :href="storyHashOf(firstStepOf(LESSONS[0]!.name))" @click.exact.prevent="beginStory(firstStepOf(LESSONS[0]!.name))">
        Begin in full screen
      </a>
      <input v-model="search" type="search" aria-label="Find a lesson" placeholder="Find: partition, quorum, stale read …">
    </div>
    <p role="status">{{ chapters.length === 0 ? `No lesson is about "${search}".` : '' }}</p>
    <section v-for="chapter in chapters" :key="chapter.title">
      <h2>{{ chapter.title }}</h2>
      <ol>
        <li v-for="{ name, title, summary, topics, number, kind } in chapter.entries" :key="name">
          <a class="entry" :href="`#/${kind}/${name}`">
            <span class="number">{{ number }}</span>
            <b>{{ title }}</b>
            <span>{{ summary }}</span>
            <small>{{ topics.join(' · ') }}</small>
          </a>
          <a
            v-if="kind === 'lessons'"
            class="story"
            :href="storyHashOf(firstStepOf(name))"
            :aria-label="`Full screen: ${title}`"
            @click.exact.prevent="beginStory(firstStepOf(name))"
            >Full screen</a
          >
          <span v-else-if="solved.has(name)" class="solved">Solved</span>
        </li>
      </ol>
    </section>
  </article>
</template>

<style scoped>
article {
  max-width: 860px;
  margin: 0 auto;
}
h1 {
  font-size: 34px;
  font-weight: 600;
  letter-spacing: -0.025em;
  line-height: 1.2;
  text-wrap: balance;
  margin: 12px 0 14px;
}
.lead {
  max-width: 660px;
}
.start {
  display: flex;
  flex-wrap: wrap;
  gap: 10px;
  margin: 22px 0 12px;
}
.begin,
input {
  padding: 0 18px;
  border-radius: 10px;
  line-height: 40px;
}
.begin {
  background: var(--ink);
  color: var(--card);
}
input {
  flex: 0 1 340px;
  min-width: 0;
  padding: 0 14px;
  border: 0;
  box-shadow: inset 0 0 0 1px var(--line);
  background: var(--card);
  color: inherit;
  font-family: inherit;
  font-size: inherit;
}
::placeholder {
  color: var(--soft);
}
h2 {
  margin: 32px 0 8px;
  font-size: 20px;
  font-weight: 600;
  letter-spacing: -0.015em;
}
ol {
  list-style: none;
  padding: 0;
}
li {
  display: flex;
  gap: 16px;
  align-items: center;
  border-top: 1px solid var(--line);
}
a {
  text-decoration: none;
}
.entry {
  flex: 1;
  display: grid;
  grid-template-columns: 24px 1fr;
  column-gap: 12px;
  align-items: baseline;
  padding: 12px 0;
  color: var(--ink);
}
.number {
  grid-row: span 3;
  color: var(--soft);
}
.entry:hover b {
  text-decoration: underline;
  text-underline-offset: 3px;
}
b {
  font-weight: 600;
  font-size: 17px;
}
small {
  color: var(--soft);
  font-size: 13px;
}
.story {
  padding: 0 12px;
  border-radius: 8px;
  background: var(--fill);
  color: var(--ink);
  font-size: 14px;
  line-height: 32px;
}
.solved {
  color: var(--right);
  font-weight: 600;
}
@media (max-width: 860px) {
  h1 {
    font-size: 26px;
  }
}
@media (max-width: 560px) {
  .story {
    display: none;
  }
}
</style>
