// @module-tag long
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { emptyFolder, typed } from '../../cli/invoke.ts';

test.each([
  ['--runs 8 --core-runs 1600', undefined],
  ['--set cluster.raft.read-only-option=lease-based --set cluster.members=3', 'Linearizability'],
])('check %s prints identical output with one thread and with three', { tags: 'slow' }, async (args, violated) => {
  const check = async (jobs: number) =>
    (await typed(`etcdsim check ${args} --seed 1 --jobs ${jobs} --format json`, emptyFolder())).stdout;
  const alone = await check(1);
  const { coverage, counterexample } = JSON.parse(alone);
  expect(coverage.runs).toBeGreaterThan(0);
  expect(counterexample?.violation.property).toBe(violated);
  expect(await check(3)).toBe(alone);
});

test('a passing check lists the events that it never reached and the levels that it left out', async () => {
  const { stdout, exitCode } = await typed('etcdsim check leader-crash --runs 1 --seed 1', emptyFolder());
  expect(exitCode).toBe(0);
  expect(stdout).toMatch(/^never reached: .*membership changes/m);
  expect(stdout.replace(/\s+/g, ' ')).toMatch(/no run could have violated them: .*A Change Ends/);
  expect(stdout).toMatch(/^left out: the Raft core, since/m);
});

test('a passing check lists faults that were never injected separately from events that were never reached', async () => {
  const { stdout } = await typed('etcdsim check --runs 1 --core-runs 20 --seed 1 --jobs 1 --details', emptyFolder());
  expect(stdout).toMatch(/^kinds of faults that no run injected: [^:]*\srestart\b/m);
  expect(stdout).not.toMatch(/^never reached: .*restart/m);
  expect(stdout).toMatch(/^precautions .*store-term-first/m);
});

test('check warns only about settings that have no effect, even if they are given by short name', async () => {
  const settings = '--set members=5 --set pre-vote=false --set delay=1ms --set disk=slow';
  const { stderr } = await typed(`etcdsim check ${settings} --runs 0 --core-runs 1 --seed 1 --jobs 1`, emptyFolder());
  expect(stderr.match(/--set \S+ has no effect/g)).toEqual(['--set cluster.disk has no effect']);
});

test('check --history and check --balancer warn about options that they ignore', async () => {
  const folder = emptyFolder();
  const history = join(process.cwd(), 'test/checking/history/full-quota.jsonl');
  writeFileSync(join(folder, 'history.jsonl'), readFileSync(history));
  const ignoredBy = async (mode: string) => {
    const { stderr } = await typed(`etcdsim check ${mode}`, folder);
    return [...stderr.matchAll(/^warning: (\S+) has no effect with/gm)].map(([, flag]) => flag);
  };
  const options = '--out here --details --runs 1 --seed 1';
  expect(await ignoredBy(`--history history.jsonl ${options}`)).toEqual(['--out', '--details', '--runs', '--seed']);
  expect(await ignoredBy(`--balancer round-robin ${options}`)).toEqual(['--out', '--details']);
  expect(await ignoredBy('--history history.jsonl')).toEqual([]);
});

test('a passing check lists the stable-leader properties unless they are waived or the variant does not opt in', {
  tags: 'slow',
}, async () => {
  const folder = emptyFolder();
  for (const [name, optIn] of [
    ['plain', ''],
    ['stable', 'stableLeader: true,'],
    ['wrong', "stableLeader: 'yes',"],
  ])
    writeFileSync(
      join(folder, `${name}.mjs`),
      `export default { name: 'mine', summary: 'as etcd', ${optIn} decisions: {} };`,
    );
  const check = 'etcdsim check --runs 0 --core-runs 30 --set pre-vote=true --set check-quorum=true --seed 1 --jobs 1';
  const passWith = async (options: string) => (await typed(`${check} ${options}`, folder)).stdout.replace(/\s+/g, ' ');
  expect(await passWith('--waive a-leader-stays')).toMatch(/stable leader \(3\).*not checked: A Leader Stays/);
  expect(await passWith('--waive leader-steps-down')).toContain(
    'waived, and so not checked: Leader Steps Down, A Deaf Leader Is Replaced',
  );
  expect(await passWith('--variant ./stable.mjs')).toContain('stable leader (4)');
  const plain = await passWith('--variant ./plain.mjs');
  expect(plain).toContain('the variant can opt in with stableLeader: true');
  expect(plain).not.toMatch(/stable leader \(|A Leader Stays/);
  expect(await typed(`${check} --variant ./wrong.mjs`, folder)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('expected true or false'),
  });
});

