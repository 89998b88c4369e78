/* Checks each printed sentence of some scenarios against their runs. scripts/audit/README.md describes the method. */

import { readdirSync, readFileSync } from 'node:fs';
import { range } from 'd3-array';
import { beforeAll, describe, expect, test } from 'vitest';
import { type Audit, auditDrills, auditVerdict, FAMILIES, failedSentences } from '../scripts/audit/audit.ts';
import { type Build, loadBuild } from '../scripts/audit/build.ts';
import { drawDrills } from '../scripts/audit/draw.ts';
import { PLANTED } from '../scripts/audit/planted.ts';

let build: Build;
beforeAll(() => {
  build = loadBuild('.');
});

function expectTrue(audit: Audit): string {
  expect(failedSentences(audit), audit.input).toEqual([]);
  expect(audit.sentences.length).toBeGreaterThan(0);
  return audit.sentences.map(({ sentence }) => sentence).join(' ');
}

const names = (from: number, to: number) => range(from, to + 1).map((i) => `audit-${i}`);

test.each([
  ['verdicts', 'audit-2'],
  ['verdicts', 'audit-3'],
  ['comparisons', 'audit-4'],
] as const)('every sentence is true in the %s of %s', async (family, name) => {
  expectTrue(await FAMILIES[family](build, name));
});

describe('every sentence is true', { tags: 'long' }, () => {
  test.each(names(21, 34))(
    'in the verdict on %s',
    { tags: 'slow' },
    async (name) => void expectTrue(await FAMILIES.verdicts(build, name)),
  );
  test.each(names(1, 3))(
    'in the verdict on the plan %s',
    { tags: 'slow' },
    async (name) => void expectTrue(await FAMILIES.plans(build, name)),
  );
  test.each(names(5, 9))(
    'in the comparison %s',
    { tags: 'slow' },
    async (name) => void expectTrue(await FAMILIES.comparisons(build, name)),
  );
  test.each(names(1, 2))(
    'in the drills of %s',
    { tags: 'slow' },
    async (name) => void expectTrue(await FAMILIES.drills(build, name)),
  );
});

test.each([
  'leader-dies,zone-gone,machine-returns,leader-cut-off,follower-silent',
  'leader-paused,two-members-down,majority-lost,slow-disk,leader-defragmented',
  'member-restarts,upgrade,region-10ms,region-30ms,region-60ms',
])(
  "a plain run of the user's scenario has the outage and the failures of the drills %s",
  { tags: 'slow' },
  async (failures) => {
    const [scenario] = drawDrills(failures.split(',')[0]!);
    expectTrue(await auditDrills(build, scenario, failures.split(',')));
  },
);

describe('verdicts that 2.0.0 got wrong', { tags: 'long' }, () => {
  const FAR = 'network: { zones: { spread: [a, b, far], rtt: { a: { b: 4ms, far: 70ms }, b: { far: 70ms } } } }';
  const KUBERNETES = 'workload: { kind: kubernetes, nodes: 5, pods: 0.5/s }';
  const PUTS = 'workload: { kind: open-loop, operations: put, rate: 50/s, timeout: 2s }';
  const verdict = (seconds: number, faults: readonly string[], ...sections: readonly string[]) => {
    const cluster = sections.some((each) => each.startsWith('cluster')) ? [] : ['cluster: { members: 3, leader: m1 }'];
    const list = `faults: [${faults.map((fault) => `{ ${fault} }`)}]`;
    const lines = [
      'name: case',
      'allow-quorum-loss: true',
      `stop: { after: ${seconds}s }`,
      list,
      ...cluster,
      ...sections,
    ];
    return expectTrue(auditVerdict(build, lines.join('\n')));
  };

  test('a crash during an outage is blamed only for the rest of it', { tags: 'slow' }, () => {
    const faults = [
      'at: 5s, action: crash, target: leader',
      'at: 11s, action: partition, target: leader, for: 10s, from: clients',
      'at: 17s, action: crash, target: m3',
    ];
    const text = verdict(
      42,
      faults,
      PUTS,
      'client: { balancer: pick-leader }',
      'network: { zones: { spread: [a, b, c], rtt: 10ms } }',
    );
    expect(text).toMatch(/partition from the clients \(11 to 21 s\) caused the outage from 11 to 17 s/);
    expect(text).toMatch(/crash \(from 17 s on\) caused the outage from 17 to 42 s/);
  });

  test('the only maximum is that of the slowest request', { tags: 'slow' }, () => {
    const faults = [
      'at: 5s, action: partition, target: leader, for: 10s, from: all',
      'at: 17s, action: power-off, target: leader, for: 5s',
    ];
    expect(verdict(52, faults, KUBERNETES, 'seed: 3', 'network: { members: { egress: { delay: 20ms } } }')).toMatch(
      /took up to 1\d s/,
    );
  });

  test('traffic that is as slow without the fault is no damage', { tags: 'slow' }, () => {
    expect(verdict(40, ['at: 5s, action: stop, target: m3, for: 5s'], KUBERNETES, FAR)).not.toContain('took over');
  });

  test.each([
    ['a short hang', 'at: 5s, action: pause, target: m2, for: 500ms', FAR],
    [
      'a mild delay',
      'at: 5s, action: egress-delay, target: m3, delay: 4ms, for: 10s',
      'network: { members: { egress: { delay: 1ms } } }',
    ],
  ])('%s that raises the latency while it acts is not harmless', { tags: 'slow' }, (_, fault, network) => {
    expect(verdict(42, [fault], PUTS, network)).toMatch(/is not harmless: with it, the mean latency from 5 to /);
  });

  test('nothing is harmless while a restart is unfinished', () => {
    const faults = [
      'at: 1s, action: clock-jump, target: m1, by: 48h, direction: back',
      'at: 6s, action: restart, target: m2',
    ];
    expect(verdict(20, faults, PUTS, 'cluster: { members: 3, leader: m1, tls: "1.3" }')).not.toContain('harmless');
  });

  test('a quota that a restart has changed is not quoted', () => {
    const cluster = 'cluster: { members: 3, leader: m1, prefill: { size: 20MB, keys: 2000 } }';
    expect(verdict(15, ['at: 5s, action: restart, target: m2, quota-backend-bytes: 8MB'], PUTS, cluster)).toContain(
      'exceeded its quota at',
    );
  });

  test('a fault without which the outage disappears is among its causes', () => {
    const [, cause] = build.verdictOf(
      readFileSync('scenarios/published/unstarted-member.yaml', 'utf8'),
      Number.POSITIVE_INFINITY,
    );
    expect(cause).toMatch(/the addition of m2 \(at 4 s\) caused the outage/);
  });
});

test('the auditor imports none of the code that judges or words a run', () => {
  const sources = readdirSync('scripts/audit').filter((name) => name.endsWith('.ts') && name !== 'planted.ts');
  expect(sources.filter((name) => /explain\/|analysis\//.test(readFileSync(`scripts/audit/${name}`, 'utf8')))).toEqual(
    [],
  );
});

test.each(PLANTED)('the mistake "%s" can still be planted', (_mistake, _family, file, right) => {
  expect(readFileSync(`src/${file}`, 'utf8')).toContain(right);
});
