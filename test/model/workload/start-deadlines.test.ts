// @module-tag long
import { expect, test } from 'vitest';
import { runScenario } from '../../../src/run/run.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

const run = (text: string) => runScenario(resolved(`name: start\n${text}`), OPTIONS).result;
const exitsOf = ({ timeline }: ReturnType<typeof run>) =>
  timeline.filter(({ text }) => /^apiserver\d (exits|has failed)/.test(text));

test('an API server that is 200 ms RTT from the other members comes back after a power loss', () => {
  const result = run(`
cluster: { members: 3, leader: m1, topology: stacked, apiservers: 3 }
network: { zones: { rtt: 200ms, spread: [europe, america, asia] } }
workload: { kind: kubernetes, nodes: 1 }
faults: [{ at: 5s, action: power-off, target: m2, for: 10s }]
stop: { after: 180s }`);
  expect(exitsOf(result)).toEqual([]);
  expect(result.timeline.map(({ text }) => text)).toContain('apiserver2 is ready again');
});

test.each([
  ['cannot connect', ['m1', 'm2', 'm3'], 20],
  ["cannot check the services' addresses", ['m1', 'm2'], 60],
])('on its first start, an API server exits if it %s, and starts once etcd is back', (reason, down, afterSec) => {
  const faults = down.map((target) => ({ at: '0s', action: 'crash', target, for: `${afterSec + 5}s` }));
  const result = run(
    `workload: { kind: kube-apiserver-init, version: "1.34" }\nfaults: ${JSON.stringify(faults)}\nallow-quorum-loss: true\nmeasure: [breakdown]`,
  );
  expect(exitsOf(result)).toEqual([
    { text: expect.stringContaining(reason), timeMs: expect.closeTo(1000 * afterSec, -3.6) },
  ]);
  expect(result.metrics['total']).toEqual({ unit: 's', value: expect.any(Number) });
  expect(result.metrics['breakdown_waiting']!.value).toBeGreaterThan(afterSec);
  const parts = Object.entries(result.metrics).filter(([name]) => name.startsWith('breakdown_'));
  expect(parts.reduce((sum, [, { value }]) => sum + value, 0)).toBeCloseTo(result.metrics['total']!.value, 3);
});

test.each([0, 10, 45, 90, 200])(
  'kubernetes and kube-apiserver-init agree on the restart time at %i ms one-way delay, within a tenth or 1 s',
  (delayMs) => {
    const cluster = `cluster: { members: 3, leader: m1 }\nnetwork: { members: { egress: { delay: ${delayMs}ms } } }`;
    const aloneSec = run(`${cluster}\nworkload: { kind: kube-apiserver-init, version: "1.34", restart: true }`).metrics[
      'total'
    ]!.value;
    const { timeline } = run(`${cluster}
workload: { kind: kubernetes, version: "1.34", nodes: 0 }
faults: [{ at: 1s, action: change-endpoints, target: m1 }]
stop: { after: ${Math.ceil(40 + 1.2 * aloneSec)}s }`);
    const doneSec = timeline.findLast(({ text }) => text.includes('change-endpoints'))!.timeMs / 1000;
    // The old process has 30 s to end, and the new one starts 1 s later.
    expect(Math.abs(doneSec - 1 - 31 - aloneSec), `${doneSec - 32} s against ${aloneSec} s`).toBeLessThanOrEqual(
      Math.max(1, 0.1 * aloneSec),
    );
  },
);

/** The real starts ran on etcd 3.5.30, which is slow to reconnect after a partition. */
const startWith = (fault: string) =>
  run(`
cluster: { members: 3, leader: m1, version: "3.5", patch: 30 }
network: { members: { egress: { delay: 10ms } } }
workload: { kind: kube-apiserver-init, version: "1.34" }
faults: [{ ${fault} }]
stop: { after: 10m }`);

test('if a partition fails a write, the RBAC hook is repeated and the start takes about 62 s, as measured', () => {
  // Whether a write or a read reaches the member first is random, and the client retries reads.
  const starts = [5, 6, 7, 8].map((sec) => startWith(`at: ${sec}s, action: partition, target: m3, for: 15s`));
  const repeated = starts.filter(({ timeline }) => timeline.some(({ text }) => text.includes('repeats its hook rbac')));
  expect(repeated).not.toEqual([]);
  for (const { metrics } of repeated) expect(Math.abs(metrics['total']!.value / 62.15 - 1)).toBeLessThan(0.1);
});

test('a controller manager exits if it cannot create an account, and the next one waits for its lease', () => {
  // The crash has to hit the write that creates an account, so the first time at which it does so is taken.
  const isExit = ({ text }: { text: string }): boolean => text.startsWith('the controller manager');
  const { timeline, metrics } = [19_000, 19_010, 19_020, 19_030, 19_040, 19_060, 19_080, 18_980, 18_950]
    .values()
    .map((ms) => startWith(`at: ${ms}ms, action: crash, target: m1, for: 5s`))
    .find((result) => result.timeline.some(isExit))!;
  const exits = timeline.filter(isExit);
  expect(exits.map(({ text }) => text)).toEqual([
    expect.stringContaining("cannot create a controller's service account"),
  ]);
  expect(metrics['total']!.value).toBeGreaterThan(exits[0]!.timeMs / 1000 + 15);
});
