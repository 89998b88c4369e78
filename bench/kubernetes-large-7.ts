// The cluster of kubernetes-large.ts, on seven members instead of three.

import type { Round, Settings } from './benchmark.ts';
import { prepareCluster } from './steady-cluster.ts';

export const rounds = 1;

export const hasTrial = true;

export const prepare = (settings: Settings): Round =>
  prepareCluster(settings, { nodes: 5000, podsPerSec: 10, members: 7 });
