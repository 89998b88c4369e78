import { describe, expect, it } from 'vitest';
import { initialStateOf } from '../../src/model/etcd/index.js';
import { parseScenario } from '../../src/scenario/index.js';

/* A database that is as full as those of real clusters. */

function parsed(workload: string) {
  const text = `name: full\ncluster: { prefill: kubernetes }\nworkload: ${workload}\nstop: { after: 1s }\n`;
  return parseScenario(text, 'full.yaml');
}

function prefillBeside(workload: string) {
  const found = parsed(workload);
  if (!found.ok) throw new Error(found.errors[0]!.message);
  return found.scenario.cluster.prefill!;
}

describe('prefill: kubernetes', () => {
  it('has the pods and events of that many nodes', () => {
    const { parts } = prefillBeside('{ kind: kubernetes, nodes: 5000 }');
    expect(parts!.map(({ prefix, keys }) => [prefix, keys])).toEqual([
      ['/registry/events/default/', 220_000],
      ['/registry/pods/default/', 55_000],
    ]);
  });

  it('fills files of the promised size, with values of the promised size', () => {
    const prefill = prefillBeside('{ kind: kubernetes, nodes: 100 }');
    const { file, store } = initialStateOf(prefill)!;
    expect(file.sizeBytes / prefill.sizeBytes).toBeCloseTo(1, 2);
    expect(file.inUseBytes / file.sizeBytes).toBeCloseTo(0.6, 1);
    // Keys take some space too.
    expect(store.sizeBytes / (1100 * 10_000 + 4400 * 660)).toBeCloseTo(1, 1);
  });

  it('goes with any other workload, but not with a start from nothing', () => {
    expect(prefillBeside('{ kind: open-loop, operations: put, rate: 1/s }').keys).toBe(5500);
    const started = parsed('{ kind: kubernetes, starts: true }');
    expect(started.ok ? [] : started.errors.map(({ message }) => message)).toEqual([
      expect.stringContaining('expected no prefilled pods in a cluster that starts on an empty etcd'),
    ]);
  });
});
