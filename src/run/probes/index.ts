import { health } from './health.js';
import { latencies } from './latencies.js';
import { leaderLosses } from './leader-losses.js';
import type { Probe } from './probe.js';
import { silences } from './silences.js';

export type { Probe, Samples } from './probe.js';

/** All probes. A task names the one that it needs, since threads cannot send functions to each other. */
export const probes = {
  health,
  latencies,
  'leader-losses': leaderLosses,
  silences,
} as const satisfies Readonly<Record<string, Probe>>;

export type ProbeName = keyof typeof probes;
