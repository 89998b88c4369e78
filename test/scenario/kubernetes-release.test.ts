// @module-tag long
import { expect, test } from 'vitest';
import { invoke } from '../cli/invoke.ts';

const printed = async (line: string) => (await invoke(...line.split(' '))).stdout;
const SWEEP = 'sweep thesis-init-time --set delay=0ms --replications 1 --jobs 1';

test('a start-up result names the Kubernetes release, unless the release varies between cells', async () => {
  expect(await printed('run thesis-init-time --set delay=0ms')).toContain('round-robin, Kubernetes 1.20');
  expect(await printed(`${SWEEP} --set workload.version=1.34`)).toContain('Start-up time of Kubernetes 1.34');
  const both = await printed(`${SWEEP} --set balancer=round-robin --vary workload.version=1.34,1.36 --metrics total`);
  expect(both).toMatch(/^Start-up time, in one run each: /);
});