test('a passing check prints a short summary with its precautions, and --details adds tables', {
  tags: 'slow',
}, async () => {
  const check = 'etcdsim check --runs 4 --seed 1 --jobs 1';
  const { stdout } = await typed(check, emptyFolder());
  expect(stdout.split('\n').length).toBeLessThanOrEqual(20);
  expect(stdout).toMatch(/^precautions .*: 10$/m);
  expect(stdout).toMatch(/^kinds of faults that no run injected: \d+$/m);
  expect((await typed(`${check} --details`, emptyFolder())).stdout).toMatch(/distinct states.*Election Safety/s);
});

test('a waived property is not checked, and replay --fixed refuses to confirm its fix', { tags: 'slow' }, async () => {
  const folder = emptyFolder();
  const check = 'etcdsim check --without keep-one-voter --core-runs 120 --seed 1 --jobs 1 --format json';
  expect(JSON.parse((await typed(check, folder)).stdout).counterexample.violation.property).toBe('No Panic');
  const { stdout, exitCode } = await typed(`${check} --waive no-panic`, folder);
  expect(exitCode).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({
    waived: ['No Panic'],
    properties: expect.not.arrayContaining(['No Panic']),
  });
  const file = readdirSync(join(folder, 'counterexamples')).find((name) => name.endsWith('.json'));
  expect(await typed(`etcdsim replay counterexamples/${file} --fixed --waive no-panic`, folder)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('waived'),
  });
});

test('check --time ends the search after both levels have run', { tags: 'slow' }, async () => {
  expect(await typed('etcdsim check --time 1s --seed 1 --jobs 1', emptyFolder())).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/of complete members and \d+ runs of the Raft core/),
  });
});

test("the counterexample for Raft's Figure 8 replays as recorded, and passes with --fixed", {
  tags: 'slow',
}, async () => {
  const folder = emptyFolder();
  await typed('etcdsim check --mutant commits-older-terms --jobs 1', folder);
  const replay = 'etcdsim replay counterexamples/commits-older-terms.json';
  expect(await typed(replay, folder)).toMatchObject({ exitCode: 1, stderr: 'the same as recorded\n' });
  expect(await typed(`${replay} --fixed`, folder)).toMatchObject({ exitCode: 0, stdout: 'no violation\n' });
});

test('replay compares the property, the time and the member of a violation, but not its text', async () => {
  const folder = emptyFolder();
  const stored = JSON.parse(readFileSync('examples/precautions/store-term-first.json', 'utf8'));
  const verdictWith = async (changes: object): Promise<string> => {
    writeFileSync(
      join(folder, 'found.json'),
      JSON.stringify({ ...stored, violation: { ...stored.violation, ...changes } }),
    );
    return (await typed('etcdsim replay found.json', folder)).stderr;
  };
  expect(await verdictWith({ text: 'as an earlier release put it' })).toBe('the same as recorded\n');
  for (const changes of [{ atUs: 1 }, { member: 'm7' }])
    expect(await verdictWith(changes)).toMatch(/^the same property is violated, but not as recorded/m);
  expect(await verdictWith({ property: 'Election Safety' })).toMatch(/^not the same as recorded/m);
});

