import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { stringify } from 'yaml';
import type { CellResult } from '../../../src/analysis/judging/cell.ts';
import { runsToJudge } from '../../../src/cli/assertions/drill-assertions.ts';
import { loadScenario, readScenario } from '../../../src/cli/scenario-file.ts';
import type { CaseRuns } from '../../../src/host/jobs/study.ts';
import { SEEDS, Sometimes } from '../../seeds.ts';
import { emptyFolder, inFolder, inShell, invoke, type Outcome, typed } from '../invoke.ts';

const SMALL = {
  name: 'small',
  cluster: { members: 3, leader: 'm1' },
  network: { members: { egress: { delay: '5ms', jitter: '2ms' } } },
  workload: { kind: 'sequential', operations: 'put', count: 8 },
};
const IMPOSSIBLE = 'put_latency_max < 1ms';

const BALANCER = `import { offset } from './offset.mjs';
export default { name: 'mine', summary: 'any member', newPicker: (ready, env) => ({
  pick: () => ({ kind: 'complete', subconnection: ready[(env.stream('pick').below(2) + offset) % ready.length] }),
}) };`;
const PLUG_INS = { 'own code/mine.mjs': BALANCER, 'own code/offset.mjs': 'export const offset = 1;' };

/** A new folder with these files. Objects are written as YAML. */
function folderWith(files: Readonly<Record<string, string | object>>): string {
  const folder = emptyFolder();
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), typeof content === 'string' ? content : stringify(content));
  }
  return folder;
}

const invokeIn = (folder: string, ...args: readonly string[]): Promise<Outcome> =>
  inFolder(folder, () => invoke(...args));

/** The printed commands as a user would copy them. */
function commandsIn(stderr: string): readonly string[] {
  return [...stderr.matchAll(/^ *repeat: (.*)$/gm)].map(([, command]) => command!);
}

const oneLine = (text: string): string => text.replace(/\s+/g, ' ');

function runsIn(folder: string): readonly CellResult[] {
  const lines = readFileSync(join(folder, 'cells.jsonl'), 'utf8').trim().split('\n');
  return lines.map((line) => JSON.parse(line)).filter((line) => 'index' in line);
}

const AWKWARD_NAMES = [
  "it's $HOME and a rather long name, so that the command is wider than the terminal",
  'a "b" `c` \\ d',
  'x=1; y & *',
  '3.10',
  'größer (ü) #1 !!',
];

const drawnSweep = fc.record({
  file: fc.constantFrom<string>('plain.yaml', "Bob's $1 file.yaml", 'sub folder/a;b.yaml'),
  cases: fc.option(fc.shuffledSubarray(AWKWARD_NAMES, { minLength: 2, maxLength: 2 }), { freq: 4 }),
  hasSamples: fc.boolean(),
  axis: fc.constantFrom<readonly string[]>(
    [],
    ['--vary', 'members=3,5'],
    ['--vary', 'seed=7,other'],
    ['--vary', 'balancer=pick-leader,./own code/mine.mjs'],
    ['--vary', 'balancer=round-robin,pick-leader', '--set', 'poll-interval=2s'],
    [
      '--vary',
      'workload={kind: sequential, operations: put, count: 5},{kind: closed-loop, operations: put, count: 9, clients: 2}',
    ],
  ),
  flags: fc.subarray([
    ['--seed', 'word'],
    ['--set', 'cluster.disk=slow'],
    ['--set', 'faults=[{at: 1ms, action: crash, target: m3}]'],
  ]),
  shards: fc.integer({ min: 1, max: 2 }),
});

