import { optionValues } from '../../engine/index.js';
import type { CompactionSchedule } from '../../model/etcd/auto-compaction.js';
import { faults } from '../../model/faults/index.js';
import type { Observations } from '../../model/observations.js';
import { workloads } from '../../model/workload/index.js';
import type { ResolvedScenario } from '../../scenario/config.js';

export interface Period {
  readonly fromUs: number;
  readonly toUs: number;
}

/** Whether the workload would go on like this if the run did not end. Nothing is known of a plug-in's. */
export function isOpenEnded({ workload: { kind, options } }: ResolvedScenario): boolean {
  const workload = workloads.find((each) => each.kind === kind);
  return workload?.isEndless?.(optionValues(workload.options ?? {}, options)) ?? false;
}

/** Finds the steady parts of a run: those without a temporary fault, maintenance or a burst of the workload. */
export class LoadPattern {
  /** The regular compaction by clients; of several, the one that begins first, since it wins every time. */
  compactions: CompactionSchedule | undefined = undefined;
  private readonly nowUs: () => number;
  /** In the order of their beginnings. One that is not over ends at infinity. */
  private readonly transients: { readonly fromUs: number; toUs: number }[] = [];

  constructor(scenario: ResolvedScenario, observations: Observations, nowUs: () => number) {
    this.nowUs = nowUs;
    /** By the index of the fault. */
    const endings: (() => void)[][] = scenario.faults.map(() => []);
    observations.subscribe('faults', (event) => {
      // A restart or a replacement may also end a permanent fault, which then separates two steady parts once more.
      if (event.kind === 'fault-ended') (endings[event.index]!.shift() ?? this.beginTransient())();
      if (event.kind !== 'fault-struck') return;
      const end = this.beginTransient();
      const isMomentary = faults.find(({ name }) => name === event.fault)?.isMomentary;
      // A permanent fault is a transient of no length: it only separates two steady parts.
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

  /** An apiserver compacts for the first time after two intervals, and keeps one interval of history. */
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
