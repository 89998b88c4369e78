// @module-tag long
import { appendFileSync, copyFileSync, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { explore } from '../../../src/search/explore.ts';
import { whyNotCore } from '../../../src/search/left-out.ts';
import { runSchedule } from '../../../src/search/members/run.ts';
import { PLAIN_SETTINGS, type Schedule } from '../../../src/search/members/schedule.ts';
import { withPlugInFiles } from '../../../src/search/with-plug-ins.ts';
import { searchSpace } from '../../../src/tools/check/search-space.ts';
import { emptyFolder, typed } from '../../cli/invoke.ts';

const EXAMPLES = fileURLToPath(new URL('../../../examples/variants/', import.meta.url));
const quorums = (election: number, commit: number, read: number) => ({
  'cluster.members': '5',
  'cluster.variant': `{name: ${EXAMPLES}flexible-quorums.js, election: ${election}, commit: ${commit}, read: ${read}}`,
});

/** The property that a search finds violated. Unless `runs` is given, it searches as long as `etcdsim check` does. */
async function violated(settings: Readonly<Record<string, string>>, runs?: number): Promise<string | undefined> {
  const set = Object.entries(settings).map(([path, value]) => ({ path, value }));
  const { constraints, plugIns, described } = await searchSpace({ scenario: undefined, set, invariants: [] });
  const coreRuns = whyNotCore(constraints, described) === undefined ? undefined : 0;
  const { found } = await explore({
    runs,
    coreRuns,
    seed: '1',
    constraints,
    withPlugIns: withPlugInFiles(plugIns, undefined),
  });
  return found?.violation.property;
}

describe('the example variants', () => {
  test.each([
    ['Election Safety', quorums(2, 4, 4)],
    ['Leader Completeness', quorums(3, 2, 3)],
    ['Linearizability', quorums(3, 3, 2)],
    [
      'A Leader Stands',
      {
        'cluster.members': '[a, b, witness]',
        'cluster.variant': `{name: ${EXAMPLES}election-priority.js, campaigns: false}`,
      },
    ],
  ])('violate %s with %j', async (property, settings) => {
    expect(await violated(settings)).toBe(property);
  });

  test('lease-guard passes without clock drift, and fails if it forgets its wait in a restart', {
    tags: 'slow',
  }, async () => {
    const [folder, right] = [emptyFolder(), `${EXAMPLES}lease-guard.js`];
    const passed = await typed(
      `etcdsim check --variant "${right}" --without-fault clock-drift --runs 10 --seed 1 --jobs 1`,
      folder,
    );
    expect([passed.exitCode, passed.stdout]).toEqual([0, expect.stringContaining('left out: the fault clock-drift')]);

    // The leader is cut off just after a write, and its followers restart. Without CheckQuorum, it stays for its whole lease.
    const wrong = join(folder, 'wrong.mjs');
    writeFileSync(wrong, readFileSync(right, 'utf8').replace('receivedUs: 0', 'receivedUs: -Infinity'));
    const fault = { kind: 'fault', atMs: 3100, forMs: 5, options: {} } as const;
    const schedule: Schedule = {
      seed: 1,
      settings: {
        ...PLAIN_SETTINGS,
        electionTicks: 5,
        checkQuorum: false,
        variant: { name: 'lease-guard', options: {} },
      },
      runMs: 6000,
      steps: [
        { kind: 'client', atMs: 3000, client: 0, ask: 'put', key: 0 },
        { ...fault, action: 'partition', target: 'leader', forMs: 0 },
        { ...fault, action: 'crash', target: 'follower' },
        { ...fault, action: 'crash', target: 'follower' },
      ],
    };
    const propertyWith = (file: string) =>
      withPlugInFiles([file], undefined)((plugIns) => runSchedule(schedule, { plugIns }).violation?.property);
    expect([await propertyWith(right), await propertyWith(wrong)]).toEqual([undefined, 'Exclusive Leader Lease']);
  });

  test('pass with a commit quorum below a majority if it intersects the election quorum', {
    tags: 'slow',
  }, async () => {
    expect(await violated(quorums(4, 2, 2), 15)).toBeUndefined();
  });
});

describe('--without-fault', () => {
  test("removes a kind from the scenario's faults", async () => {
    const set = [
      { path: 'faults', value: '[{at: 0s, action: crash, target: m1}, {at: 0s, action: pause, target: m1}]' },
    ];
    const without = (...withoutFaults: string[]) =>
      searchSpace({ scenario: undefined, set, invariants: [], withoutFaults });
    expect((await without('crash')).constraints.actions).toEqual(['pause']);
    await expect(without('crash', 'pause')).rejects.toThrow('no kind of fault is left');
  });

  test.each([
    ['--without-fault clok-drift', 'did you mean clock-drift?'],
    ['--without-fault crash --without store-term-first', 'cannot be combined'],
  ])('refuses %s', async (flags, message) => {
    const { exitCode, stderr } = await typed(`etcdsim check ${flags}`, emptyFolder());
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining(message)]);
  });
});

