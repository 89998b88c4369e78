/*
 * Steers `etcdsim check` towards rare situations, like a coverage-guided fuzzer.
 *
 * An *encounter* is one event at one member, with that member's state. It consists of several *situations*, such as "MsgVote at
 * a leader that is in a joint configuration", each identified by an event and a numeric code (situations.ts). A table counts
 * the runs that reached each situation, and keeps one *example*: such a run, and the moment at which it got there.
 *
 * A *variation* repeats an example up to that moment, and continues differently. Examples are drawn with the weight 1 / (runs *
 * (1 + variations)^2), so the search prefers rare situations, but moves on from one that leads nowhere.
 *
 * Source: the power schedules of Böhme, Pham and Roychoudhury, "Coverage-based greybox fuzzing as Markov chain", CCS 2016.
 */

import type { Stream } from '../../engine/index.ts';
import { partitionPoint } from '../../engine/partition-point.ts';
import { CODE_COUNT, type Encounter, eventOf, forEachSituation, NO_EVENT, situationText } from './situations.ts';

/** A run, and the moment from which to vary it. */
export interface Example<Run> {
  readonly run: Run;
  readonly moment: Encounter;
}

interface SituationCount<Run> {
  runs: number;
  /** How many variations have started from an encounter that has this situation. */
  variations: number;
  example: Example<Run>;
  isExampleUsed: boolean;
}

/** By event, and then by the situation's code. */
export type SituationTable<Run> = Map<string, Map<number, SituationCount<Run>>>;

/**
 * The situations that the runs of one batch have reached, in the order of their first occurrence. The lists have one element per
 * situation, since flat lists are much cheaper to send to another thread than a `SituationTable`.
 */
export interface BatchSituations<Run> {
  readonly codes: readonly number[];
  /** How many runs have reached each situation. */
  readonly runs: readonly number[];
  /** The example with the earliest moment. Its encounter also has the situation's event. */
  readonly examples: readonly Example<Run>[];
}

/** Counts the situations of the runs of one batch. */
export class SituationCounter<Run> {
  readonly counted = { codes: [] as number[], runs: [] as number[], examples: [] as Example<Run>[] };
  /** By event, and then by code: the situation's index in the lists of `counted` plus 1, so that a new array means "none" throughout. */
  private readonly indexes = new Map<string, Int32Array>();

  /** Counts each situation of a run once. */
  add(run: Run, encounters: readonly Encounter[]): void {
    const { codes, runs, examples } = this.counted;
    const indexesWithoutEvent = this.indexesOf(NO_EVENT);
    // The situations of one encounter are visited in a row, and share these two.
    let example: Example<Run> | undefined;
    let indexesOfEvent = indexesWithoutEvent;

    forEachSituation(encounters, (moment, code) => {
      if (example?.moment !== moment) {
        example = { run, moment };
        indexesOfEvent = this.indexesOf(moment.event);
      }
      const indexes = eventOf(moment, code) === NO_EVENT ? indexesWithoutEvent : indexesOfEvent;
      const index = indexes[code]! - 1;
      if (index === -1) {
        codes.push(code);
        indexes[code] = codes.length;
        runs.push(1);
        examples.push(example);
      } else {
        runs[index]!++;
        if (moment.atMs < examples[index]!.moment.atMs) examples[index] = example;
      }
    });
  }

  private indexesOf(event: string): Int32Array {
    let indexes = this.indexes.get(event);
    if (indexes === undefined) {
      indexes = new Int32Array(CODE_COUNT);
      this.indexes.set(event, indexes);
    }
    return indexes;
  }
}

/** Adds the situations of a batch to the table of the whole search. */
export function addSituations<Run>(table: SituationTable<Run>, { codes, runs, examples }: BatchSituations<Run>): void {
  for (let i = 0; i < codes.length; i++) {
    const code = codes[i]!;
    const example = examples[i]!;
    const count = countOf(table, { event: eventOf(example.moment, code), code }, example);
    count.runs += runs[i]!;
    offerExample(count, example);
  }
}

/**
 * Replaces the situation's example if the new one has an earlier moment, which is cheaper to reach, or if the old one has been
 * varied.
 */
function offerExample<Run>(count: SituationCount<Run>, example: Example<Run>): void {
  if (!count.isExampleUsed && example.moment.atMs >= count.example.moment.atMs) return;
  count.example = example;
  count.isExampleUsed = false;
}

/** Returns the table's entry for a situation, and creates it if there is none. */
function countOf<Run>(
  table: SituationTable<Run>,
  { event, code }: { readonly event: string; readonly code: number },
  example: Example<Run>,
): SituationCount<Run> {
  let counts = table.get(event);
  if (counts === undefined) {
    counts = new Map();
    table.set(event, counts);
  }
  let count = counts.get(code);
  if (count === undefined) {
    count = { runs: 0, variations: 0, example, isExampleUsed: false };
    counts.set(code, count);
  }
  return count;
}

/** Draws examples of rare situations. None if the table is empty. */
export function drawExamples<Run>(table: SituationTable<Run>, wanted: number, draws: Stream): Example<Run>[] {
  if (wanted === 0 || table.size === 0) return [];
  const counts = [...table.values()].flatMap((each) => [...each.values()]);
  let total = 0;
  const weightsUpTo = counts.map(({ runs, variations }) => {
    total += 1 / (runs * (1 + variations) * (1 + variations));
    return total;
  });

  return Array.from({ length: wanted }, () => {
    const point = draws.uniform() * total;
    const count = counts[partitionPoint(weightsUpTo, (weight) => weight < point)]!;
    count.isExampleUsed = true;
    forEachSituation(
      [count.example.moment],
      (moment, code) => table.get(eventOf(moment, code))!.get(code)!.variations++,
    );
    return count.example;
  });
}

/** A situation counts as rare if at most this many runs have reached it. */
export const FEW_RUNS = 2;

export interface SituationSummary {
  /** How many different situations were reached. */
  readonly reached: number;
  /** Those that at most `FEW_RUNS` runs have reached, in words, the rarest first. */
  readonly rare: readonly { readonly situation: string; readonly runs: number }[];
}

export function summaryOfTable(table: SituationTable<unknown>): SituationSummary {
  const all = [...table].flatMap(([event, counts]) => [...counts].map(([code, { runs }]) => ({ event, code, runs })));
  const rare = all
    .filter(({ runs }) => runs <= FEW_RUNS)
    .map(({ event, code, runs }) => ({ situation: situationText(event, code), runs }));
  // The shortest texts are the most general situations.
  rare.sort((a, b) => a.runs - b.runs || a.situation.length - b.situation.length);
  return { reached: all.length, rare };
}
