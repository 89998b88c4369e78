import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { openCache } from '../../src/host/cache/cache.ts';
import { usageOf } from '../../src/host/cache/store.ts';
import { parseScenario, runScenario, runSweep } from '../../src/library.ts';
import { spawnSync } from '../processes.ts';
import { page } from '../tools/import/pages.ts';
import { emptyFolder, inFolder, invoke, invokeBuilt, type Outcome, resultsIn, start } from './invoke.ts';

let folder: string;
beforeEach(() => {
  folder = emptyFolder();
  vi.stubEnv('ETCDSIM_CACHE', join(folder, 'cache'));
});
afterEach(() => vi.unstubAllEnvs());

const SHORT = ['hello', '--set', 'workload.count=5'];
const DELAY = 'network.members.egress.delay';
const usage = () => usageOf(openCache()!);

/** Checks that a command prints the same results with and without the cache. @returns its message about cached runs */
async function sameBytes(...args: string[]): Promise<string | undefined> {
  const [cached, computed] = [await invoke(...args), await invoke(...args, '--no-cache')];
  expect([cached.exitCode, cached.stdout]).toEqual([0, computed.stdout]);
  expect(computed.stderr).not.toContain('cached');
  return /^.* cached$/m.exec(cached.stderr)?.[0];
}

describe('the cache on the command line', () => {
  test.each([
    [['run', ...SHORT, '--format', 'json'], 'the run was cached'],
    [['run', ...SHORT, '--openmetrics', '-', '--start-time', '2026-01-01T00:00:00Z'], 'the run was cached'],
    [['sweep', ...SHORT, '--replications', '3', '--format', 'json'], '3 of 3 runs were cached'],
    [
      ['compare', ...SHORT, '--vary', 'client.balancer=round-robin,random', '--replications', '2'],
      '4 of 4 runs were cached',
    ],
    [
      ['drill', 'hello', '--failures', 'leader-dies', '--replications', '1', '--format', 'json'],
      '2 of 2 runs were cached',
    ],
    [
      ['reproduce', 'paused', '--replications', '1', '--format', 'json'],
      expect.stringMatching(/^(\d+) of \1 runs|the run/),
    ],
  ])('a repeated command uses the cache and prints the same results: %j', { tags: 'long' }, async (args, line) => {
    const first = await invokeBuilt(args);
    const second = await start(args).ended;
    expect(second.stdout).toBe(first.stdout);
    expect(/^.* cached$/m.exec(second.stderr)?.[0]).toEqual(line);
  });

  const POLICIES = 'sweep.axes={ client.balancer: [pick-leader, { name: pick-leader-forecast, model: oracle }] }';

  test.each([
    ['advise', [...SHORT, '--set', 'cluster.members=1', '--goal', 'outage', '--jobs', '1']],
    ['import', ['metrics.txt']],
    ['forecast value', [...SHORT, '--set', POLICIES, '--replications', '2', '--jobs', '1']],
  ])('%s takes all its runs from the cache when it is repeated', { tags: 'long' }, async (command, args) => {
    writeFileSync(join(folder, 'metrics.txt'), page({ member: 'a', isLeader: true, fsyncs: 100 }));
    const run = () => inFolder(folder, () => invoke(...command.split(' '), ...args));
    const [first, second] = [await run(), await run()];
    expect([first.exitCode, second.exitCode], first.stderr).toEqual([0, 0]);
    expect(second.stdout).toBe(first.stdout);
    expect(second.stderr).toMatch(/^(?:the run was|(\d+) of \1 runs were) cached$/m);
  });

  test('a renamed scenario uses the cache and writes the same files as an uncached run', async () => {
    await invoke('run', ...SHORT, '--out', join(folder, 'first'), '--requests');
    const renamed = ['run', ...SHORT, '--set', 'name=other', '--requests', '--out'];
    expect((await invoke(...renamed, join(folder, 'cached'))).stderr).toContain('the run was cached');
    await invoke(...renamed, join(folder, 'computed'), '--no-cache');
    expect(resultsIn(join(folder, 'cached'))).toEqual(resultsIn(join(folder, 'computed')));
  });

  test('a sweep computes only the runs that are not cached', { tags: 'long' }, async () => {
    const sweep = (delays: string, ...more: string[]) =>
      sameBytes('sweep', ...SHORT, '--vary', `${DELAY}=${delays}`, '--format', 'json', ...more);
    expect(await sweep('1ms,2ms', '--replications', '2')).toBeUndefined();
    expect(await sweep('1ms,2ms', '--replications', '3')).toBe('4 of 6 runs were cached');
    expect(await sweep('3ms,0.002s,1ms', '--replications', '3')).toBe('6 of 9 runs were cached');
    expect(await sweep('1ms', '--until', 'wait: 50%')).toBe('3 of 15 runs were cached');
    expect(await sweep('1ms', '--until', 'wait: 0.001%', '--replications', '17')).toBe('15 of 17 runs were cached');
  });

  test('damaged entries are recomputed and replaced', async () => {
    const sweep = ['sweep', ...SHORT, '--replications', '3'];
    await invoke(...sweep);
    const file = join(folder, 'cache/runs', readdirSync(join(folder, 'cache/runs')).sort()[0]!);
    writeFileSync(file, readFileSync(file).subarray(0, -1));
    expect([await sameBytes(...sweep), await sameBytes(...sweep)]).toEqual([
      '2 of 3 runs were cached',
      '3 of 3 runs were cached',
    ]);
  });

  test('editing a plug-in invalidates its cached run', { tags: 'long' }, async () => {
    const file = join(folder, 'one.mjs');
    const outcomes: Outcome[] = [];
    for (const place of [0, 0, 1]) {
      const pick = `() => ({ kind: 'complete', subconnection: ready[${place}] ?? ready[0] })`;
      writeFileSync(file, `export default { name: 'one', summary: 'one', newPicker: (ready) => ({ pick: ${pick} }) };`);
      outcomes.push(await invoke('run', ...SHORT, '--balancer', file));
    }
    expect(outcomes.map(({ stderr }) => stderr)).toEqual(['', 'the run was cached\n', '']);
    expect(outcomes.map(({ stdout }) => stdout === outcomes[0]!.stdout)).toEqual([true, true, false]);
  });

  test('a run succeeds with a warning if the cache is not writable', async () => {
    writeFileSync(join(folder, 'cache'), 'a file');
    const { exitCode, stderr } = await invoke('run', ...SHORT);
    expect([exitCode, stderr]).toEqual([
      0,
      expect.stringMatching(/^warning: one run could not be cached in .*cache; /),
    ]);
  });

  test.each(['on', '1', 'true', 'YES'])('ETCDSIM_CACHE=%s enables the cache in its default folder', (value) => {
    vi.stubEnv('XDG_CACHE_HOME', folder);
    vi.stubEnv('ETCDSIM_CACHE', value);
    expect(openCache()?.folder).toBe(join(folder, 'etcdsim'));
  });

  test('an invalid ETCDSIM_CACHE_SIZE is rejected', async () => {
    vi.stubEnv('ETCDSIM_CACHE_SIZE', 'plenty');
    const { exitCode, stderr } = await invoke('run', ...SHORT);
    expect([exitCode, stderr]).toEqual([
      2,
      expect.stringMatching(/^error: ETCDSIM_CACHE_SIZE: expected a size.*\nhint: /),
    ]);
  });

  test('the cache command reports the location and size, and can clear the cache', async () => {
    await invoke('run', ...SHORT, '--no-cache');
    await invoke('sweep', ...SHORT, '--replications', '2');
    const shown = async (...args: string[]) => JSON.parse((await invoke('cache', ...args, '--format', 'json')).stdout);
    expect(await shown()).toEqual({ folder: join(folder, 'cache'), runs: 2, bytes: 8192, limitBytes: 500e6 });
    expect(await shown('clear')).toMatchObject({ runs: 0, bytes: 0 });
  });
});