describe('the repeat command for a failed assertion', () => {
  test('reproduces the worst run of any sweep when pasted into a shell', {
    tags: ['bash', 'slow'],
  }, async () => {
    // Tests print long lines by default. At the usual width, too, a long command has to stay on one line.
    vi.stubEnv('ETCDSIM_COLUMNS', '100');
    onTestFinished(() => void vi.unstubAllEnvs());
    const sometimes = new Sometimes('case', 'sample', 'merge', 'plug-in', 'later replication', 'long line');
    const everything = {
      file: "Bob's $1 file.yaml",
      cases: AWKWARD_NAMES.slice(0, 2),
      hasSamples: true,
      axis: ['--vary', 'balancer=./own code/mine.mjs,pick-leader'],
      flags: [],
      shards: 2,
    };
    const property = fc.property(drawnSweep, async ({ file, cases, hasSamples, axis, flags, shards }) => {
      const design = cases && { cases: { [cases[0]!]: { delay: '9ms' }, [cases[1]!]: { 'cluster.leader': 'm2' } } };
      const axes = { ...(design && { design }), ...(hasSamples && { 'network.members.egress.jitter': '1ms..9ms' }) };
      const sweep = { replications: 3, axes, ...(hasSamples && { samples: 2 }) };
      const folder = folderWith({ ...PLUG_INS, [file]: { ...SMALL, sweep, expect: [IMPOSSIBLE] } });

      // Run the sweep, whole or in shards.
      const args = ['sweep', file, ...axis, ...flags.flat(), '--jobs', '1'];
      for (let i = 1; shards > 1 && i <= shards; i++) {
        const shard = await invokeIn(folder, ...args, '--shard', `${i}/${shards}`, '--out', `parts/${i}`);
        expect(shard.exitCode, shard.stderr).toBe(1);
      }
      const swept = await invokeIn(folder, ...(shards > 1 ? ['merge', 'parts'] : args), '--out', 'out');
      expect(swept.exitCode, swept.stderr).toBe(1);
      const latencyOf = ({ metrics }: CellResult): number => metrics['put_latency_max']!.value;
      const worst = runsIn(join(folder, 'out')).reduce((a, b) => (latencyOf(b) > latencyOf(a) ? b : a));

      // Paste the command.
      const commands = commandsIn(swept.stderr);
      expect(commands, swept.stderr).toHaveLength(1);
      const repeated = await inShell(`${commands[0]} --format json`, { cwd: folder });
      expect(repeated.exitCode, repeated.stderr).toBe(1);
      expect(JSON.parse(repeated.stdout).metrics).toEqual(worst.metrics);
      expect(repeated.stderr.match(/^failed: .*/gm)).toEqual([`failed: ${IMPOSSIBLE}`]);

      sometimes.saw('case', cases !== null);
      sometimes.saw('sample', hasSamples);
      sometimes.saw('merge', shards > 1);
      sometimes.saw('plug-in', commands[0]!.includes('mine.mjs'));
      sometimes.saw('later replication', worst.replication > 0);
      sometimes.saw('long line', commands[0]!.length > 100);
    });
    await fc.assert(property, { seed: SEEDS[0]!, numRuns: 12, examples: [[everything]], endOnFailure: true });
    expect(sometimes.missing()).toEqual([]);
  });

  test('appears once per failed assertion, on stderr and in JUnit', async () => {
    const folder = folderWith({ 's.yaml': { ...SMALL, expect: [IMPOSSIBLE, 'errors = 0'] } });
    const args = ['--replications', '3', '--expect', 'operations > 100', '--junit', 'j.xml'];
    const { stderr } = await invokeIn(folder, 'sweep', 's.yaml', ...args);
    expect(commandsIn(stderr)).toEqual([
      expect.stringMatching(/^etcdsim run s.yaml --seed 1 --replication \d --expect "put_latency_max < 1ms"$/),
      'etcdsim run s.yaml --seed 1 --replication 0 --expect "operations > 100"',
    ]);
    expect(readFileSync(join(folder, 'j.xml'), 'utf8').match(/^repeat: etcdsim run s.yaml/gm)).toHaveLength(2);
  });

  test("applies the cell's values after --fault has added its fault, as the sweep did", {
    tags: 'slow',
  }, async () => {
    const fault =
      "export default { name: 'slow', summary: 'delays', inject: (env, { address }) => env.network.disturbEgress(address.host, { delayUs: 50000 }) };";
    const folder = folderWith({ 'slow.mjs': fault, 'sub/s.yaml': SMALL });
    const args = ['--fault', './slow.mjs', '--vary', 'faults[0].at=1ms,20ms', '--expect', IMPOSSIBLE, '--out', 'out'];
    const { stderr } = await invokeIn(folder, 'sweep', 'sub/s.yaml', ...args);
    const repeated = await typed(`${oneLine(commandsIn(stderr)[0]!)} --format json`, folder);
    expect(runsIn(join(folder, 'out')).map(({ metrics }) => metrics)).toContainEqual(
      JSON.parse(repeated.stdout).metrics,
    );
  });

  test('names the scenario file and the cell of each design in a comparison', async () => {
    const folder = folderWith({ 'a.yaml': SMALL, 'b.yaml': { ...SMALL, name: 'b', seed: 5 } });
    const args = ['--vary', 'delay=1ms,50ms', '--replications', '1', '--expect', 'put_latency < 100ms'];
    const { stderr } = await invokeIn(folder, 'compare', 'a.yaml', 'b.yaml', ...args);
    const rest = '--replication 0 --expect "put_latency < 100ms"';
    expect(commandsIn(stderr).map(oneLine)).toEqual([
      `etcdsim run a.yaml --set network.members.egress.delay=50ms --seed 1 ${rest}`,
      `etcdsim run b.yaml --set network.members.egress.delay=50ms --seed 5 ${rest}`,
    ]);
  });

  test('runs the smallest drill that includes the failing run', { tags: 'slow' }, async () => {
    const folder = folderWith({
      's.yaml': { ...SMALL, workload: { kind: 'open-loop', operations: 'put', rate: '10/s', count: 50 } },
    });
    const assertion = ['--expect', 'drill.leader-dies.no_writes < 100ms', '--replications', '4'];
    for (const command of [
      ['drill', 's.yaml', '--failures', 'leader-dies,member-restarts'],
      ['compare', 's.yaml', '--vary', 'members=5,3', '--drills', 'leader-dies'],
    ]) {
      const { stderr } = await invokeIn(folder, ...command, ...assertion);
      const [worst, replication] = /[\d.]+ s in leader-dies, replication (\d)/.exec(stderr)!;
      const printed = oneLine(commandsIn(stderr)[0]!);
      expect(printed).toContain(`--failures leader-dies --replications ${Number(replication) + 1} `);
      const repeated = await typed(printed, folder);
      expect(repeated.exitCode).toBe(1);
      expect(repeated.stderr).toContain(worst);
    }
  });
});

