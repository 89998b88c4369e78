/* A drill is the user's scenario plus one failure, and says what its runs showed. */
// @module-tag long

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { emptyFolder, invoke } from '../../cli/invoke.ts';
import { invokeOn } from '../../cli/invoke-scenario.ts';

const PUTS = 'workload: { kind: open-loop, operations: put, rate: 20/s, timeout: 1s }\nstop: { after: 10s }\n';
const inZones = (name: string, zones: string) =>
  `name: ${name}\ncluster: { members: 3, leader: m1 }\nnetwork: { zones: { spread: [${zones}], rtt: 6ms } }\n${PUTS}`;
const NO_ZONES = `name: no-zones\ncluster: { members: 3, leader: m1 }\n${PUTS}`;
const WITNESS = `
name: witness
cluster:
  members: [{ name: m1, zone: a }, { name: m2, zone: a }, { name: m3, zone: b }, { name: m4, zone: b }, { name: w, zone: c }]
  leader: m1
client: { endpoints: [m1, m2, m3, m4] }
network: { zones: { rtt: { a: { b: 6ms, c: 40ms }, b: { c: 44ms } }, of: { client1: a } } }
${PUTS}`;
const PINGS = ['--set', 'client.keepalive-time=30s', '--set', 'client.keepalive-timeout=10s'];
const ONE_THREAD = ['--jobs', '1'];
const ZONE_GONE = ['--failures', 'zone-gone', '--replications', '1', ...ONE_THREAD];

function saved(files: Record<string, string>): string[] {
  const folder = emptyFolder();
  return Object.entries(files).map(([name, text]) => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  });
}

async function compared(scenarios: readonly string[], ...options: readonly string[]): Promise<string> {
  const files = saved(Object.fromEntries(scenarios.map((text, i) => [`${i}.yaml`, text])));
  return (
    await invoke('compare', ...files, '--drills', 'zone-gone', '--replications', '2', ...ONE_THREAD, ...options)
  ).stdout.replace(/\s+/g, ' ');
}

describe('the loss of a zone', () => {
  const GATE = ['--expect', 'drill.zone-gone.no_writes < 5s', ...PINGS];

  test('stops a cluster that is all in that zone', { tags: 'slow' }, async () => {
    expect((await invokeOn('drill', inZones('one', 'a'), ...ZONE_GONE, ...GATE)).exitCode).toBe(1);
    expect((await invokeOn('drill', inZones('three', 'a, b, c'), ...ZONE_GONE, ...GATE)).exitCode).toBe(0);
    expect(await compared([inZones('one', 'a'), inZones('three', 'a, b, c')], ...PINGS)).toMatch(
      /over 300 s with one and [\d.]+ s with three/,
    );
  });

  test('is that of one machine without zones, as every output says', { tags: 'slow' }, async () => {
    const junit = join(emptyFolder(), 'junit.xml');
    const { exitCode, text } = await invokeOn(
      'drill',
      NO_ZONES,
      ...ZONE_GONE,
      ...GATE,
      '--junit',
      junit,
      '--format',
      'json',
    );
    expect([exitCode, text.includes('zone-gone powers off only its machine')]).toEqual([0, true]);
    expect(readFileSync(junit, 'utf8')).toContain('only one machine was lost');
    expect(await compared([NO_ZONES, inZones('three', 'a, b, c')], ...PINGS)).toContain(
      'With no-zones, only one machine was lost',
    );
    const limit = await invokeOn(
      'limit',
      NO_ZONES,
      '--vary',
      'election-timeout=1s..8s',
      '--precision',
      '50%',
      '--replications',
      '1',
      ...GATE,
      ...ONE_THREAD,
    );
    expect(limit.stdout).toContain('zone-gone powers off only its machine');
  });
});

