import type { JudgedRun } from '../../explain/verdict/verdict.js';

/** A task with a few things to choose. Whether a choice solves it is found out by simulating it. */
export interface Puzzle {
  /** In links. */
  readonly name: string;
  readonly title: string;
  /** For the list of lessons. */
  readonly summary: string;
  readonly topics: readonly string[];
  readonly task: string;
  readonly hint: string;
  /** What the solution shows. */
  readonly moral: string;
  readonly knobs: readonly Knob[];
  /** Whether the picture has only the members. */
  readonly isBare?: boolean;
  /** Zones that the picture always has, even without members. */
  readonly zones?: readonly string[];
  /** The moment that is shown while the reader chooses, from the start of the workload. */
  readonly previewUs: number;
  /** The runs that a choice has to pass, all of them. None: the choice makes no cluster. */
  readonly trials: (choice: Choice) => readonly Attempt[];
  readonly judge: (run: JudgedRun) => PuzzleOutcome;
  /** What has to be as small as possible. No choice passes with less than `least`. */
  readonly cost?: { readonly of: (choice: Choice) => number; readonly least: number; readonly unit: string };
}

export interface Knob {
  readonly name: string;
  readonly label: string;
  /** Values, and what the reader sees of them. */
  readonly options: Readonly<Record<string, string>>;
  readonly start: readonly string[];
  /** Whether its options are members, of which any number can be chosen, also by a click on the stage. */
  readonly picksMembers?: boolean;
}

/** The chosen values, by knob. */
export type Choice = Readonly<Record<string, readonly string[]>>;

export interface Attempt {
  /** Distinguishes it from the other candidates of the choice; empty if there are none. */
  readonly name: string;
  /** The scenario as YAML. */
  readonly scenario: string;
}

export interface PuzzleOutcome {
  readonly isPassed: boolean;
  readonly text: string;
  /** The stretch of the run that shows it. */
  readonly fromUs: number;
  readonly toUs: number;
}

/** `wasteful`: it works, but less would do. */
export type Grade = 'failed' | 'wasteful' | 'solved';

export function gradeOf({ cost }: Puzzle, choice: Choice, findings: readonly PuzzleOutcome[]): Grade {
  if (findings.length === 0 || findings.some(({ isPassed }) => !isPassed)) return 'failed';
  return cost !== undefined && cost.of(choice) > cost.least ? 'wasteful' : 'solved';
}

export function firstChoice({ knobs }: Puzzle): Choice {
  return Object.fromEntries(knobs.map(({ name, start }) => [name, start]));
}

/** Options that are shown as they are. */
export function plainOptions(values: readonly string[]): Knob['options'] {
  return Object.fromEntries(values.map((value) => [value, value]));
}
