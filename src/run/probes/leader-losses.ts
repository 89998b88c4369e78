import type { Probe } from './probe.js';

/**
 * In ms, `outage`: for each leader that a fault strikes, the time until there is a new one. It is empty if there was no leader to strike.
 *
 * A new leader that steps down for lack of a quorum has not ended the outage.
 */
export const leaderLosses: Probe = (observations) => {
  const outages: { readonly fromUs: number; toUs: number | undefined }[] = [];
  let successor: string | undefined;
  observations.subscribe('faults', ({ kind, atUs }) => {
    const isOpen = outages.length > 0 && outages.at(-1)!.toUs === undefined;
    if (kind === 'fault-struck' && !isOpen) outages.push({ fromUs: atUs, toUs: undefined });
  });
  observations.subscribe('roles', (event) => {
    const last = outages.at(-1);
    if (last === undefined) return;
    if (event.kind === 'became-leader') {
      last.toUs ??= event.atUs;
      successor = event.member;
    } else if (event.kind === 'stepped-down' && event.cause.kind === 'no-quorum' && event.member === successor) {
      last.toUs = undefined;
    }
  });
  // Where nobody has won yet, it takes at least until the end.
  return ({ endUs }) => ({ outage: outages.map(({ fromUs, toUs = endUs }) => (toUs - fromUs) / 1000) });
};