test("a drill's repeat command adds replications if fewer would select a different worst zone", async () => {
  const source = readScenario('hello');
  const valid = await loadScenario(source);
  const row = { plan: { drill: 'zone-gone', set: [] }, isWorstUpTo: [true, false, false, true] };
  const results = { runs: [0, 1, 2, 3].map((replication) => ({ replication, metrics: {} })), drills: { rows: [row] } };
  const runs = runsToJudge({ source, valid, cell: {} }, results as unknown as CaseRuns).filter(
    ({ failure }) => failure,
  );
  expect(await Promise.all(runs.map((run) => run.repetition!([])))).toEqual(
    [1, 4, 4, 4].map((count) => ({
      command: `etcdsim drill hello --seed 1 --failures zone-gone --replications ${count}`,
    })),
  );
});

describe('the repeat command for an error', { tags: 'long' }, () => {
  const failing = {
    'an invariant': {
      code: "export default { property: 'Small', meaning: 'has three members', start: () => ({ after: (event) => (event.member === 'm5' ? 'm5 exists' : undefined) }) };",
      flag: '--invariant',
      exitCode: 1,
    },
    'a balancer': {
      code: "export default { name: 'mine', summary: 'throws', newPicker(ready) { if (ready.length > 3) throw new Error('m5 exists'); return { pick: () => ({ kind: 'complete', subconnection: ready[0] }) }; } };",
      flag: '--balancer',
      exitCode: 2,
    },
  };

  test.each(Object.entries(failing))('reproduces the error raised by %s', async (_, { code, flag, exitCode }) => {
    const folder = folderWith({ 's.yaml': SMALL, 'p.mjs': code });
    const swept = await invokeIn(folder, 'sweep', 's.yaml', '--vary', 'members=3,5', flag, './p.mjs', '--jobs', '1');
    expect(swept).toMatchObject({ exitCode, stderr: expect.stringContaining('m5 exists') });
    const repeated = await typed(oneLine(commandsIn(swept.stderr)[0]!), folder);
    expect(repeated.exitCode).toBe(exitCode);
    expect(repeated.stderr.split('\n')[0]).toBe(swept.stderr.split('\n')[0]);
  });

  test('is written to JUnit after an invariant violation, replacing an earlier pass', async () => {
    const folder = folderWith({ 's.yaml': SMALL, 'p.mjs': failing['an invariant'].code });
    const sweep = ['sweep', 's.yaml', '--vary', 'members=3,5', '--expect', 'errors = 0', '--jobs', '1'];
    const read = (file: string) => readFileSync(join(folder, file), 'utf8');
    await invokeIn(folder, ...sweep, '--junit', 'j.xml');
    expect(read('j.xml')).toContain('failures="0"');
    await invokeIn(folder, ...sweep, '--junit', 'j.xml', '--invariant', './p.mjs');
    expect(read('j.xml')).toMatch(/failures="1".*violated: Small.*\nrepeat: etcdsim run s.yaml/s);

    const run = ['run', 's.yaml', '--set', 'members=5', '--invariant', './p.mjs'];
    expect((await invokeIn(folder, ...run, '--out', 'new', '--junit', 'new/j.xml')).exitCode).toBe(1);
    expect(read('new/j.xml')).toContain('m5 exists');
  });

  test("uses the user's file in a drill, not the built-in scenario of the same name", { tags: 'slow' }, async () => {
    const folder = folderWith({
      'hello.yaml': { ...SMALL, name: 'copy', cluster: { members: 5 } },
      'p.mjs':
        "export default { property: 'Safe', meaning: 'none of five crashes', start: (view) => ({ after: (event) => (event.kind === 'crashed' && view.names.length === 5 ? 'a crash' : undefined) }) };",
    });
    const args = ['--drills', 'leader-dies', '--replications', '1', '--invariant', './p.mjs', '--jobs', '1'];
    const { stderr } = await invokeIn(folder, 'compare', 'hello', 'hello.yaml', ...args);
    expect(stderr).toContain('in copy, leader-dies, replication 0');
    expect((await typed(oneLine(commandsIn(stderr)[0]!), folder)).exitCode).toBe(1);
  });
});

