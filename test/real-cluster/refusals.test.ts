import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { requireSandbox } from '../../scripts/real-cluster/sandbox.ts';
import { readScenario } from '../../scripts/real-cluster/scenario.ts';
import { emptyFolder } from '../empty-folder.ts';

describe('real kubelets', () => {
  const CONFINED = { userMap: '   0  65534   1\n', ownsKernelSettings: false, pid: 1, interfaces: [] };

  test('may start in new namespaces of an unprivileged user', () => {
    expect(() => requireSandbox(CONFINED)).not.toThrow();
  });

  test.each([
    ["in the machine's user namespace", { userMap: '0 0 4294967295' }, 'user'],
    ["in root's own user namespace", { userMap: '0 0 1' }, 'user'],
    ['as a user who stands for root', { ownsKernelSettings: true }, 'user'],
    ["beside the machine's processes", { pid: 4711 }, 'pid'],
    ["in the machine's network", { interfaces: ['lo'] }, 'network'],
  ])('may not start %s', (_, difference, kind) => {
    expect(() => requireSandbox({ ...CONFINED, ...difference })).toThrow(`${kind} namespace`);
  });
});

test.each([
  ['workload.probe.lists', { workload: { kind: 'kubernetes', nodes: 3, probe: { lists: '1/s' } } }],
  ['workload.nodes', { workload: { kind: 'kubernetes' } }],
  ['cluster.disk', { cluster: { disk: 'ssd' } }],
  ['client.balancer', { client: { balancer: 'pick-leader' } }],
  ['faults[0].target', { faults: [{ at: '1s', action: 'crash', target: 'leader' }] }],
  ['faults[0]', { faults: [{ at: '1s', action: 'power-off', target: 'm1', zone: true }] }],
])('a scenario is refused if a real cluster would not follow its %s', (key, sections) => {
  const path = join(emptyFolder(), 'scenario.yaml');
  const playable = {
    name: 'small',
    cluster: { disk: 'memory' },
    workload: { kind: 'kubernetes', nodes: 3 },
    stop: { after: '9s' },
  };
  writeFileSync(path, JSON.stringify({ ...playable, ...sections }));
  expect(() => readScenario(path)).toThrow(`scenario.yaml: ${key}: `);
});
