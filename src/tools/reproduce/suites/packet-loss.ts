import type { Suite } from '../suite.js';
import { verifiedRows } from './verify.js';

const LOSS_MAP = [2, 10].flatMap((percent) => [20, 80, 200].map((perSec) => `loss-${percent}-at-${perSec}`));

/** The model was built with earlier trials of the same scenarios in view. Source: measurements/verify/loss.json. */
export const packetLoss: Suite = {
  name: 'packet-loss',
  summary: '2 and 10 % of packet loss at three request rates, reordering, and short pauses of the leader',
  ...verifiedRows('verify/loss.json', [...LOSS_MAP, 'reordering-25', 'short-pauses']),
  notes: [
    'Each measured value is one trial on etcd 3.6.14 under TCP Reno, judged as etcdsim verify does: against 40 runs.',
  ],
};
