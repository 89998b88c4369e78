import { describe, expect, test } from 'vitest';
import { type Program, Simulator } from '../../../../../src/engine/index.ts';
import type { KeyValue } from '../../../../../src/model/api/index.ts';
import type { Apiserver } from '../../../../../src/model/workload/apiserver/apiserver.ts';
import { ProcessCpu } from '../../../../../src/model/workload/apiserver/process-cpu.ts';
import { KUBERNETES_1_20 } from '../../../../../src/model/workload/apiserver/release.ts';
import { ResourceCache } from '../../../../../src/model/workload/apiserver/resource-cache.ts';
import { Informer } from '../../../../../src/model/workload/kubernetes/controllers/informer.ts';

function object(key: string, version: number): KeyValue {
  const value = { text: key, sizeBytes: 1, state: {} };
  return { key, value, version, createRevision: 1, modRevision: version, leaseId: 0 };
}

/** An informer on a CPU that finishes its tasks in reverse order, and only when `changes` is called. */
function informerOf(...existing: KeyValue[]) {
  const simulator = new Simulator('informer');
  const cache = new ResourceCache(0);
  cache.fill(existing);
  cache.becomeReady(1);
  const tasks: (() => void)[] = [];
  const program = { alive: true, run: (_: number, task: () => void) => tasks.unshift(task) } as unknown as Program;
  const machine = new ProcessCpu({ name: 'controller', program, cpuScale: 1, release: KUBERNETES_1_20 }, simulator);
  const apiserver = { accepts: true, isBeingResumed: true, cache: () => cache } as unknown as Apiserver;
  const seen: string[] = [];
  new Informer({ machine, apiserver: () => apiserver, recordWatch: () => {} }, 'pods').onChange(
    ({ key, version }, change) => seen.push(`${change} ${key}${version}`),
  );
  return {
    cache,
    relist(...objects: KeyValue[]) {
      cache.closeWatchers();
      cache.replace(objects);
      simulator.run(simulator.nowUs + 1);
    },
    changes() {
      for (const task of tasks.splice(0)) task();
      return seen;
    },
  };
}

describe('an informer', () => {
  test('reports existing objects to a new handler as added', () => {
    expect(informerOf(object('a', 3), object('b', 1)).changes()).toEqual(['added a3', 'added b1']);
  });

  test('delivers events in order even if their CPU tasks overtake each other', () => {
    const { cache, changes } = informerOf();
    cache.apply({ type: 'put', kv: object('a', 1) });
    cache.apply({ type: 'put', kv: object('a', 2) });
    cache.apply({ type: 'delete', kv: object('a', 3) });
    expect(changes()).toEqual(['added a1', 'updated a2', 'deleted a2']);
  });

  test('reports a new object in a relist as added, regardless of its version', () => {
    const { relist, changes } = informerOf(object('a', 1));
    relist(object('a', 2), object('b', 5));
    expect(changes()).toEqual(['added a1', 'updated a2', 'added b5']);
  });

  test('deletes an object that is missing from a relist, even if its creation was still queued', () => {
    const { cache, relist, changes } = informerOf();
    cache.apply({ type: 'put', kv: object('a', 1) });
    relist();
    expect(changes()).toEqual(['added a1', 'deleted a1']);
  });
});