test('replay --fixed rejects a Lease Ends counterexample that does not wait for leases to expire', {
  tags: 'slow',
}, async () => {
  const folder = emptyFolder();
  await typed('etcdsim check --mutant leases-never-expire --core-runs 0 --jobs 1', folder);
  const file = join(folder, 'counterexamples/leases-never-expire.json');
  expect((await typed(`etcdsim replay ${file} --fixed`, folder)).exitCode).toBe(0);

  const stored = JSON.parse(readFileSync(file, 'utf8'));
  writeFileSync(file, JSON.stringify({ ...stored, schedule: { ...stored.schedule, awaitsLeases: undefined } }));
  expect(await typed(`etcdsim replay ${file} --fixed`, folder)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('did not judge Lease Ends'),
  });
  expect(await typed(`etcdsim replay ${file}`, folder)).toMatchObject({ exitCode: 1, stdout: 'no violation\n' });
});

test('replay --fixed rejects a counterexample whose invariant has been renamed', { tags: 'slow' }, async () => {
  const folder = emptyFolder();
  const write = (property: string, result: string) =>
    writeFileSync(
      join(folder, 'mine.mjs'),
      `export default { property: '${property}', meaning: 'is mine', start: () => ({ after: () => ${result} }) };`,
    );
  write('Mine', "'always'");
  await typed('etcdsim check --invariant ./mine.mjs --core-runs 0 --runs 1 --seed 1 --jobs 1', folder);
  const replay = `etcdsim replay counterexamples/${readdirSync(join(folder, 'counterexamples')).find((name) => name.endsWith('.json'))} --fixed`;

  write('Mine', 'undefined');
  expect((await typed(replay, folder)).exitCode).toBe(0);
  write('Other', 'undefined');
  expect(await typed(replay, folder)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('no invariant of that name'),
  });
});

test('the diagram of a stale read uses the same client names as the steps and the violation', {
  tags: 'slow',
}, async () => {
  const folder = emptyFolder();
  await typed('etcdsim check --mutant reads-served-locally --core-runs 0 --jobs 1', folder);
  const read = (ending: string) => readFileSync(join(folder, `counterexamples/reads-served-locally.${ending}`), 'utf8');
  const { violation, steps } = JSON.parse(read('json'));
  const calls = [...violation.text.matchAll(/(client\d): (\w+)/g)];
  expect(calls).toHaveLength(2);
  // A violation may also involve the calls that every client makes after the steps.
  for (const client of steps.join().match(/client\d/g)) expect(read('mmd')).toContain(`Note over ${client}: `);
  for (const [call, client] of calls) {
    expect(read('mmd')).toContain(`Note over ${call}`);
    expect(read('mmd')).toMatch(new RegExp(`m\\d->>${client}: `));
  }
});

test.each([
  '--runs 0 --core-runs 0',
  'leader-crash --runs 0',
  '--core-runs -1',
  '--time 5',
  '--waive no-such-property',
  '--waive no-panic --mutant all',
  '--time 1s --history a.log',
])('check %s exits with a usage error', async (args) => {
  expect(await typed(`etcdsim check ${args}`, emptyFolder())).toMatchObject({ exitCode: 2, stdout: '' });
});

test("a mutant's counterexample shows the faulty commit, names its diagram, and ends with the result", {
  tags: 'slow',
}, async () => {
  const folder = emptyFolder();
  const { stdout } = await typed(
    'etcdsim check --mutant commits-older-terms --runs 0 --core-runs 500 --jobs 1',
    folder,
  );
  const [, entry] = /without (index \d+ of term \d+)/.exec(stdout)!;
  expect(stdout).toContain(`commits ${entry}, as the leader of term`);
  const [, diagram] = /^diagram: (.*)/m.exec(stdout)!;
  expect(readFileSync(join(folder, diagram!), 'utf8')).toContain(`commits ${entry}`);
  expect(stdout).toMatch(/\n\nmutant killed: Leader Completeness is violated in run \d+ of the Raft core\n$/);
});

test('the check of a balancer ends with the number of rules that it follows', async () => {
  const { stdout } = await typed('etcdsim check --balancer round-robin --runs 1', emptyFolder());
  expect(stdout).toMatch(/\n\nround-robin follows all 14 rules\n$/);
});
