/** What a fault can do to its target member while it lasts, and whether the quorum loses the member meanwhile. */
const EFFECTS = {
  /** Its process does not run. */
  down: { disablesMember: true },
  /** Its machine is off, so not even its connections are closed. */
  'powered-off': { disablesMember: true },
  /** Its process exists, but does nothing. */
  frozen: { disablesMember: true },
  /** It is cut off from its peers, but clients still reach it. */
  'no-peers': { disablesMember: true },
  /** The member is unreachable. */
  'no-network': { disablesMember: true },
  /** It is cut off from the clients, but still reaches its peers. */
  'no-clients': { disablesMember: false },
  /** It has no contact with one peer. */
  'no-link': { disablesMember: false },
  /** All that it sends arrives later. */
  delayed: { disablesMember: false },
  /** It takes part, but slowly or unreliably. */
  degraded: { disablesMember: false },
  /** It serves no requests for a part of the time. */
  interrupted: { disablesMember: false },
  /** It is asked to become the leader. */
  'leader-transfer': { disablesMember: false },
  /** The fault holds up no request by itself, although its consequences may. */
  indirect: { disablesMember: false },
  /** The fault declares no effect. */
  unknown: { disablesMember: false },
} as const;

export type FaultEffect = keyof typeof EFFECTS;

export function isFaultEffect(value: unknown): value is FaultEffect {
  return typeof value === 'string' && Object.hasOwn(EFFECTS, value);
}

/** Whether the member is lost for the quorum while the fault lasts. */
export function disablesMember(effect: FaultEffect): boolean {
  return EFFECTS[effect].disablesMember;
}

/** Whether the fault itself slows the requests that pass through the member, for as long as it lasts. */
export function isSlowing(effect: FaultEffect): boolean {
  return effect === 'delayed' || effect === 'degraded';
}
