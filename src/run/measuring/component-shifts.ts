/*
 * Finds out when Kubernetes had a working controller manager and scheduler. Each of these *components* runs on several machines,
 * but only the process that holds the leader election lease is active. A *shift* is one process's time as the lease holder.
 */

import type { ComponentEvent } from '../../model/workload/events.ts';

/** The events of a run in chronological order, with all `ComponentEvent`s; others do not matter. */
interface RunHistory {
  readonly moments: readonly { readonly kind: string }[];
  readonly startUs: number;
  readonly endUs: number;
}

/** An interval in which one process of a Kubernetes component held its leader election lease. */
export interface Shift {
  /** `controller manager`, `scheduler` */
  readonly component: string;
  /** Number of its machine, from 0. */
  readonly machine: number;
  readonly fromUs: number;
  readonly toUs: number;
  /** Why the shift ended; undefined if it lasted until the end of the run. */
  readonly end: 'lost-lease' | 'stopped' | undefined;
}

/** An interval in which no instance of a component was active. */
export interface Absence extends Pick<Shift, 'component' | 'fromUs' | 'toUs'> {
  /** Why the previous shift ended. */
  readonly cause: 'lost-lease' | 'stopped';
  /** Whether another process took over before the end of the run. */
  readonly isOver: boolean;
}

/** The lease holders of the control plane's components, chronologically, from the start of the run. */
export function shiftsOf({ moments, startUs, endUs }: RunHistory): readonly Shift[] {
  const shifts: Shift[] = [];
  for (const moment of moments as readonly ComponentEvent[]) {
    if (moment.kind === 'component-began') {
      const { component, machine, atUs } = moment;
      shifts.push({ component, machine, fromUs: Math.max(atUs, startUs), toUs: endUs, end: undefined });
    } else if (moment.kind === 'component-lost-lease' || moment.kind === 'component-stopped') {
      const open = shifts.findLastIndex(
        ({ component, machine, end }) =>
          component === moment.component && machine === moment.machine && end === undefined,
      );
      const end = moment.kind === 'component-stopped' ? 'stopped' : 'lost-lease';
      if (open >= 0) shifts[open] = { ...shifts[open]!, toUs: moment.atUs, end };
    }
  }
  return shifts.filter(({ fromUs, toUs }) => toUs > fromUs);
}

/** The intervals in which a component had no active instance. */
export function absencesOf(history: RunHistory): readonly Absence[] {
  const shifts = shiftsOf(history);
  return shifts.flatMap(({ component, toUs, end }, i): readonly Absence[] => {
    if (end === undefined) return [];
    const next = shifts.find((other, index) => index > i && other.component === component);
    // A process that cannot renew its lease may work on until after its successor has begun.
    if (next !== undefined && next.fromUs <= toUs) return [];
    return [{ component, fromUs: toUs, toUs: next?.fromUs ?? history.endUs, cause: end, isOver: next !== undefined }];
  });
}
