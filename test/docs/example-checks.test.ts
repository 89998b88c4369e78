// @module-tag long
/*
 * The checks that the manual and examples/ show to users must pass on correct code, and fail on a bug.
 *
 * Other tests cover the variants that break on purpose (tools/check/variants.test.ts), the passing pipelines for CI
 * (cli/assertions/assertions.test.ts), and the commands of the recipes (recipes.test.ts).
 */
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import { pages } from '../../scripts/docs.ts';
import { type Mutant, withMethod } from '../../src/checking/mutants/mutant.ts';
import { builtInProperties } from '../../src/checking/properties.ts';
import { mutantNamed } from '../../src/search/counterexample.ts';
import { explore } from '../../src/search/explore.ts';
import { withPlugInFiles } from '../../src/search/with-plug-ins.ts';
import { emptyFolder, typed } from '../cli/invoke.ts';

/** The code of every example, by file name. A block of code in a page gives its name in its first line. */
const EXAMPLES = new Map<string, string>();
for (const page of pages()) {
  for (const [, name, code] of readFileSync(page, 'utf8').matchAll(/^```m?js\n(?:\/\/ (\S+\.mjs)\n)?(.*?)^```/gms))
    EXAMPLES.set(name ?? `${page}, block ${EXAMPLES.size}`, code!);
}
for (const path of readdirSync('examples', { recursive: true, encoding: 'utf8' }))
  if (path.endsWith('.js')) EXAMPLES.set(basename(path), readFileSync(join('examples', path), 'utf8'));

const examplesOf = (kind: 'invariant' | 'variant'): string[] =>
  [...EXAMPLES].flatMap(([name, code]) => (code.includes(`export default ${kind}(`) ? name : []));

/** A project that has etcdsim installed, and a copy of each of these examples. */
function projectWith(...names: readonly string[]): string {
  const project = emptyFolder();
  mkdirSync(join(project, 'node_modules'));
  symlinkSync(resolve('.'), join(project, 'node_modules/etcdsim'), 'junction');
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
  for (const name of names) writeFileSync(join(project, name), EXAMPLES.get(name)!);
  return project;
}

const SHORT_SEARCH = '--seed 1 --runs 40 --jobs 1';

const APPLIES_TWICE: Mutant = {
  name: 'applies-twice',
  source: 'a member applies each batch of entries twice',
  property: 'State Machine Safety',
  overrides: withMethod('applier', 'add', (add) => (batch) => {
    add(Object.assign(batch, { entries: [...batch.entries, ...batch.entries] }));
  }),
};

const WITHOUT_DRIFT = `
name: without-drift
workload: { kind: idle }
stop: { after: 10s }
faults:
  - { at: 1s, action: partition, target: leader, for: 1s }
  - { at: 2s, action: pause, target: leader, for: 1s }
  - { at: 3s, action: crash, target: leader, for: 1s }
  - { at: 5s, action: move-leader, target: follower }
  - { at: 6s, action: change-members, target: leader }
`;

describe('the example invariants', () => {
  const BUGS: Readonly<Record<string, Mutant | undefined>> = {
    'applied-order-invariant.js': APPLIES_TWICE,
    'majority-on-disk.mjs': mutantNamed('commit-quorum-off-by-one'),
  };

  test('each have a bug to catch', () => {
    expect(examplesOf('invariant').sort()).toEqual(Object.keys(BUGS));
  });

  test.each(Object.keys(BUGS))('%s passes on unchanged etcd', { tags: 'slow' }, async (name) => {
    const { exitCode, stdout } = await typed(`etcdsim check --invariant ./${name} ${SHORT_SEARCH}`, projectWith(name));
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining('no violation')]);
  });

  test.each(Object.entries(BUGS))('%s catches its bug without the built-in properties', async (name, mutant) => {
    const withPlugIns = withPlugInFiles([join(projectWith(name), name)], undefined);
    const search = { seed: '1', runs: 40, coreRuns: 0, waived: builtInProperties(), mutant, withPlugIns };
    const { found } = await explore(search);
    expect(found?.violation.property).toBe(/property: '(.*)'/.exec(EXAMPLES.get(name)!)![1]);
  });
});

describe('the example variants', () => {
  /** The conditions under which the manual calls each variant safe. */
  const SAFE_WITH: Readonly<Record<string, string>> = {
    'election-priority.js': '--set "cluster.members=[a, b, witness]"',
    'flexible-quorums.js': '--set cluster.members=5',
    'lease-guard.js': '--without-fault clock-drift',
    'lease-reads.js': 'without-drift.yaml',
    'quick-commit.mjs': '',
    'ranked-timeouts.js': '--set cluster.raft.pre-vote=true',
  };

  test('all have conditions under which they are safe', () => {
    const copies = examplesOf('variant').filter((name) => name.includes(', block '));
    for (const name of copies)
      expect(Object.keys(SAFE_WITH).map((file) => EXAMPLES.get(file))).toContain(EXAMPLES.get(name));
    expect(
      examplesOf('variant')
        .filter((name) => !copies.includes(name))
        .sort(),
    ).toEqual(Object.keys(SAFE_WITH));
  });

  test.each(Object.entries(SAFE_WITH))(
    '%s passes a search with the arguments %j',
    { tags: 'slow' },
    async (name, conditions) => {
      const project = projectWith(name);
      writeFileSync(join(project, 'without-drift.yaml'), WITHOUT_DRIFT);
      const { exitCode, stdout, stderr } = await typed(
        `etcdsim check ${conditions} --variant ./${name} ${SHORT_SEARCH}`,
        project,
      );
      expect([exitCode, stdout], stderr).toEqual([0, expect.stringContaining('no violation')]);
    },
  );
});

test("the tutorial's assertion fails, as the page says, and passes without the crash", async () => {
  const command = /^ {4}(etcdsim run mine\.yaml --expect .*)$/m.exec(readFileSync('docs/tutorial.md', 'utf8'))![1]!;
  const folder = emptyFolder();
  writeFileSync(join(folder, 'mine.yaml'), readFileSync('examples/tutorial.yaml'));
  expect(await typed(command, folder)).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('failed: no_writes'),
  });
  expect(await typed(`${command} --set faults=[]`, folder)).toMatchObject({ exitCode: 0 });
});

test('the assertions of the example for CI fail if the configuration gets worse', { tags: 'slow' }, async () => {
  const run = await typed('etcdsim run examples/ci/cluster.yaml --set delay=50ms', '.');
  expect(run).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('failed: put_latency_p99') });
  const slowElections = '--failures leader-dies --set cluster.raft.election-timeout=5s --replications 2 --jobs 1';
  const drill = await typed(`etcdsim drill examples/ci/cluster.yaml ${slowElections}`, '.');
  expect(drill).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('failed: drill.leader-dies.no_writes') });
});
