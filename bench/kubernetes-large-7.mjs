// The cluster of kubernetes-large.mjs, on seven members instead of three.

import { prepareCluster } from './steady-cluster.mjs';

export const rounds = 1;

export const prepare = (settings) => prepareCluster(settings, { nodes: 5000, podsPerSec: 10, members: 7 });
