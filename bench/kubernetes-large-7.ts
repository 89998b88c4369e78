// The cluster of kubernetes-large.ts, on seven members instead of three.

import { prepareCluster } from './steady-cluster.ts';

export const rounds = 1;

export const prepare = (settings) => prepareCluster(settings, { nodes: 5000, podsPerSec: 10, members: 7 });