test("a zone's loss counts the calls that fail minutes later on an API server's idle connections", {
  tags: 'slow',
}, async () => {
  // With only five nodes, an API server rarely uses its connections for node objects.
  const quiet = `name: quiet
cluster: { members: 5, leader: m1, apiservers: 3 }
network: { members: { egress: { delay: 20ms } } }
workload: { kind: kubernetes, nodes: 5, pods: 0.5/s }
stop: { after: 10s }`;
  const gate = ['--expect', 'drill.zone-gone.recovery < 90s'];
  const { exitCode, text } = await invokeOn('drill', quiet, '--failures', 'zone-gone', ...gate, ...ONE_THREAD);
  expect(text).toContain('An idle connection to a lost member can fail a call minutes later');
  expect(exitCode).toBe(1);
});

describe('a client without keepalive pings', () => {
  const scenario = inZones('three', 'a, b, c');
  const GATE = ['--expect', 'drill.zone-gone.recovery < 15s'];
  const ADVICE = 'With client.keepalive-time=30s and client.keepalive-timeout=10s, the slowest run recovers after';

  test('fails a gate on its recovery, and passes with the advised settings', { tags: 'slow' }, async () => {
    const { exitCode, text } = await invokeOn('drill', scenario, ...ZONE_GONE, ...GATE);
    expect([exitCode, text.includes(ADVICE)]).toEqual([1, true]);
    const advised = await invokeOn('drill', scenario, ...ZONE_GONE, ...GATE, ...PINGS);
    expect([advised.exitCode, advised.text.includes('keepalive')]).toEqual([0, false]);
  });

  test('gets that advice from compare and limit too, but not if pings would not help', { tags: 'slow' }, async () => {
    expect(await compared([scenario, inZones('other', 'a, b, d')])).toContain(ADVICE);
    const limit = await invokeOn(
      'limit',
      scenario,
      '--vary',
      'election-timeout=1s..2s',
      '--replications',
      '1',
      ...GATE,
      ...ONE_THREAD,
    );
    expect(limit.text).toContain(ADVICE);
    expect((await invokeOn('drill', inZones('one', 'a'), ...ZONE_GONE)).text).not.toContain('keepalive');
  });

  test('makes the downtime per year an upper bound', async () => {
    const closedLoop = ['--set', 'workload={ kind: closed-loop, operations: put, clients: 4, think-time: 50ms }'];
    const rate = ['--failure-rate', 'zone=0.5/year,repair=2h', ...closedLoop];
    expect((await invokeOn('drill', scenario, ...ZONE_GONE, ...rate)).text).toContain('per year: at most 60 min');
    expect((await invokeOn('drill', scenario, ...ZONE_GONE, ...rate, ...PINGS)).text).not.toContain('at most');
  });

  test('is not what import makes of an API server', async () => {
    const [members, apiserver] = saved({
      'members.txt': [1, 2, 3]
        .map(
          (i) => `8e9e05c52164694${i}, started, etcd-${i}, https://10.0.0.${i}:2380, https://10.0.0.${i}:2379, false\n`,
        )
        .join(''),
      'apiserver.sh':
        'kube-apiserver --etcd-servers=https://10.0.0.1:2379,https://10.0.0.2:2379,https://10.0.0.3:2379\n',
    });
    expect((await invoke('import', members!, '--no-run')).stdout).not.toContain('keepalive');
    const twin = (await invoke('import', members!, apiserver!, '--no-run')).stdout;
    expect((await invokeOn('drill', twin, ...ZONE_GONE, ...GATE)).exitCode).toBe(0);
  });
});

test('the table prints the recovery that a gate has passed, and not "permanent"', async () => {
  const regions = `
name: three-regions
cluster: { members: [{ name: m1, zone: a }, { name: m2, zone: b }, { name: m3, zone: c }], leader: m1 }
network: { zones: { rtt: { a: { b: 70ms, c: 90ms }, b: { c: 140ms } }, of: { client1: a } } }
workload: { kind: open-loop, operations: put, rate: 20/s, timeout: 2s }
stop: { after: 20s }`;
  const { exitCode, stdout } = await invokeOn(
    'drill',
    regions,
    '--failures',
    'leader-dies',
    '--expect',
    'drill.leader-dies.recovery < 5s',
    ...ONE_THREAD,
  );
  expect(exitCode).toBe(0);
  expect(stdout).toMatch(/^leader crash .* [\d.]+ s( \([\d.]+\))?$/m);
});

