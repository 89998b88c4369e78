/*
 * Tells each latency how many of its own requests were *lost*: they failed, or stayed unanswered. A lost request is never slow, so
 * judging/lost-work.ts needs this to decide whether a bound on the latency has earned its pass.
 *
 * Example: without a quorum, all puts time out, but serializable reads succeed. `put_latency_p99` then has a `lostShare` of 1, and
 * `sget_latency_p99` one of 0. A run that loses nothing reports neither.
 */

import { sum } from 'd3-array';
import type { RequestKind } from '../../../model/workload/index.ts';
import { builtInWorkload } from '../../../scenario/built-ins.ts';
import { latenciesOf } from '../measurements.ts';
import type { MeasuredRun, Meter } from './meter.ts';

interface Tally {
  readonly kind: RequestKind;
  all: number;
  lost: number;
}

export function lostRequests({ scenario, requests, measurements }: MeasuredRun): Meter {
  /** By the name of the kind. */
  const tallies = new Map<string, Tally>();
  const count = (kind: RequestKind | undefined, isLost: boolean): void => {
    if (kind?.type !== 'etcd-request' && kind?.type !== 'api-call') return;
    let tally = tallies.get(kind.name);
    if (tally === undefined) {
      tally = { kind, all: 0, lost: 0 };
      tallies.set(kind.name, tally);
    }
    tally.all++;
    if (isLost) tally.lost++;
  };
  requests.onEnded.push(({ kind, hasSucceeded }) => count(kind, !hasSucceeded));

  // Nothing says how a plug-in paces its requests, so it does not count as an open loop.
  const workload = builtInWorkload(scenario.workload);
  const isLostInOpenLoop = ({ kind, lost }: Tally): boolean =>
    lost > 0 && workload !== undefined && !workload.isClosedLoop?.(workload.values, kind.stream);

  return {
    start: () => tallies.clear(),
    restart: () => tallies.clear(),
    report({ unanswered }) {
      for (const { kind } of unanswered) count(kind, true);
      const all = [...tallies.values()];
      if (all.every(({ lost }) => lost === 0)) return;
      for (const latency of new Set(all.flatMap(({ kind }) => latenciesOf(kind)))) {
        const own = all.filter(({ kind }) => latenciesOf(kind).includes(latency));
        const lostShare = sum(own, ({ lost }) => lost) / sum(own, (tally) => tally.all);
        measurements.reportLoss(latency, {
          lostShare,
          ...(own.some(isLostInOpenLoop) && { isOpenLoop: true }),
        });
      }
    },
  };
}
