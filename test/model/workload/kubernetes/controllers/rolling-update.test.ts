import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  maxSurge,
  newSetSize,
  removablePodCount,
} from '../../../../../src/model/workload/kubernetes/controllers/deployment-controller.ts';
import { SEEDS } from '../../../../seeds.ts';

const deployment = (replicas: number) => ({
  template: 2,
  revision: 1,
  replicas,
  status: { observed: 1, replicas, updated: replicas, ready: replicas },
});
const set = (replicas: number, ready: number) => ({ replicas, status: { observed: 1, replicas, ready } });

describe('a rolling update', () => {
  it('begins with a quarter more pods, rounded up', () => {
    expect(newSetSize(deployment(10), 0, [set(10, 10)])).toBe(3);
    expect(newSetSize(deployment(1), 0, [set(1, 1)])).toBe(1);
    expect(newSetSize(deployment(4), 0, [])).toBe(4);
  });

  it('removes old pods only while enough other pods are ready', () => {
    expect(removablePodCount(deployment(10), set(3, 0), [set(10, 10)])).toBe(2);
    expect(removablePodCount(deployment(4), set(1, 0), [set(3, 3)])).toBe(0);
    expect(removablePodCount(deployment(4), set(1, 1), [set(4, 4)])).toBe(2);
  });

  it('removes an old pod that is not ready as soon as a new pod is ready', () => {
    expect(removablePodCount(deployment(3), set(1, 1), [set(3, 2)])).toBe(1);
  });

  it('removes no old pod while the status of their ReplicaSet is out of date', () => {
    expect(removablePodCount(deployment(10), set(5, 1), [set(8, 10)])).toBe(0);
  });

  it('always finishes, and stays within maxSurge and maxUnavailable', async () => {
    const staysWithinLimits = fc.property(fc.integer({ min: 1, max: 60 }), (replicas) => {
      const of = deployment(replicas);
      let newest = 0;
      let old = replicas;
      for (let step = 0; newest < replicas || old > 0; step++) {
        expect(step).toBeLessThan(200);
        newest = newSetSize(of, newest, [set(old, old)]);
        expect(newest + old).toBeLessThanOrEqual(replicas + maxSurge(replicas));
        // All new pods become ready between two steps.
        old -= Math.min(removablePodCount(of, set(newest, newest), [set(old, old)]), old);
        expect(newest + old).toBeGreaterThanOrEqual(replicas - Math.floor(replicas / 4));
      }
    });
    for (const seed of SEEDS) await fc.assert(staysWithinLimits, { seed });
  });
});
