/*
 * Drives a lesson (a *walk* through its steps): simulates its run, moves the player, and provides the texts and links to
 * show.
 * A step is a *stop* (a moment of the run with an explanation), a quiz question (`Guess`), or the final outcome. The
 * outcome shows the *attempt*, a second run with one change. The current step is in the URL, so navigation is by links.
 */
import { type ComputedRef, computed, type Ref, shallowRef, watch } from 'vue';
import { asksForStory, hashOf, type Place, storyHashOf } from '../navigation/place.ts';
import { playTo } from '../player.ts';
import { PUZZLES } from '../puzzles/index.ts';
import { type PlayedRun, session } from '../session.ts';
import type { StageLook } from '../stage/layout.ts';
import { LESSONS } from './index.ts';
import { type Guess, keysOf, type Lesson, type LessonStep, stepsOf } from './lesson.ts';

/** How a guess came out. */
export interface Solution {
  readonly answer: string;
  /** Undefined if the reader went on without guessing. */
  readonly guessed: string | undefined;
}

/** The state of a lesson, for its page and for its full-screen slide show (*story*). */
export interface Walk {
  readonly lesson: ComputedRef<Lesson>;
  readonly steps: ComputedRef<readonly LessonStep[]>;
  /** The number of the current step, from 1. */
  readonly reached: ComputedRef<number>;
  /** Whether this lesson has a run to show. */
  readonly hasRun: ComputedRef<boolean>;
  /** The step's text, or the lesson's summary while its run is being simulated. */
  readonly text: ComputedRef<string>;
  /** What the reader is asked now. */
  readonly guess: ComputedRef<Guess | undefined>;
  /** The answer to what the reader was asked just before. */
  readonly solution: ComputedRef<Solution | undefined>;
  readonly shows: ComputedRef<'cluster' | 'charts'>;
  readonly look: ComputedRef<StageLook>;
  /** The label and target of the "next" button. */
  readonly onward: ComputedRef<{ readonly text: string; readonly href: string }>;
  /** Undefined at the beginning of the first lesson. */
  readonly backHref: ComputedRef<string | undefined>;
  /** Chooses the option that has this digit key, if there is one. */
  readonly choose: (key: number) => void;
  /** Runs the attempt again. */
  readonly repeat: () => void;
}

/** What the reader guessed last. It outlives the change between page and story. */
const chosen = shallowRef<{ readonly guess: Guess; readonly option: number }>();
/** The run that each lesson explains. It stays the same whatever the reader tries. */
const original = shallowRef<{ readonly lesson: Lesson; readonly run: PlayedRun }>();

const CHANGED_TEXT =
  "You have changed the run, so this step no longer explains it. Any other step returns to the lesson's run.";

const DEFAULT_LEAD_US = 300_000;
const ATTEMPT_LEAD_US = 1_000_000;

