/*
 * Compares the simulation with trials under packet loss, recorded by `etcdsim verify`.
 * `verifiedRows` turns each recorded metric into one comparison.
 */

import type { Suite } from '../suite.ts';
import { verifiedRows } from './verify.ts';

/** Names of trials: `loss-2-at-20` has 2 % loss at 20 requests per second. */
const LOSS_TRIALS = [2, 10].flatMap((percent) => [20, 80, 200].map((perSec) => `loss-${percent}-at-${perSec}`));

/**
 * The trials named here count as calibration, not as held-out validation, since earlier trials of the same scenarios shaped the
 * model. Source: measurements/verify/loss.json.
 */
export const packetLoss: Suite = {
  name: 'packet-loss',
  summary: '2 and 10 % of packet loss at three request rates, reordering, and short pauses of the leader',
  ...verifiedRows('verify/loss.json', [...LOSS_TRIALS, 'reordering-25', 'short-pauses']),
  notes: [
    'Each measured value is one trial on etcd 3.6.14 under TCP Reno, judged as etcdsim verify does: against 40 runs.',
  ],
};
