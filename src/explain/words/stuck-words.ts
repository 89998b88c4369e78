/* Describes a *stuck client*: a client whose writes did not succeed, although the cluster was able to commit writes. */

import type { FaultEffect } from '../../model/faults/index.ts';
import type { StuckClient, StuckRequest } from '../../run/measuring/stuck-client.ts';
import { durationText } from '../../words/duration.ts';

/** Why a member did not respond, by the effect of its fault. Each text completes "at m1, which ...". */
const STATES: Readonly<Partial<Record<FaultEffect, string>>> = {
  down: 'had gone down',
  'powered-off': 'had lost power without closing the connection',
  frozen: 'was paused',
  'no-peers': 'had been cut off from its peers',
  'no-network': 'had been cut off from the network',
  'no-clients': 'had been cut off from the clients',
  'no-link': 'had lost the link to a peer',
  interrupted: 'was not serving requests',
};

/** Why a client waited although the cluster took writes, as a clause: `a request waited 10 s at m1, which was paused`. */
export function stuckText({ request }: StuckClient): string {
  if (request === undefined) return 'requests failed at once';
  const ending = request.error === undefined ? '' : `, and then failed with "${request.error}"`;
  return `a request waited ${durationText(request.waitedUs)} ${placeText(request)}${ending}`;
}

function placeText({ member, effects, wasForwarded }: StuckRequest): string {
  if (member === undefined) return 'for a connection';
  // Faults such as packet loss only slow a member down, and have no text.
  const effect = effects.findLast((each) => each in STATES);
  const state = effect && STATES[effect];
  // A request may never have reached a member that its client has lost.
  if (effect === 'no-network' || effect === 'no-clients') return `for ${member}, which ${state}`;
  if (state !== undefined) return `at ${member}, which ${state}`;
  return wasForwarded ? `at ${member}, which had forwarded it to the old leader` : `at ${member}`;
}