describe('merge names the missing file instead of printing a repeat command', { tags: 'long' }, () => {
  test('if the scenario, a plug-in or a module that it imports was changed or deleted', async () => {
    const files = { ...PLUG_INS, 's.yaml': stringify({ ...SMALL, expect: [IMPOSSIBLE] }) };
    const folder = folderWith(files);
    await invokeIn(folder, 'sweep', 's.yaml', '--balancer', './own code/mine.mjs', '--out', 'out');
    for (const [name, text] of Object.entries(files)) {
      for (const spoil of [() => writeFileSync(join(folder, name), `${text}\n\n`), () => rmSync(join(folder, name))]) {
        spoil();
        const { stderr, exitCode } = await invokeIn(folder, 'merge', 'out');
        expect([exitCode, commandsIn(stderr)]).toEqual([1, []]);
        const missing = name === 's.yaml' ? name : 'mine.mjs';
        expect(oneLine(stderr)).toMatch(new RegExp(`no command repeats this run: .*${missing} is missing here`));
      }
      writeFileSync(join(folder, name), text);
    }

    // The output folder of a merge also records the scenario.
    await invokeIn(folder, 'merge', 'out', '--out', 'merged');
    expect(commandsIn((await invokeIn(folder, 'merge', 'merged')).stderr)).toHaveLength(1);
    rmSync(join(folder, 'merged', 'machine.json'));
    expect((await invokeIn(folder, 'merge', 'merged')).stderr).toContain(
      'no command repeats this run: this sweep has no machine.json',
    );
  });
});

describe('run --replication', () => {
  test('records the replication in the output and the manifest, and rejects invalid values', async () => {
    const folder = folderWith({ 's.yaml': SMALL });
    const { stdout } = await invokeIn(folder, 'run', 's.yaml', '--replication', '31', '--out', 'out');
    expect(stdout).toContain('seed 1, replication 31');
    expect(JSON.parse(readFileSync(join(folder, 'out', 'manifest.json'), 'utf8')).replication).toBe(31);
    for (const value of ['-1', '1.5', 'last', '']) {
      expect((await invokeIn(folder, 'run', 's.yaml', '--replication', value)).exitCode).toBe(2);
    }
  });
});
