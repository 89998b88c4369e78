import { type Drill, databaseBytes } from './drill.js';

/** A slow disk writes the new file at this speed. */
const BYTES_PER_US = 50;

export const leaderDefragmented: Drill = {
  name: 'leader-defragmented',
  title: 'the leader defragments',
  summary: 'the leader rewrites its database file (etcdctl defrag) and serves no requests until it is done',
  plan: (scenario) => ({
    whom: scenario.cluster.leader,
    faults: [{ action: 'defragment', target: scenario.cluster.leader }],
    patienceUs: databaseBytes(scenario) / BYTES_PER_US,
  }),
};
