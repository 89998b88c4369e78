// A steady Kubernetes cluster of 5000 nodes, as many as Kubernetes supports, with ten new pods per second.

import { prepareCluster } from './steady-cluster.ts';

export const rounds = 1;

export const prepare = (settings) => prepareCluster(settings, { nodes: 5000, podsPerSec: 10 });
