// A steady Kubernetes cluster of 1000 nodes with two new pods per second.

import type { Round, Settings } from './benchmark.ts';
import { prepareCluster } from './steady-cluster.ts';

export const rounds = 1;

export const hasTrial = true;

export const prepare = (settings: Settings): Round => prepareCluster(settings, { nodes: 1000, podsPerSec: 2 });
