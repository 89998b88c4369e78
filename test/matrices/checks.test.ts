// @module-tag long
/*
 * Puts a check that always fails in every place that accepts one, and runs every command and function that takes a scenario.
 * Each must fail, reject the check, or report that it skipped the check.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { commands } from '../../src/commands.ts';
import { explainRun, parseScenario, runScenario, runSweep } from '../../src/index.ts';
import { emptyFolder, invoke, type Outcome } from '../cli/invoke.ts';

const BASE = {
  name: 'checks',
  cluster: { leader: 'm1' },
  workload: { kind: 'open-loop', operations: 'put', rate: '5/s' },
  stop: { after: '2s' },
  expect: ['errors = 0'],
};

function fileWith(name: string, content: string | object): string {
  const file = join(emptyFolder(), name);
  writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content));
  return file;
}

/** Each check has a unique number in its name, because the library emits each warning only once. */
let lastNumber = 987_000;
const KINDS = {
  assertion: { key: 'expect', flag: '--expect', make: (number: number) => `operations > ${number}` },
  invariant: {
    key: 'plug-ins',
    flag: '--invariant',
    make: (number: number) =>
      fileWith(
        `never-${number}.mjs`,
        `export default { property: 'Never ${number}', meaning: 'false on purpose',
          start: () => ({ after: (event) => (event.kind === 'committed' ? 'it committed' : undefined) }) }`,
      ),
  },
};

interface Placed {
  readonly file?: object;
  readonly set?: Record<string, string>;
  readonly vary?: Record<string, string[]>;
  readonly flag?: string;
}

const inCase = (settings: object) => ({
  sweep: { axes: { design: { cases: { near: { delay: '1ms' }, far: { delay: '2ms', ...settings } } } } },
});
const PLACES: Record<string, (kind: { key: string; flag: string }, check: string) => Placed> = {
  'at the top level': ({ key }, check) => ({ file: { [key]: [check] } }),
  'in a case': ({ key }, check) => ({ file: inCase({ [key]: [check] }) }),
  'in a selected case': ({ key }, check) => ({ file: inCase({ [key]: [check] }), set: { design: 'far' } }),
  'in an axis': ({ key }, check) => ({ file: { sweep: { axes: { [key]: [[], [check]] } } } }),
  'in --vary': ({ key }, check) => ({ vary: { [key]: [JSON.stringify([check])] } }),
  'in --set': ({ key }, check) => ({ set: { [key]: JSON.stringify([check]) } }),
  'in its own flag': ({ flag }) => ({ flag }),
};
const CELLS = (['assertion', 'invariant'] as const).flatMap((kind) =>
  Object.keys(PLACES).map((place) => [kind, place] as const),
);

function placed(kind: keyof typeof KINDS, place: string) {
  const number = ++lastNumber;
  const check = KINDS[kind].make(number);
  return { number, check, ...PLACES[place]!(KINDS[kind], check) };
}

const BALANCERS = ['--vary', 'balancer=round-robin,pick-leader'];
const call = (...args: string[]) => invoke(...args, '--jobs', '1');

/** Each function receives the scenario file with its flags, and a new folder. The first word of its name is the command that takes the flags. */
const USES: Record<string, (scenario: string[], out: string) => Promise<Outcome>> = {
  run: (scenario) => call('run', ...scenario),
  sweep: (scenario) => call('sweep', ...scenario, ...BALANCERS),
  'sweep resumed': async (scenario, out) => {
    await call('sweep', ...scenario, ...BALANCERS, '--out', out);
    return call('sweep', ...scenario, ...BALANCERS, '--out', out, '--resume');
  },
  'sweep in a shard': (scenario, out) => call('sweep', ...scenario, ...BALANCERS, '--out', out, '--shard', '2/2'),
  'sweep and merge': async (scenario, out) => {
    const shard = await call('sweep', ...scenario, ...BALANCERS, '--out', out, '--shard', '1/1');
    // A violated invariant leaves nothing to merge.
    return /violated/.test(shard.stderr) ? shard : invoke('merge', out);
  },
  compare: (scenario) => call('compare', ...scenario, ...BALANCERS, '--replications', '2'),
  'compare designs': (scenario) =>
    call(
      'compare',
      fileWith('other.yaml', { ...BASE, ...inCase({}), name: 'other' }),
      ...scenario,
      '--replications',
      '2',
    ),
  drill: (scenario) => call('drill', ...scenario, '--failures', 'leader-dies', '--replications', '1'),
  limit: (scenario) => call('limit', ...scenario, '--vary', 'workload.value-size=100B..110B', '--replications', '1'),
  advise: (scenario) => call('advise', ...scenario, '--goal', 'latency'),
  check: (scenario, out) => call('check', ...scenario, '--runs', '1', '--core-runs', '1', '--seed', '1', '--out', out),
};

