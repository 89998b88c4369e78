import type { BreakdownPart } from '../../run/recording/breakdown.js';
import type { RunResult } from '../../run/result.js';

export const BREAKDOWN_TITLES: Readonly<Record<`breakdown_${BreakdownPart}`, string>> = {
  breakdown_client: 'Between client and member',
  breakdown_forwarding: 'Forwarding by a follower',
  breakdown_replication: 'Replication or ReadIndex',
  breakdown_disk: "Members' disks",
  breakdown_cpu: "Members' CPU",
  breakdown_waiting: 'Waiting for a leader or a retry',
  breakdown_control_plane: "Control plane's work and timers",
};

export const BREAKDOWN_HEADING = 'Where the start-up time goes';

export interface BreakdownRow {
  readonly title: string;
  readonly seconds: number;
  /** Of the total, 0..1. */
  readonly share: number;
  /** The two with their units. */
  readonly texts: readonly [time: string, share: string];
}

/** The parts of a start-up's critical path; empty if the run has not measured them. */
export function breakdownRows(metrics: RunResult['metrics']): readonly BreakdownRow[] {
  return Object.entries(BREAKDOWN_TITLES).flatMap(([name, title]) => {
    const seconds = metrics[name]?.value;
    if (seconds === undefined) return [];
    const share = seconds / metrics['total']!.value;
    return { title, seconds, share, texts: [`${seconds.toFixed(2)} s`, `${(100 * share).toFixed(0)} %`] };
  });
}
