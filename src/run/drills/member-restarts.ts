import { type Drill, databaseBytes } from './drill.js';

/** With a long history, a member reads its database at this speed when it starts. */
const BYTES_PER_US = 200;

export const memberRestarts: Drill = {
  name: 'member-restarts',
  title: 'a member restarts',
  summary: 'the leader shuts down gracefully (SIGTERM), transfers leadership first, and starts again',
  plan: (scenario) => ({
    whom: scenario.cluster.leader,
    faults: [{ action: 'restart', target: scenario.cluster.leader }],
    patienceUs: databaseBytes(scenario) / BYTES_PER_US,
  }),
};