/** Why the other commands have no row. */
const WITHOUT_ROW = {
  'takes no scenario': ['replay', 'import', 'reproduce', 'list', 'schema', 'atlas', 'cache'],
  'simulates nothing': ['lint', 'playground'],
  'is a part of another row': ['merge'],
  'needs real servers or trained models': ['verify', 'forecast'],
};

const REGISTERED = commands({
  onInterrupt() {},
  setExitCode() {},
  setLastLine() {},
  revealed: (value) => value,
}).commands;

test('every command is either in the check matrix or excluded with a reason', () => {
  const covered = new Set([
    ...Object.keys(USES).map((name) => name.split(' ')[0]),
    ...Object.values(WITHOUT_ROW).flat(),
  ]);
  expect([...covered].sort()).toEqual(REGISTERED.map((command) => command.name()).sort());
});

describe.each(Object.keys(USES))('%s', (name) => {
  const { options } = REGISTERED.find((command) => command.name() === name.split(' ')[0])!;
  const takes = (flag: string) => options.some(({ long }) => long === flag);
  const applicable = CELLS.filter(([kind, place]) => {
    // For `limit`, --vary sets the search range.
    if (place === 'in --vary') return takes('--vary') && name !== 'limit';
    return place !== 'in its own flag' || takes(KINDS[kind].flag);
  });

  test('exits with 0 if all checks pass', async () => {
    expect(await USES[name]!([fileWith('true.yaml', BASE)], emptyFolder())).toMatchObject({ exitCode: 0 });
  });

  test('does not report a passing invariant as skipped', async () => {
    const invariant = fileWith(
      'holds.mjs',
      "export default { property: 'Holds', meaning: 'always true', start: () => ({ after() {} }) }",
    );
    const { exitCode, stderr } = await USES[name]!(
      [fileWith('true.yaml', { ...BASE, 'plug-ins': [invariant] })],
      emptyFolder(),
    );
    expect(exitCode).toBe(0);
    expect(stderr).not.toContain('skipped: the invariant');
  });

  test.each(applicable)('does not silently ignore a failing %s %s', { tags: 'slow' }, async (kind, place) => {
    const { number, check, file, set = {}, vary = {}, flag } = placed(kind, place);
    const scenario = [
      fileWith('false.yaml', { ...BASE, ...file }),
      ...Object.entries(set).flatMap(([path, value]) => ['--set', `${path}=${value}`]),
      ...Object.entries(vary).flatMap(([path, values]) => ['--vary', `${path}=${values}`]),
      ...(flag ? [flag, check] : []),
    ];
    const { exitCode, stdout, stderr } = await USES[name]!(scenario, emptyFolder());
    const lines = `${stdout}${stderr}`.split('\n').filter((line) => line.includes(String(number)));
    // `limit` reports assertions in different words, and exits with 0 even if every value fails.
    if (!stdout.includes('The scenario fails at every value')) {
      expect(lines.join('\n'), stdout + stderr).toMatch(/fail|violated|skipped|cannot be checked/);
    }
    // These commands run every cell, so they must evaluate every check.
    if (/^(sweep|sweep resumed|compare|compare designs)$/.test(name)) expect(exitCode).toBe(1);
    else expect(exitCode).toBeLessThan(3);
  });
});

test.each([
  ['--balancer', 'round-robin'],
  ['--history', fileURLToPath(new URL('../released/1.3.0-8d29f51f/history.jsonl', import.meta.url))],
])('check %s reports that it skipped the invariant', async (flag, value) => {
  const { number, check } = placed('invariant', 'in its own flag');
  const outcome = await invoke('check', flag, value, '--invariant', check, '--runs', '1');
  expect(outcome).toMatchObject({ exitCode: 0, stderr: expect.stringMatching(`skipped: the invariant .*${number}`) });
});

describe('the library', () => {
  afterEach(() => vi.restoreAllMocks());
  const FUNCTIONS: Record<string, (text: string, changes: Required<Pick<Placed, 'set' | 'vary'>>) => unknown> = {
    runScenario: (text, { set }) => runScenario(parseScenario(text), { set }),
    explainRun: (text, { set }) => explainRun(parseScenario(text, { set })),
    runSweep: (text, changes) => runSweep(text, { ...changes, jobs: 1 }),
  };
  for (const [name, use] of Object.entries(FUNCTIONS)) {
    const applicable = CELLS.filter(
      ([, place]) => place !== 'in its own flag' && (place !== 'in --vary' || name === 'runSweep'),
    );
    test.each(applicable)(`${name} warns once about a failing %s %s`, async (kind, place) => {
      const warnings = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
      const { number, file, set = {}, vary = {} } = placed(kind, place);
      for (const _ of [1, 2]) await use(JSON.stringify({ ...BASE, ...file }), { set, vary });
      expect(warnings.mock.calls.filter(([text]) => String(text).includes(String(number)))).toHaveLength(1);
    });
  }
});
