// @module-tag slow
import { mean } from 'd3-array';
import { expect, test } from 'vitest';
import { runCluster } from '../run-cluster.ts';

// A rotation over 8 or 16 nodes would return to a node just as its old pod is being deleted. Over 12, it would not, and win by 20 %.
test('pods do not start sooner on 12 nodes than on 16', () => {
  const network = { members: { egress: { delay: '45ms' } } };
  const meanStart = (nodes: number): number =>
    mean([1, 2, 3], (seed) => runCluster({ nodes, pods: '1/s' }, '60s', { network, seed }).value('pod_start_mean'))!;
  expect(meanStart(12) / meanStart(16)).toBeGreaterThan(0.95);
});
