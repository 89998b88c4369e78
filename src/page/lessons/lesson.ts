/*
 * The types of the interactive Raft lessons. A lesson plays one simulated run, and pauses at *stops* to explain it. A
 * *guess* is a multiple-choice question whose answer is read from the run. Each lesson ends with an *attempt*: the reader
 * guesses the effect of a change, and then sees the changed run.
 */
import type { Edit } from '../../explain/sentence/edit.ts';
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import type { ReplayedSchedule } from '../simulate.ts';
import type { StageLook } from '../stage/layout.ts';

/** A minute or two about one idea: a run, a few moments of it, and something to try. */
export type Lesson = ScenarioLesson | CheckLesson;

interface Narration {
  /** Identifies the lesson in URLs. */
  readonly name: string;
  readonly title: string;
  /** What the reader will know afterwards, for the list of lessons. */
  readonly summary: string;
  /** The technical terms that the lesson explains. The list of lessons shows and searches them. */
  readonly topics: readonly string[];
  /** Whether the picture has only the members, without apiserver and logs. */
  readonly isBare?: boolean;
  readonly stops: readonly Stop[];
}

export interface ScenarioLesson extends Narration {
  /** The scenario as YAML. */
  readonly scenario: string;
  readonly attempt: Attempt & { readonly edits: (run: JudgedRun) => readonly Edit[] };
}

/** A lesson about a run that `check` has found. */
export interface CheckLesson extends Narration {
  readonly schedule: ReplayedSchedule;
  readonly attempt: Attempt & { readonly schedule: ReplayedSchedule };
}

/** A moment that the lesson explains. It is found by what happens there, so that it stays right when the model changes. */
export interface Stop {
  /** What the reader is asked before this is shown. */
  readonly guess?: Guess;
  readonly atUs: (run: JudgedRun) => number | undefined;
  /** Explains the picture that the reader sees. `*word*` marks a word that is new. */
  readonly text: (run: JudgedRun) => string;
  /** How long before the moment the picture begins to move, µs; default 0.3 s. It never goes back behind the last stop. */
  readonly leadUs?: number;
  /** What stands beside the text; default the cluster. */
  readonly shows?: 'cluster' | 'charts';
  readonly pointsAt?: StageLook['pointsAt'];
  readonly hides?: StageLook['hides'];
}

/** A question that the run answers. */
export interface Guess {
  readonly question: string;
  readonly options: readonly string[];
  /** The digit key of the first option; default 1. Options that are members have their members' numbers. */
  readonly firstKey?: number;
  /** What would give the answer away in the picture. */
  readonly hides?: StageLook['hides'];
  /** The index of the correct option. */
  readonly answer: (run: JudgedRun) => number;
}

/** A change of the run, with which the lesson ends. */
export interface Attempt {
  /** Its answer comes from the changed run. */
  readonly guess: Guess;
  /** Says what the button does. In a scenario, the reader may also do it by hand. */
  readonly button: string;
  /** Whether the attempt can be repeated for a different run, as with a new seed. */
  readonly repeats?: boolean;
  /** Whether a run includes the change. */
  readonly isDone: (run: JudgedRun) => boolean;
  /** Describes the result of the change. */
  readonly outcome: (run: JudgedRun) => string;
  /** The moment of the changed run that shows the result. */
  readonly atUs: (run: JudgedRun) => number | undefined;
  /** How long before that moment the picture begins to move, µs; default 1 s. */
  readonly leadUs?: number;
}

/** One screen of a lesson. During a question or the outcome, `stop` is the preceding stop, whose display options stay. */
export type LessonStep =
  | { readonly kind: 'stop'; readonly stop: Stop }
  | { readonly kind: 'question'; readonly stop: Stop; readonly guess: Guess }
  | { readonly kind: 'outcome'; readonly stop: Stop };

export function stepsOf({ stops, attempt }: Lesson): readonly LessonStep[] {
  const steps = stops.flatMap((stop, i): readonly LessonStep[] => [
    ...(stop.guess === undefined ? [] : [{ kind: 'question', stop: stops[i - 1]!, guess: stop.guess } as const]),
    { kind: 'stop', stop },
  ]);
  const stop = stops.at(-1)!;
  return [...steps, { kind: 'question', stop, guess: attempt.guess }, { kind: 'outcome', stop }];
}

/** The digit keys that choose the options, in their order. */
export function keysOf({ options, firstKey = 1 }: Guess): readonly number[] {
  return options.map((_, i) => firstKey + i);
}

/** A question whose options are "Yes" and "No". */
export function yesOrNo(question: string, isYes: (run: JudgedRun) => boolean): Guess {
  return { question, options: ['Yes', 'No'], answer: (run) => (isYes(run) ? 0 : 1) };
}

/** A question for a number. The option that comes closest is right. */
export function estimate(
  question: string,
  options: Readonly<Record<string, number>>,
  measure: (run: JudgedRun) => number,
): Guess {
  const answer = (run: JudgedRun): number => {
    const distances = Object.values(options).map((value) => Math.abs(value - measure(run)));
    return distances.indexOf(Math.min(...distances));
  };
  return { question, options: Object.keys(options), answer };
}