test('a change that only some runs have is given with their share', { tags: 'slow' }, async () => {
  const args = ['--failures', 'leader-dies', '--replications', '40', ...ONE_THREAD];
  const [row] = JSON.parse((await invokeOn('drill', WITNESS, ...args, '--format', 'json')).stdout);
  // The latency rises only if the witness wins, which is one of four candidates.
  expect(row.lastingChange.runs).toSatisfy((runs: number) => runs >= 3 && runs < 20);
  expect((await invokeOn('drill', WITNESS, ...args)).text).toMatch(/latency changes permanently in \w+ of 40 runs/);
});

test('the worst failure is the one that clients suffer most from', { tags: 'slow' }, async () => {
  const kubernetes = [
    '--set',
    'workload={ kind: kubernetes, nodes: 10 }',
    '--set',
    'cluster.apiservers=3',
    '--set',
    'client={}',
  ];
  const { text } = await invokeOn(
    'drill',
    WITNESS,
    ...kubernetes,
    '--failures',
    'leader-dies,zone-gone',
    '--replications',
    '3',
    ...ONE_THREAD,
  );
  expect(text).toContain('The loss of zone');
  expect(text).not.toContain('The worst is a leader crash');
});

test("a stuck request's wait is its whole wait", { tags: 'slow' }, async () => {
  const pinned = `
name: pinned
cluster: { members: 5, leader: m1 }
network: { zones: { spread: [a, b, far], rtt: { a: { b: 4ms, far: 70ms }, b: { far: 70ms } } } }
client: { balancer: pick-leader }
workload: { kind: open-loop, rate: 20/s, operations: { put: 1, lget: 1 }, timeout: 5s }
stop: { after: 25s }`;
  const { text } = await invokeOn('drill', pinned, '--failures', 'zone-gone,leader-paused', ...PINGS, ...ONE_THREAD);
  const waits = [...text.matchAll(/waited ([\d.]+) s [^"]*"context deadline exceeded"/g)].map(([, seconds]) => seconds);
  expect(new Set(waits)).toEqual(new Set(['5']));
});

describe('the limit that limit names', () => {
  const search = async (...options: readonly string[]) => {
    const { stdout } = await invokeOn('limit', WITNESS, ...options, ...ONE_THREAD, '--format', 'json');
    const found = JSON.parse(stdout);
    return { ...found, seeds: found.tried.find(({ value }: { value: number }) => value === found.passes).replications };
  };

  test('passes 30 seeds if its metric varies, and then nearly all of 40 others', { tags: 'slow' }, async () => {
    const { passes, seeds } = await search(
      '--vary',
      'election-timeout=1s..4s',
      '--expect',
      'drill.leader-dies.no_writes < 3s',
    );
    expect(seeds).toBe(30);
    const fresh = [
      '--set',
      `election-timeout=${passes}ms`,
      '--seed',
      'fresh',
      '--replications',
      '40',
      '--expect',
      'drill.leader-dies.no_writes < 3s',
    ];
    const { text } = await invokeOn('drill', WITNESS, '--failures', 'leader-dies', ...fresh, ...ONE_THREAD);
    expect(Number(/in (\d+) of 40 runs\b(?!,)/.exec(text.slice(text.indexOf('failed: drill')))?.[1] ?? 0)).toBeLessThan(
      40 / 6,
    );
  });

  test('gets no further seeds if its metric hardly varies', async () => {
    const fixedRoute = [
      '--set',
      'network={}',
      '--set',
      'cluster.members=[m1, m2, m3]',
      '--set',
      'client={ balancer: pick-leader }',
    ];
    const { seeds } = await search(
      ...fixedRoute,
      '--vary',
      'delay=1ms..100ms',
      '--expect',
      'put_latency_median < 100ms',
    );
    expect(seeds).toBe(3);
  });
});
