import type { ClientStep, FaultStep, Step, Target } from '../../run/schedules/schedule.js';

/** A fault that begins at `atMs` and lasts until everything is healed. */
function fault(atMs: number, action: string, target: Target, options: FaultStep['options'] = {}): FaultStep {
  return { kind: 'fault', atMs, action, target, forMs: 0, options };
}

/** A write and three reads of one key, every 200 ms. */
const TRAFFIC = Array.from(
  { length: 52 },
  (_, i): ClientStep => ({
    kind: 'client',
    atMs: 350 + 50 * i,
    client: i % 3,
    ask: i % 4 === 0 ? 'put' : 'get',
    key: 0,
  }),
);

const LEADER_CUT_OFF = fault(300, 'partition', 'leader');
/** The members on the leader's side of a partition, if it is m1 or m2, and those on the other side. */
const SPLIT = (['m1', 'm2'] as const).flatMap((target) =>
  ['m3', 'm4', 'm5'].map((peer) => fault(300, 'cut-link', target, { direction: 'both', peer })),
);

const FAULTS: readonly (readonly FaultStep[])[] = [
  [LEADER_CUT_OFF],
  [LEADER_CUT_OFF, { ...fault(310, 'pause', 'leader'), forMs: 2000 }],
  [fault(100, 'clock-drift', 'leader', { rate: 0.5 }), LEADER_CUT_OFF],
  SPLIT,
  [
    { ...fault(300, 'partition', 'follower'), forMs: 600 },
    { ...fault(900, 'crash', 'leader'), lasting: true },
  ],
];

/**
 * Situations in which changes to elections, quorums and reads usually fail, and which random schedules rarely reach: a deposed leader
 * that clients still talk to, a cluster in two parts, and the loss of the leader while a follower lags.
 *
 * @param actions the faults that they may contain
 */
export function variantSketches(actions: readonly string[]): readonly (readonly Step[])[] {
  const possible = FAULTS.filter((faults) => faults.every(({ action }) => actions.includes(action)));
  return possible.map((faults) => [...faults, ...TRAFFIC]);
}