/** Shows the run and the moment of the step that the address names. Call it in a component. */
export function useWalk(address: Readonly<Ref<{ readonly name: string; readonly step: number }>>): Walk {
  const { run } = session;
  const lessonIndex = computed(() =>
    Math.max(
      0,
      LESSONS.findIndex(({ name }) => name === address.value.name),
    ),
  );
  const lesson = computed(() => LESSONS[lessonIndex.value]!);
  const steps = computed(() => stepsOf(lesson.value));
  const reached = computed(() => Math.min(address.value.step, steps.value.length));
  const step = computed(() => steps.value[reached.value - 1]!);
  const originalRun = computed(() => (original.value?.lesson === lesson.value ? original.value.run : undefined));
  /** The current run, if it is the lesson's run with the attempt's change. */
  const attemptRun = computed(() => {
    const isOwn = originalRun.value !== undefined && run.value?.settings.name === originalRun.value.settings.name;
    return isOwn && !isOriginal(lesson.value) && lesson.value.attempt.isDone(run.value!) ? run.value : undefined;
  });
  const stepRun = computed(() => (step.value.kind === 'outcome' ? attemptRun.value : originalRun.value));
  const guess = computed(() => (step.value.kind === 'question' ? step.value.guess : undefined));
  /** Whether the reader has made a change of their own, so that the run is not the one that the step explains. */
  const isRunChanged = computed(() => {
    if (originalRun.value === undefined || session.isRunning.value || isOriginal(lesson.value)) return false;
    return step.value.kind !== 'outcome' || attemptRun.value === undefined;
  });
  const hasBegun = shallowRef(false);
  const hrefOf = (place: Place): string => (asksForStory.value ? storyHashOf(place) : hashOf(place));
  const hrefOfStep = (stop: number, { name } = lesson.value): string => hrefOf({ kind: 'lesson', name, stop });

  /** Loads the run that the current step needs, and plays up to the step's moment. */
  async function show(isBackwards: boolean): Promise<void> {
    const [shownLesson, shownStep] = [lesson.value, step.value];
    const isStepCurrent = (): boolean => step.value === shownStep;
    if (shownStep.kind === 'outcome' && attemptRun.value !== undefined) {
      hasBegun.value = true;
      return playAttempt();
    }
    if (!isOriginal(shownLesson)) {
      await ('schedule' in shownLesson ? session.replay(shownLesson.schedule) : session.open(shownLesson.scenario));
    }
    if (!isStepCurrent() || !isOriginal(shownLesson)) return;
    const shown = run.value!;
    original.value = { lesson: shownLesson, run: shown };
    hasBegun.value = true;
    if (shownStep.kind === 'outcome') return attempt();

    // Play the lead-in, which starts no earlier than the previous stop. Going back or asking a question jumps instead.
    const { stop } = shownStep;
    const atUs = stop.atUs(shown) ?? shown.recording.startUs;
    const previousStopUs =
      shownLesson.stops[shownLesson.stops.indexOf(stop) - 1]?.atUs(shown) ?? shown.recording.startUs;
    const jumps = isBackwards || shownStep.kind === 'question';
    playTo(atUs, jumps ? 0 : Math.min(stop.leadUs ?? DEFAULT_LEAD_US, atUs - previousStopUs));
  }

  function attempt(): void {
    const now = lesson.value;
    void ('schedule' in now ? session.replay(now.attempt.schedule) : session.edit(now.attempt.edits(run.value!)));
  }

  function playAttempt(): void {
    const { atUs, leadUs = ATTEMPT_LEAD_US } = lesson.value.attempt;
    playTo(atUs(attemptRun.value!) ?? attemptRun.value!.recording.endUs, leadUs);
  }

  watch([lesson, reached], ([now, to], [before, from = 0]) => void show(now === before && to < from), {
    immediate: true,
  });
  watch(guess, (asked) => {
    if (asked !== undefined) chosen.value = undefined;
  });
  // Shows the attempt's run when it arrives. `flush: 'post'` lets the player react to the new run first.
  watch(
    attemptRun,
    (done) => {
      if (done === undefined) return;
      if (step.value.kind === 'outcome') playAttempt();
      // The reader has made the change without the button, so go to the outcome.
      else if (guess.value === lesson.value.attempt.guess) location.hash = hrefOfStep(steps.value.length);
    },
    { flush: 'post' },
  );

  return {
    lesson,
    steps,
    reached,
    guess,
    hasRun: computed(() => hasBegun.value && originalRun.value !== undefined),
    text: computed(() => {
      const { kind, stop } = step.value;
      if (guess.value !== undefined) return guess.value.question;
      if (isRunChanged.value) return CHANGED_TEXT;
      if (stepRun.value === undefined) return originalRun.value === undefined ? lesson.value.summary : '…';
      return (kind === 'outcome' ? lesson.value.attempt.outcome : stop.text)(stepRun.value);
    }),
    solution: computed(() => {
      const before = steps.value[reached.value - 2];
      if (before?.kind !== 'question' || stepRun.value === undefined) return undefined;
      const { options, answer } = before.guess;
      const guessed = chosen.value?.guess === before.guess ? options[chosen.value.option] : undefined;
      return { answer: options[answer(stepRun.value)] ?? 'None of these', guessed };
    }),
    shows: computed(() => step.value.stop.shows ?? 'cluster'),
    look: computed(() => ({
      isBare: lesson.value.isBare,
      staysLarge: true,
      pointsAt: step.value.kind === 'stop' ? step.value.stop.pointsAt : undefined,
      hides: [...(step.value.stop.hides ?? []), ...(guess.value?.hides ?? [])],
    })),
    onward: computed(() => {
      const following = LESSONS[lessonIndex.value + 1];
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
      const earlier = LESSONS[lessonIndex.value - 1];
      return earlier && hrefOfStep(stepsOf(earlier).length, earlier);
    }),
    choose(key) {
      if (guess.value === undefined) return;
      const option = keysOf(guess.value).indexOf(key);
      if (option < 0) return;
      chosen.value = { guess: guess.value, option };
      navigateNow(hrefOfStep(reached.value + 1));
    },
    repeat: attempt,
  };
}

/**
 * Navigates synchronously. Browsers fire `hashchange` a little later, and a second key press before then would repeat the
 * step.
 */
export function navigateNow(href: string | undefined): void {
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
