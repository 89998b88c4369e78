import type { JudgedRun } from '../../explain/verdict/verdict.ts';

/** A task with a few things to choose. Whether a choice solves it is found out by simulating it. */
export interface Puzzle {
  /** Identifies the puzzle in URLs. */
  readonly name: string;
  readonly title: string;
  /** For the list of lessons. */
  readonly summary: string;
  readonly topics: readonly string[];
  readonly task: string;
  readonly hint: string;
  /** The lesson to learn, shown once the puzzle is solved. */
  readonly moral: string;
  readonly knobs: readonly Knob[];
  /** Whether the picture has only the members. */
  readonly isBare?: boolean;
  /** Zones that the picture always has, even without members. */
  readonly zones?: readonly string[];
  /** The moment that is shown while the reader chooses, from the start of the workload. */
  readonly previewUs: number;
  /** The scenarios that a choice must all pass; empty if the choice leaves no members. */
  readonly cases: (choice: Choice) => readonly PuzzleCase[];
  readonly judge: (run: JudgedRun) => PuzzleOutcome;
  /** What has to be as small as possible. No choice passes with less than `min`. */
  readonly cost?: { readonly of: (choice: Choice) => number; readonly min: number; readonly unit: string };
}

/** One control of a puzzle, with which the reader chooses among options. */
export interface Knob {
  readonly name: string;
  readonly label: string;
  /** The label of each value. */
  readonly options: Readonly<Record<string, string>>;
  /** The values that are selected at first. */
  readonly start: readonly string[];
  /** Whether its options are members, of which any number can be chosen, also by a click on the stage. */
  readonly picksMembers?: boolean;
}

/** The chosen values, by knob. */
export type Choice = Readonly<Record<string, readonly string[]>>;

export interface PuzzleCase {
  /** Distinguishes the cases of one choice, such as `Zone a fails`; empty if there is only one case. */
  readonly name: string;
  /** The scenario as YAML. */
  readonly scenario: string;
}

export interface PuzzleOutcome {
  readonly isPassed: boolean;
  readonly text: string;
  /** The part of the run to play back as evidence. */
  readonly fromUs: number;
  readonly toUs: number;
}

/** `wasteful`: all cases pass, but the cost is above the minimum. */
export type Grade = 'failed' | 'wasteful' | 'solved';

export function gradeOf({ cost }: Puzzle, choice: Choice, outcomes: readonly PuzzleOutcome[]): Grade {
  if (outcomes.length === 0 || outcomes.some(({ isPassed }) => !isPassed)) return 'failed';
  return cost !== undefined && cost.of(choice) > cost.min ? 'wasteful' : 'solved';
}

export function firstChoice({ knobs }: Puzzle): Choice {
  return Object.fromEntries(knobs.map(({ name, start }) => [name, start]));
}

/** Options that are shown as they are. */
export function plainOptions(values: readonly string[]): Knob['options'] {
  return Object.fromEntries(values.map((value) => [value, value]));
}
