<!--
  The page of one puzzle. The reader sets its *knobs* (controls), and the resulting *choice* is previewed as a cluster.
  "Run it" simulates each of the choice's *cases* (scenarios that must all pass), grades the choice, and plays back the
  first failed case, or else the first case.
-->
<script setup lang="ts">
import { computed, onBeforeUnmount, onMounted, ref, shallowRef, watch } from 'vue';
import { counted } from '../../words/number.ts';
import { onKey } from '../cluster/keys.ts';
import PlayControls from '../cluster/play-controls.vue';
import StagePicture from '../cluster/stage-picture.vue';
import LessonText from '../lessons/lesson-text.vue';
import { player, playTo } from '../player.ts';
import { type PlayedRun, session } from '../session.ts';
import TimeCard from '../time/time-card.vue';
import { PUZZLES } from './index.ts';
import { type Choice, firstChoice, gradeOf, type Knob, type PuzzleCase, type PuzzleOutcome } from './puzzle.ts';
import PuzzleKnob from './puzzle-knob.vue';
import { markSolved } from './solved.ts';

const props = defineProps<{ name: string }>();

const puzzleIndex = computed(() =>
  Math.max(
    0,
    PUZZLES.findIndex(({ name }) => name === props.name),
  ),
);
const puzzle = computed(() => PUZZLES[puzzleIndex.value]!);
const nextPuzzle = computed(() => PUZZLES[puzzleIndex.value + 1]);
const choice = shallowRef<Choice>(firstChoice(puzzle.value));
const cases = computed(() => puzzle.value.cases(choice.value));
/** Undefined until the present choice has been run. */
const results = shallowRef<readonly (PuzzleCase & PuzzleOutcome)[]>();
const isJudging = ref(false);
const grade = computed(() => results.value && gradeOf(puzzle.value, choice.value, results.value));
const headline = computed(() => {
  const { cost } = puzzle.value;
  if (grade.value === 'wasteful')
    return `That works, but it can be done with fewer than ${counted(cost!.of(choice.value), cost!.unit)}.`;
  return grade.value === 'solved' ? 'Solved.' : 'Not yet.';
});
const hasStage = computed(() => session.run.value?.settings.name === puzzle.value.name && cases.value.length > 0);

/** A generation counter, by which superseded attempts detect that they are stale. */
let generation = 0;

/** Simulates a case, unless it is already shown. @returns undefined if something else has been opened meanwhile */
async function open({ scenario }: PuzzleCase, ownGeneration: number): Promise<PlayedRun | undefined> {
  player.isPlaying.value = false;
  if (session.run.value?.text !== scenario || session.text.value !== scenario) await session.open(scenario);
  return ownGeneration === generation && session.run.value?.text === scenario ? session.run.value : undefined;
}

async function preview(): Promise<void> {
  const ownGeneration = ++generation;
  results.value = undefined;
  isJudging.value = false;
  const run = cases.value[0] && (await open(cases.value[0], ownGeneration));
  if (run !== undefined) playTo(run.recording.startUs + puzzle.value.previewUs, 0);
}

async function judge(): Promise<void> {
  const ownGeneration = ++generation;
  isJudging.value = true;
  const found: (PuzzleCase & PuzzleOutcome)[] = [];
  for (const puzzleCase of cases.value) {
    const run = await open(puzzleCase, ownGeneration);
    if (run === undefined) break;
    found.push({ ...puzzleCase, ...puzzle.value.judge(run) });
  }
  if (ownGeneration !== generation) return;
  isJudging.value = false;
  if (found.length < cases.value.length) return;
  results.value = found;
  if (grade.value === 'solved') markSolved(puzzle.value.name);
  await watchCase(found.find(({ isPassed }) => !isPassed) ?? found[0]!);
}

async function watchCase(result: PuzzleCase & PuzzleOutcome): Promise<void> {
  if ((await open(result, ++generation)) !== undefined) playTo(result.toUs, result.toUs - result.fromUs);
}

function pick({ name, options, picksMembers }: Knob, value: string): void {
  const chosen = choice.value[name]!;
  const toggled = Object.keys(options).filter((each) => chosen.includes(each) !== (each === value));
  choice.value = { ...choice.value, [name]: picksMembers ? toggled : [value] };
}

function pickMember(member: number): void {
  const knob = puzzle.value.knobs.find(({ picksMembers }) => picksMembers);
  if (knob !== undefined) pick(knob, session.run.value!.recording.members[member]!);
}

watch(puzzle, (now) => (choice.value = firstChoice(now)), { flush: 'sync' });
watch(choice, preview, { immediate: true });
onMounted(() => addEventListener('keydown', onKey));
onBeforeUnmount(() => {
  generation++;
  removeEventListener('keydown', onKey);
});
</script>

