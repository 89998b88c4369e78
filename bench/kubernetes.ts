// A steady Kubernetes cluster of 1000 nodes with two new pods per second.

import { prepareCluster } from './steady-cluster.ts';

export const rounds = 1;

export const prepare = (settings) => prepareCluster(settings, { nodes: 1000, podsPerSec: 2 });