describe('the cache across processes', { tags: 'long' }, () => {
  const sweep = (replications: number) => ['sweep', ...SHORT, '--replications', `${replications}`, '--format', 'json'];

  test('keeps the finished runs of a sweep that was killed', async () => {
    // One job makes the runs finish in order. With two threads, either one may be far ahead.
    const { child, ended } = start([...sweep(5000), '--jobs', '1']);
    while (usage().entries < 5) await setTimeout(20);
    child.kill('SIGKILL');
    await ended;
    const { stdout, stderr } = await start(sweep(3)).ended;
    expect([stdout, stderr]).toEqual([(await invoke(...sweep(3), '--no-cache')).stdout, '3 of 3 runs were cached\n']);
  });

  test('stays within its size limit and gives correct results when concurrent sweeps overfill it', {
    tags: 'slow',
  }, async () => {
    vi.stubEnv('ETCDSIM_CACHE_SIZE', '32KiB');
    const outcomes = await Promise.all([1, 2, 3].map(() => start(sweep(16)).ended));
    const { stdout } = await invoke(...sweep(16), '--no-cache');
    expect(outcomes).toEqual(
      outcomes.map(() => ({ exitCode: 0, stdout, stderr: expect.not.stringContaining('warning') })),
    );
    expect(usage().bytes).toBeGreaterThan(0);
    expect(usage().bytes).toBeLessThanOrEqual(32 * 1024);
  });
});

describe('the library', () => {
  const TEXT = 'name: a\nworkload: { kind: sequential, operations: put, count: 5 }';

  test('returns a cached run with its metric registries still available', () => {
    const renamed = parseScenario(TEXT, { set: { name: 'b' } });
    const { registries, ...computed } = runScenario(renamed, { cache: false });
    expect(usage().entries).toBe(0);
    runScenario(parseScenario(TEXT));
    const cached = runScenario(renamed);
    expect(Object.getOwnPropertyDescriptor(cached, 'registries')?.get).toBeDefined();
    expect(cached).toMatchObject(computed);
    expect(cached.registries.map(({ member }) => member)).toEqual(registries.map(({ member }) => member));
    expect(runScenario(renamed, { history: true }).history).toHaveLength(5);
    expect(usage().entries).toBe(1);
  });

  test('runs in a process that may not write files', { tags: 'long' }, () => {
    const permission = process.allowedNodeEnvironmentFlags.has('--permission')
      ? 'permission'
      : 'experimental-permission';
    const program = `const { parseScenario, runScenario } = require(${JSON.stringify(resolve('dist/program/library.cjs'))});
      console.log(runScenario(parseScenario(${JSON.stringify(TEXT)})).result.metrics.errors.value);`;
    const args = [`--${permission}`, '--allow-fs-read=*', '--eval', program];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
    expect([status, stdout], stderr).toEqual([0, '0\n']);
  });

  test('shares cached sweep runs with the command line', async () => {
    await runSweep(TEXT, { replications: 3, jobs: 1, cache: false });
    await runSweep(TEXT, { replications: 2, jobs: 1 });
    writeFileSync(join(folder, 'a.yaml'), TEXT);
    expect(await sameBytes('sweep', join(folder, 'a.yaml'), '--replications', '3')).toBe('2 of 3 runs were cached');
  });
});
