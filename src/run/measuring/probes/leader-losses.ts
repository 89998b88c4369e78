import type { Probe } from './probe.ts';

/**
 * Samples `outage`: the time from each fault until a leader is elected, in ms. Every fault is assumed to hit the leader.
 *
 * If the new leader steps down for lack of a quorum, the outage goes on.
 */
export const leaderLosses: Probe = (observations) => {
  const outagesUs: number[] = [];
  let leader: string | undefined;
  /** Undefined while there is no outage. */
  let sinceUs: number | undefined;
  const end = (atUs: number): void => {
    if (sinceUs !== undefined) outagesUs[outagesUs.length - 1]! += atUs - sinceUs;
    sinceUs = undefined;
  };
  observations.subscribe('faults', ({ kind, atUs }) => {
    if (kind !== 'fault-struck' || sinceUs !== undefined) return;
    outagesUs.push(0);
    sinceUs = atUs;
  });
  observations.subscribe('roles', (event) => {
    if (event.kind === 'became-leader') {
      leader = event.member;
      end(event.atUs);
    } else if (event.kind === 'stepped-down' && event.cause.kind === 'no-quorum' && event.member === leader) {
      if (outagesUs.length > 0) sinceUs ??= event.atUs;
    }
  });
  return ({ endUs }) => {
    // An outage that is still going on counts until the end, as a lower bound.
    end(endUs);
    return { outage: outagesUs.map((us) => us / 1000) };
  };
};
