/*
 * Finds the faults that a verdict names. A fault is first named with its time, as in `m1's crash (5 to 10 s)`, and later without it.
 * The auditor recognises it by that time, so the drawn scenarios never have two faults at once.
 */

import type { Runs } from './build.ts';
import { type Evidence, eventsOf, ROUNDING, type Span } from './evidence.ts';

/** When a fault acted in a run. It lasts to the end of the run if no event ends it. */
export function actingSpanOf(run: Evidence, fault: number): Span | undefined {
  const [struck, ended] = ['fault-struck', 'fault-ended'].map((kind) =>
    eventsOf(run, kind).filter(({ index }) => index === fault),
  );
  return struck![0] && [struck![0].at, ended!.at(-1)?.at ?? run.end];
}

export class FaultNames {
  private readonly runs: Runs;
  private readonly known = new Map<string, number>();

  constructor(runs: Runs) {
    this.runs = runs;
  }

  dueTime(fault: number): number {
    return this.runs.settings.faults[fault]!.atUs / 1e6;
  }

  /** @returns undefined if a name fits no fault, or gives another member or time than the run's events */
  faultsIn(list: string): readonly number[] | undefined {
    const faults: number[] = [];
    let rest = list.toLowerCase();
    while (rest !== '') {
      const bare = [...this.known.keys()].find(
        (noun) => rest === noun || rest.startsWith(`${noun}, `) || rest.startsWith(`${noun} and `),
      );
      const [name, noun, time] = bare === undefined ? (/^(.*?) \((.*?)\)/.exec(rest) ?? []) : [bare];
      if (name === undefined) return undefined;
      const fault = bare === undefined ? this.identify(noun!, time!) : this.known.get(bare);
      if (fault === undefined) return undefined;
      faults.push(fault);
      rest = rest.slice(name.length).replace(/^(?:, | and )/, '');
    }
    return faults;
  }

  private identify(noun: string, time: string): number | undefined {
    const run = this.runs.with(this.runs.allFaults);
    const [from, to] = time.match(/[\d.]+(?! times)/g)!.map(Number) as [number, number?];
    const fault = this.runs.allFaults.find((each) => Math.abs(this.dueTime(each) - from) < ROUNDING);
    if (fault === undefined) return undefined;

    const member = eventsOf(run, 'fault-struck').find(({ index }) => index === fault)?.member;
    if (member !== undefined && /m\d/.test(noun) && !noun.includes(member)) return undefined;
    const ends = run.events.filter(({ index }) => index === fault).map(({ at }) => at);
    if (to !== undefined && !ends.some((at) => Math.abs(at - to) < ROUNDING)) return undefined;
    this.known.set(noun, fault);
    return fault;
  }
}
