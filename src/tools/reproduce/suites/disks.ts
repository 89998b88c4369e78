/*
 * Compares the simulation with trials of slow and failing disks, recorded as `etcdsim verify` makes them. `verifiedRows`
 * turns each recorded metric into one comparison.
 */

import type { Suite } from '../suite.ts';
import { verifiedRows } from './verify.ts';

/** Each of these trials has led to a correction of the model, so all count as calibration. */
const SYNCS = verifiedRows('disks/syncs.json', 'all');
/** These were drawn, predicted and measured after those corrections. */
const DRAWN = verifiedRows('predictions/disks.json', []);

/** Source: measurements/disks/syncs.json, and `node scripts/random-scenarios.ts --disks`. */
export const disks: Suite = {
  name: 'disks',
  summary: 'slow and failing disks at leaders and followers, also during snapshots, compactions and a new WAL file',
  runs: [...DRAWN.runs, ...SYNCS.runs],
  figures: [...DRAWN.figures, ...SYNCS.figures],
  notes: ['Each measured value is one trial, judged as etcdsim verify does: against 40 runs.'],
};
