// A steady Kubernetes cluster of 5000 nodes, as many as Kubernetes supports, with ten new pods per second.

import type { Round, Settings } from './benchmark.ts';
import { prepareCluster } from './steady-cluster.ts';

export const rounds = 1;

export const hasTrial = true;

export const prepare = (settings: Settings): Round => prepareCluster(settings, { nodes: 5000, podsPerSec: 10 });
