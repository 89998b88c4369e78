import { type ComputedRef, computed, type Ref, shallowRef, watch } from 'vue';
import { asksForStory, hashOf, type Place, storyHashOf } from '../navigation/place.js';
import { playTo } from '../player.js';
import { PUZZLES } from '../puzzles/index.js';
import { type PlayedRun, session } from '../session.js';
import type { StageLook } from '../stage/layout.js';
import { LESSONS } from './index.js';
import { type Guess, keysOf, type Lesson, type LessonStep, stepsOf } from './lesson.js';

/** How a guess came out. */
export interface Solution {
  readonly answer: string;
  /** Undefined if the reader went on without guessing. */
  readonly guessed: string | undefined;
}

/** The way through a lesson. Its page and its story in full screen show the same steps. */
export interface Walk {
  readonly lesson: ComputedRef<Lesson>;
  readonly steps: ComputedRef<readonly LessonStep[]>;
  /** From 1. */
  readonly reached: ComputedRef<number>;
  /** Whether there is a run to show. Just after a change of the lesson, it is still that of the last one. */
  readonly hasRun: ComputedRef<boolean>;
  /** While the lesson's run is simulated, this is the lesson's summary. */
  readonly text: ComputedRef<string>;
  /** What the reader is asked now. */
  readonly guess: ComputedRef<Guess | undefined>;
  /** The answer to what the reader was asked just before. */
  readonly solution: ComputedRef<Solution | undefined>;
  readonly shows: ComputedRef<'cluster' | 'charts'>;
  readonly look: ComputedRef<StageLook>;
  readonly onward: ComputedRef<{ readonly text: string; readonly href: string }>;
  /** Undefined at the beginning of the first lesson. */
  readonly backHref: ComputedRef<string | undefined>;
  /** Chooses the option that has this digit key, if there is one. */
  readonly choose: (key: number) => void;
  /** Does what the lesson ends with once more. */
  readonly repeat: () => void;
}

/** What the reader guessed last. It outlives the change between page and story. */
const chosen = shallowRef<{ readonly guess: Guess; readonly option: number }>();
/** The run that each lesson explains. It stays the same whatever the reader tries. */
const original = shallowRef<{ readonly lesson: Lesson; readonly run: PlayedRun }>();

const DEFAULT_LEAD_US = 300_000;
const ATTEMPT_LEAD_US = 1_000_000;