test('a lease that is renewed during its revocation, after a dropped membership change, is known behaviour', async () => {
  const schedule: Schedule = {
    seed: 760273962,
    settings: {
      voters: 5,
      clients: 1,
      tickMs: 100,
      electionTicks: 3,
      preVote: true,
      checkQuorum: true,
      snapshotCount: 10000,
      catchUpEntries: 4,
      maxInflight: 512,
      maxMessageBytes: 1048576,
      delayMs: 1,
      jitterMs: 0,
      fsyncMs: 1,
      balancer: 'round-robin',
      requestTimeoutMs: 2000,
      spares: 0,
      variant: { options: { election: 4, commit: 2, read: 2 }, name: 'flexible-quorums' },
      names: ['m1', 'm2', 'm3', 'm4', 'm5'],
    },
    runMs: 4200,
    steps: [
      { kind: 'client', atMs: 100, client: 0, ask: 'session', key: 1 },
      { kind: 'client', atMs: 2400, client: 0, ask: 'get-all', key: 0 },
      { kind: 'fault', atMs: 2400, action: 'crash', target: 'leader', forMs: 0, options: {} },
      { kind: 'fault', atMs: 3200, action: 'pause', target: 'leader', forMs: 1600, options: {} },
      {
        kind: 'fault',
        atMs: 3300,
        action: 'change-members',
        target: 'follower',
        forMs: 0,
        options: { change: 'remove' },
      },
    ],
  };
  const { violation, known } = await withPlugInFiles(
    [`${EXAMPLES}flexible-quorums.js`],
    undefined,
  )((plugIns) => runSchedule(schedule, { plugIns }));
  expect(violation).toBeUndefined();
  expect(known).toMatchObject({ property: 'Lease Lives Its Time', cause: expect.stringContaining('drops') });
});

const STALE = "export default { name: 'mine', summary: 'reads locally', decisions: { readsLocally: () => true } };\n";

test('replay rejects a changed or missing variant file unless --variant names a replacement', {
  tags: 'slow',
}, async () => {
  const folder = emptyFolder();
  const file = join(folder, 'mine.mjs');
  const code = (decision: string): string => STALE.replace('readsLocally: () => true', decision);
  writeFileSync(file, code('isCommitQuorum: () => true'));
  const checked = await typed(
    'etcdsim check --variant mine.mjs --set cluster.members=3 --seed 1 --format json',
    folder,
  );
  const { runs, counterexample } = JSON.parse(checked.stdout);
  expect(counterexample.steps.length).toBeLessThan(10);
  const replay = (more = '') => typed(`etcdsim replay counterexamples/seed-1-run-${runs}.json ${more}`, folder);
  expect(await replay()).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining('(variant mine)'),
    stderr: 'the same as recorded\n',
  });

  writeFileSync(file, code('isCommitQuorum: (member, { etcd }) => etcd'));
  const changed = await replay();
  expect([changed.exitCode, changed.stdout]).toEqual([2, '']);
  expect(changed.stderr).toMatch(/mine\.mjs, or a file that it imports, has changed/);

  renameSync(file, join(folder, 'fixed.mjs'));
  const missing = await replay();
  expect(missing.exitCode).toBe(2);
  expect(missing.stderr).toMatch(/needs the variant mine, but there is no file mine\.mjs/);
  expect(await replay('--variant fixed.mjs')).toMatchObject({ exitCode: 0, stdout: 'no violation\n' });
});

test('a sweep over variants notes that they do not represent etcd, and refuses to resume if their code changes', async () => {
  const folder = emptyFolder();
  writeFileSync(join(folder, 'mine.mjs'), STALE);
  copyFileSync(`${EXAMPLES}wan.yaml`, join(folder, 'wan.yaml'));
  const line = 'etcdsim sweep wan.yaml --set stop.after=1s --vary cluster.variant=etcd,mine.mjs --jobs 1 --out out';
  const { stdout, stderr } = await typed(`${line} --metrics lget_latency_mean --format json`, folder);
  const [stock, own] = JSON.parse(stdout);
  expect(own.cell).toEqual({ 'cluster.variant': 'mine' });
  expect(own.mean).toBeLessThan(stock.mean / 2);
  expect(stderr).toContain('note: results with the variant mine do not represent etcd');

  const journal = readFileSync(join(folder, 'out/cells.jsonl'), 'utf8');
  appendFileSync(join(folder, 'mine.mjs'), '// changed\n');
  const resumed = await typed(`${line} --resume`, folder);
  expect(resumed.exitCode).toBe(2);
  expect(resumed.stderr).toContain('the variant mine');
  expect(readFileSync(join(folder, 'out/cells.jsonl'), 'utf8')).toBe(journal);
});

test.each([
  [
    `verify hello --set 'cluster.variant=${EXAMPLES}lease-reads.js' --leave-out`,
    /expected etcd, found the variant lease-reads/,
  ],
  ['verify hello --set cluster.raft.read-only-option=lease-based', /expected etcd, found lease-based reads/],
  ['run hello --variant mine', /no variant "mine"; expected one of etcd/],
  [`run hello --variant '${EXAMPLES}election-priority.js'`, /is "witness" by default, expected one of m1, m2, m3/],
  [
    'run hello --set cluster.raft.read-only-option=lease-based --set cluster.raft.check-quorum=false',
    /expected check-quorum: true/,
  ],
])('etcdsim %s exits with a usage error', async (args, message) => {
  const folder = emptyFolder();
  const { exitCode, stderr } = await typed(`etcdsim ${args} --out out`, folder);
  expect(stderr).toMatch(message);
  expect([exitCode, existsSync(join(folder, 'out'))]).toEqual([2, false]);
});
