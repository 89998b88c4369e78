import { describe, expect, it } from 'vitest';
import { initialStateOf } from '../../src/model/etcd/index.ts';
import { parseScenario } from '../../src/scenario/index.ts';

/* Tests the prefill that makes a database as full as in a real Kubernetes cluster. */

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
  it('scales the number of pods and events with the number of nodes', () => {
    const { parts } = prefillBeside('{ kind: kubernetes, nodes: 5000 }');
    expect(parts!.map(({ prefix, keys }) => [prefix, keys])).toEqual([
      ['/registry/events/default/', 220_000],
      ['/registry/pods/default/', 55_000],
    ]);
  });

  it('produces the specified database file size and value sizes', () => {
    const prefill = prefillBeside('{ kind: kubernetes, nodes: 100 }');
    const { file, store } = initialStateOf(prefill)!;
    expect(file.sizeBytes / prefill.sizeBytes).toBeCloseTo(1, 2);
    expect(file.inUseBytes / file.sizeBytes).toBeCloseTo(0.6, 1);
    // Keys take some space too.
    expect(store.sizeBytes / (1100 * 10_000 + 4400 * 660)).toBeCloseTo(1, 1);
  });

  it('works with other workloads, but is rejected if Kubernetes starts on an empty etcd', () => {
    expect(prefillBeside('{ kind: open-loop, operations: put, rate: 1/s }').keys).toBe(5500);
    const started = parsed('{ kind: kubernetes, starts: true }');
    expect(started.ok ? [] : started.errors.map(({ message }) => message)).toEqual([
      expect.stringContaining('expected no prefilled pods in a cluster that starts on an empty etcd'),
    ]);
  });
});
