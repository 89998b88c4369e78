import { range } from 'd3-array';
import { expect, test } from 'vitest';
import { joinIntervalUs } from '../../scripts/real-cluster/nodes.ts';

test("a trial's kubelets start at evenly spread phases of the relist, within about one heartbeat interval", () => {
  for (const nodes of range(1, 31)) {
    const intervalSec = joinIntervalUs(nodes) / 1e6;
    const phases = range(nodes).map((node) => Math.round(node * intervalSec * nodes) % nodes);
    expect(
      phases.toSorted((a, b) => a - b),
      `${nodes} nodes`,
    ).toEqual(range(nodes));
    expect(Math.round(nodes * intervalSec)).toBeOneOf([10, 11, 13]);
  }
});