/** Shows the run and the moment of the step that the address names. Call it in a component. */
export function useWalk(address: Readonly<Ref<{ readonly name: string; readonly step: number }>>): Walk {
  const { run } = session;
  const number = computed(() =>
    Math.max(
      0,
      LESSONS.findIndex(({ name }) => name === address.value.name),
    ),
  );
  const lesson = computed(() => LESSONS[number.value]!);
  const steps = computed(() => stepsOf(lesson.value));
  const reached = computed(() => Math.min(address.value.step, steps.value.length));
  const step = computed(() => steps.value[reached.value - 1]!);
  const told = computed(() => (original.value?.lesson === lesson.value ? original.value.run : undefined));
  /** The reader's own run, once it shows the attempt. */
  const tried = computed(() => {
    const isOwn = told.value !== undefined && run.value?.settings.name === told.value.settings.name;
    return isOwn && !isOriginal(lesson.value) && lesson.value.attempt.isDone(run.value!) ? run.value : undefined;
  });
  const subject = computed(() => (step.value.kind === 'outcome' ? tried.value : told.value));
  const guess = computed(() => (step.value.kind === 'question' ? step.value.guess : undefined));
  const hasBegun = shallowRef(false);
  const hrefOf = (place: Place): string => (asksForStory.value ? storyHashOf(place) : hashOf(place));
  const hrefOfStep = (stop: number, { name } = lesson.value): string => hrefOf({ kind: 'lesson', name, stop });

  async function show(isBackwards: boolean): Promise<void> {
    const [shownLesson, shownStep] = [lesson.value, step.value];
    const isStill = (): boolean => step.value === shownStep;
    if (shownStep.kind === 'outcome' && tried.value !== undefined) {
      hasBegun.value = true;
      return playAttempt();
    }
    if (!isOriginal(shownLesson)) {
      await ('schedule' in shownLesson ? session.replay(shownLesson.schedule) : session.open(shownLesson.scenario));
    }
    if (!isStill() || !isOriginal(shownLesson)) return;
    const shown = run.value!;
    original.value = { lesson: shownLesson, run: shown };
    hasBegun.value = true;
    if (shownStep.kind === 'outcome') return attempt();
    const { stop } = shownStep;
    const atUs = stop.atUs(shown) ?? shown.recording.startUs;
    const lastUs = shownLesson.stops[shownLesson.stops.indexOf(stop) - 1]?.atUs(shown) ?? shown.recording.startUs;
    const stands = isBackwards || shownStep.kind === 'question';
    playTo(atUs, stands ? 0 : Math.min(stop.leadUs ?? DEFAULT_LEAD_US, atUs - lastUs));
  }

  function attempt(): void {
    const now = lesson.value;
    void ('schedule' in now ? session.replay(now.attempt.schedule) : session.edit(now.attempt.edits(run.value!)));
  }

  function playAttempt(): void {
    const { atUs, leadUs = ATTEMPT_LEAD_US } = lesson.value.attempt;
    playTo(atUs(tried.value!) ?? tried.value!.recording.endUs, leadUs);
  }

  watch([lesson, reached], ([now, to], [before, from = 0]) => void show(now === before && to < from), {
    immediate: true,
  });
  watch(guess, (asked) => {
    if (asked !== undefined) chosen.value = undefined;
  });
  // After the player has followed the new run.
  watch(
    tried,
    (done) => {
      if (done === undefined) return;
      if (step.value.kind === 'outcome') playAttempt();
      // The reader has done it by hand.
      else if (guess.value === lesson.value.attempt.guess) location.hash = hrefOfStep(steps.value.length);
    },
    { flush: 'post' },
  );

  return {
    lesson,
    steps,
    reached,
    guess,
    hasRun: computed(() => hasBegun.value),
    text: computed(() => {
      const { kind, stop } = step.value;
      if (guess.value !== undefined) return guess.value.question;
      if (subject.value === undefined) return told.value === undefined ? lesson.value.summary : '…';
      return (kind === 'outcome' ? lesson.value.attempt.outcome : stop.text)(subject.value);
    }),
    solution: computed(() => {
      const before = steps.value[reached.value - 2];
      if (before?.kind !== 'question' || subject.value === undefined) return undefined;
      const { options, answer } = before.guess;
      const guessed = chosen.value?.guess === before.guess ? options[chosen.value.option] : undefined;
      return { answer: options[answer(subject.value)] ?? 'None of these', guessed };
    }),
    shows: computed(() => step.value.stop.shows ?? 'cluster'),
    look: computed(() => ({
      isBare: lesson.value.isBare,
      staysLarge: true,
      pointsAt: step.value.kind === 'stop' ? step.value.stop.pointsAt : undefined,
      hides: [...(step.value.stop.hides ?? []), ...(guess.value?.hides ?? [])],
    })),
    onward: computed(() => {
      const following = LESSONS[number.value + 1];
      const href = hrefOfStep(reached.value + 1);
      if (guess.value !== undefined)
        return { text: guess.value === lesson.value.attempt.guess ? lesson.value.attempt.button : 'Show me', href };
      if (step.value.kind === 'stop') return { text: 'Next', href };
      if (following === undefined)
        return { text: 'To the puzzles', href: hashOf({ kind: 'puzzle', name: PUZZLES[0]!.name }) };
      return { text: 'Next lesson', href: hrefOfStep(1, following) };
    }),
    backHref: computed(() => {
      if (reached.value > 1) return hrefOfStep(reached.value - 1);
      const earlier = LESSONS[number.value - 1];
      return earlier && hrefOfStep(stepsOf(earlier).length, earlier);
    }),
    choose(key) {
      if (guess.value === undefined) return;
      const option = keysOf(guess.value).indexOf(key);
      if (option < 0) return;
      chosen.value = { guess: guess.value, option };
      goAtOnce(hrefOfStep(reached.value + 1));
    },
    repeat: attempt,
  };
}

/** Browsers announce a new address a little later, and a second press of a key before that would take the same step again. */
export function goAtOnce(href: string | undefined): void {
  if (href === undefined) return;
  location.hash = href;
  dispatchEvent(new HashChangeEvent('hashchange'));
}

/** Whether the run that is shown is the lesson's own, and no other is on its way. */
function isOriginal(lesson: Lesson): boolean {
  const run = session.run.value;
  if ('schedule' in lesson) return run?.schedule === lesson.schedule;
  return run?.text === lesson.scenario && session.text.value === lesson.scenario;
}