<template>
  <article class="puzzle">
    <section class="task">
      <p class="where">
        <a href="#/lessons">Lessons</a>
        <span>Puzzle {{ puzzleIndex + 1 }} of {{ PUZZLES.length }}: {{ puzzle.title }}</span>
      </p>
      <h1><LessonText :text="puzzle.task" /></h1>
      <form :key="puzzle.name" @submit.prevent="judge">
        <PuzzleKnob v-for="knob in puzzle.knobs" :key="knob.name" :knob="knob" :chosen="choice[knob.name]!" @pick="(value) => pick(knob, value)" />
        <div class="run">
          <button type="submit" class="main" :disabled="cases.length === 0">{{ isJudging ? 'Running …' : 'Run it' }}</button>
          <details>
            <summary>A hint</summary>
            {{ puzzle.hint }}
          </details>
        </div>
      </form>
      <div class="result" role="status">
        <template v-if="results">
          <h2 :class="grade">{{ headline }}</h2>
          <ul>
            <li v-for="result in results" :key="result.name" :class="result.isPassed ? 'passed' : 'failed'">
              <svg viewBox="0 0 12 12" role="img" :aria-label="result.isPassed ? 'passed' : 'failed'">
                <path :d="result.isPassed ? 'M1.5 6.5l3 3 6-7' : 'M2 2l8 8M10 2l-8 8'" />
              </svg>
              <span><b v-if="result.name">{{ result.name }}.</b> {{ result.text }}</span>
              <button type="button" class="plain" :aria-label="`watch: ${result.name || 'the run'}`" @click="watchCase(result)">watch</button>
            </li>
          </ul>
          <template v-if="grade === 'solved'">
            <p>{{ puzzle.moral }}</p>
            <a v-if="nextPuzzle" :href="`#/puzzles/${nextPuzzle.name}`">Next puzzle: {{ nextPuzzle.title }}</a>
            <a v-else href="#/">That was the last one. Now ask your own questions in the playground</a>
          </template>
        </template>
      </div>
    </section>
    <section class="card" aria-label="the cluster of the puzzle">
      <template v-if="hasStage">
        <StagePicture :look="{ isBare: puzzle.isBare, zones: puzzle.zones }" @pick="pickMember" />
        <PlayControls v-if="results" :pointed="undefined" is-fixed />
      </template>
      <p v-else class="empty">{{ cases.length === 0 ? 'A cluster needs at least one member.' : '' }}</p>
    </section>
    <TimeCard v-if="hasStage && results" class="time" />
  </article>
</template>

<style scoped>
.puzzle {
  display: grid;
  grid-template-columns: minmax(0, 1fr) minmax(0, 1.25fr);
  gap: 0 48px;
  align-items: start;
}
.puzzle .time {
  grid-column: 1 / -1;
  position: static;
}
.task,
form,
.result {
  display: grid;
  gap: 12px;
}
.task {
  gap: 20px;
}
/* The labels share one column, so that the rows of buttons begin at the same place. */
form {
  grid-template-columns: auto minmax(0, 1fr);
  column-gap: 14px;
}
.where {
  display: flex;
  gap: 16px;
  font-weight: 600;
}
.where a {
  color: var(--soft);
  font-weight: 400;
}
h1 {
  font-size: 25px;
  font-weight: 400;
  line-height: 1.4;
  letter-spacing: -0.012em;
  text-wrap: pretty;
}
.run {
  grid-column: 1 / -1;
  display: flex;
  gap: 20px;
  align-items: baseline;
  margin-top: 6px;
}
.main {
  flex: none;
  min-width: 112px;
  min-height: 40px;
  border-radius: 10px;
}
.main:disabled {
  opacity: 0.4;
}
summary {
  color: var(--soft);
  cursor: pointer;
}
h2 {
  font-size: 22px;
  font-weight: 650;
  line-height: 1.3;
  letter-spacing: -0.015em;
}
.solved,
.passed svg {
  color: var(--right);
}
.failed svg {
  color: var(--trouble);
}
ul {
  list-style: none;
  padding: 0;
}
li {
  display: flex;
  gap: 8px;
  align-items: baseline;
}
li b {
  font-weight: 600;
}
li svg {
  flex: none;
  width: 12px;
  fill: none;
  stroke: currentColor;
  stroke-width: 2;
  stroke-linecap: round;
}
.result a {
  color: var(--control);
  font-weight: 500;
}
.empty {
  display: grid;
  place-content: center;
  height: 340px;
  color: var(--soft);
}
/* The stage keeps the width that its large members need. */
@media (max-width: 1200px) {
  .puzzle {
    grid-template-columns: minmax(0, 1fr) minmax(0, 1.4fr);
    column-gap: 28px;
  }
  h1 {
    font-size: 22px;
  }
}
@media (max-width: 860px) {
  .puzzle {
    grid-template-columns: minmax(0, 1fr);
    gap: 18px;
  }
  h1 {
    font-size: 18px;
  }
}
</style>
