/*
 * Records when the load of a run is steady, so that trends such as database growth are only extrapolated from those times. A
 * *transient* is a period that is not steady, such as a temporary fault. An event that only separates two steady parts is
 * recorded as a transient of length 0.
 */

import type { CompactionSchedule } from '../../model/etcd/auto-compaction.ts';
import type { Observations } from '../../model/observations.ts';
import { builtInFault, builtInWorkload } from '../../scenario/built-ins.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';

export interface Period {
  readonly fromUs: number;
  readonly toUs: number;
}

/** Whether the workload would go on like this if the run did not end. False for a plug-in's workload. */
export function isOpenEnded({ workload: config }: ResolvedScenario): boolean {
  const workload = builtInWorkload(config);
  return workload?.isEndless?.(workload.values) ?? false;
}

/** Finds the steady parts of a run: those without a temporary fault, maintenance or a burst of the workload. */
export class LoadPattern {
  /** When the API servers compact. Of several compactors, the one that starts first counts, since it wins every round. */
  compactions: CompactionSchedule | undefined = undefined;
  private readonly nowUs: () => number;
  /** Sorted by start. `toUs` is infinite until the transient ends. */
  private readonly transients: { readonly fromUs: number; toUs: number }[] = [];

  constructor(scenario: ResolvedScenario, observations: Observations, nowUs: () => number) {
    this.nowUs = nowUs;
    /** For each of the scenario's faults, the functions that end its ongoing transients, the oldest first. */
    const endings: (() => void)[][] = scenario.faults.map(() => []);
    observations.subscribe('faults', (event) => {
      // A restart or a replacement may also end a permanent fault, which then separates two steady parts once more.
      if (event.kind === 'fault-ended') {
        const endTransient = endings[event.index]!.shift() ?? this.beginTransient();
        endTransient();
      }
      if (event.kind !== 'fault-struck') return;
      const end = this.beginTransient();
      const isMomentary = builtInFault(scenario.faults[event.index]!)?.isMomentary;
      // A fault is temporary if it has a duration, or ends by itself (`isMomentary`). A permanent fault gets a transient of
      // length 0.
      if (isMomentary || scenario.faults[event.index]!.forUs > 0) endings[event.index]!.push(end);
      else end();
    });
  }

  /** Marks the start of a period that is not steady. @returns a function that marks its end */
  beginTransient(): () => void {
    const transient = { fromUs: this.nowUs(), toUs: Number.POSITIVE_INFINITY };
    this.transients.push(transient);
    return () => {
      transient.toUs = this.nowUs();
    };
  }

  /** Registers an API server's compactor, which first compacts after two intervals, and keeps one interval of history. */
  willCompact({ fromUs, intervalUs }: { readonly fromUs: number; readonly intervalUs: number }): void {
    const firstUs = Math.min(fromUs + 2 * intervalUs, this.compactions?.firstUs ?? Number.POSITIVE_INFINITY);
    this.compactions = { firstUs, everyUs: intervalUs, keptUs: intervalUs };
  }

  /** The parts of a period that lie between transients, in order. */
  steadyParts(whole: Period): readonly Period[] {
    const parts: Period[] = [];
    let { fromUs } = whole;
    for (const transient of this.transients) {
      if (transient.fromUs > fromUs) parts.push({ fromUs, toUs: transient.fromUs });
      fromUs = Math.max(fromUs, transient.toUs);
    }
    return fromUs < whole.toUs ? [...parts, { fromUs, toUs: whole.toUs }] : parts;
  }
}
