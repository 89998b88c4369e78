import type { ComponentEvent } from '../../model/workload/events.js';
import { type Observer, type SimulationTask, simulate } from '../tasks/simulate.js';
import { pooled } from '../tasks/task.js';
import { type Course, courseOf } from './course.js';
import { type Impact, impactOf } from './impact.js';
import { STRIKE_US } from './plan.js';
import { RequestLog } from './request-log.js';
import { type Usual, usualOf } from './usual.js';

/** One replication of one run, with or without a failure. */
export interface DrillTask extends SimulationTask {
  /** Left out: nothing fails, and the run says what is usual. */
  readonly failure?: {
    readonly name: string;
    /** What is usual in the same replication. */
    readonly usual: Usual;
    readonly goneApiservers: readonly string[];
  };
}

export type DrillAnswer =
  | { readonly replication: number; readonly usual: Usual }
  | ({ readonly replication: number; readonly drill: string } & Seen);

export interface Seen {
  readonly impact: Impact;
  readonly course: Course;
}

/** Runs one replication of one failure. */
export default pooled<DrillTask, DrillAnswer>(
  (task, pulse) => simulate(task, { about: ['drill', task.failure], observe: seenByUsers(task) }, pulse),
  ({ failure, replication }) => `${failure?.name ?? 'the run without a failure'}, replication ${replication}`,
);

function seenByUsers({ failure, replication }: DrillTask): Observer<DrillAnswer> {
  return (observations, { cluster }) => {
    const log = new RequestLog(observations, failure?.goneApiservers ?? []);
    const electedUs: number[] = [];
    observations.subscribe('roles', ({ kind, atUs }) => {
      if (kind === 'became-leader') electedUs.push(atUs);
    });
    const components: ComponentEvent[] = [];
    observations.subscribe('workload', (event) => {
      if ('component' in event) components.push(event);
    });
    return ({ startUs, endUs, result }) => {
      const requests = log.requests(endUs).filter(({ sentUs }) => sentUs >= startUs);
      if (failure === undefined) {
        const databaseBytes = result.metrics[`database_${cluster.leader}`]?.value;
        return { replication, usual: { ...usualOf(requests), databaseBytes } };
      }
      const times = { strikeUs: startUs + STRIKE_US, endUs };
      return {
        replication,
        drill: failure.name,
        impact: impactOf({ requests, electedUs, components, ...times }, failure.usual),
        course: courseOf(requests, times, failure.usual),
      };
    };
  };
}
