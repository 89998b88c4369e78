// @module-tag slow
import { expect, test } from 'vitest';
import { OPTIONS } from '../../../../src/model/workload/kubernetes/options.ts';
import { runCluster } from './run-cluster.ts';

/** What a count needs besides the defaults to have any effect. */
const NEEDS: Record<string, object> = { replicas: { deployments: 1 }, 'probe.objects': { probe: { updates: '1/s' } } };

/** The counts that declare a maximum, with their paths. */
function maximaOf(options: object, prefix = ''): { path: string; max: number }[] {
  return Object.entries(options).flatMap(([name, option]) => {
    if (option.type === 'map') return maximaOf(option.of, `${name}.`);
    return option.type === 'whole-number' && 'max' in option ? [{ path: prefix + name, max: option.max }] : [];
  });
}

test.each(maximaOf(OPTIONS))('a Kubernetes cluster runs with $path at its maximum of $max', ({ path, max }) => {
  const [key, inner] = path.split('.') as [string, string?];
  const needs: Record<string, unknown> = { ...NEEDS[path] };
  const workload = { ...needs, [key]: inner === undefined ? max : { ...(needs[key] as object), [inner]: max } };
  expect(runCluster(workload, '1s').value('api_calls')).toBeGreaterThan(0);
});
