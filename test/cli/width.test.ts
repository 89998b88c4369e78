// @module-tag long
import { copyFileSync, cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { checkedProperties } from '../../src/checking/properties.ts';
import { measured } from '../measurements.ts';
import { emptyFolder, invokeBuilt, typed } from './invoke.ts';

/** In the commands below, a no-break space stands for a space within a word. */
const measuredWord = (name: string): string => measured(name).replaceAll(' ', '\u00a0');

/* The human-readable output of every command fits in 80 columns, except for commands that are meant to be pasted. */

beforeAll(() => void vi.stubEnv('ETCDSIM_COLUMNS', '80'));
afterAll(() => vi.unstubAllEnvs());

const COMMAND = /^(?: +| *repeat: | *replay: )(?:etcdsim|etcdctl) /;
const tooWide = (text: string): readonly string[] =>
  text.split('\n').filter((line) => line.length > 80 && !COMMAND.test(line));

/** The command names that a help text lists. */
const commandsIn = (help: string): readonly string[] =>
  [...help.split('\nExamples:')[0]!.matchAll(/^ {2}(?!help)([a-z]+) /gm)].map(([, name]) => name!);

async function helpOf(...command: readonly string[]): Promise<string> {
  return (await invokeBuilt([...command, '--help'])).stdout;
}

const FAST = '--replications 2 --jobs 1';
const SMALL = 'hello --set workload.count=10';
const BALANCERS = 'client.balancer=round-robin,pick-leader,least-request,peak-ewma,weighted-round-robin,random';

/** Flags that shorten the longest documented commands, without changing the layout of their output. */
const SHORTCUTS: readonly (readonly [command: RegExp, flags: string])[] = [
  [/^etcdsim check(?! --mutant)/, '--runs 2 --seed 1'],
  [/^etcdsim sweep/, FAST],
  [/^etcdsim drill/, '--replications 1 --jobs 1'],
];

/** The commands of the README and the tutorial. `playground` and `import` need a browser or the reader's files: see `COMMANDS`. */
const DOCUMENTED = ['README.md', 'docs/tutorial.md']
  .flatMap((page) => [
    ...readFileSync(page, 'utf8').matchAll(/^(?: {4}(?:npx )?|\$ )(etcdsim (?!playground|import)[^#\n]*)/gm),
  ])
  .map(([, line]) => line!.trim());

/** The order matters, because some commands read files that earlier commands write. */
const COMMANDS = [
  'run hello --metrics * --expect errors>0',
  'run kubernetes-restart --set stop.after=3s --metrics *',
  `sweep ${SMALL} --vary ${BALANCERS} --vary cluster.raft.election-timeout=1s,2s ${FAST} --out swept`,
  `sweep ${SMALL} --vary cluster.raft={heartbeat-interval:\u00a050ms},{} ${FAST}`,
  'merge swept',
  `compare ${SMALL} --vary ${BALANCERS} --vary network.members.egress.delay=1ms,20ms ${FAST}`,
  'drill hello --failures leader-dies,zone-gone,region-60ms --replications 1 --jobs 1',
  `advise ${SMALL} --goal latency --jobs 1`,
  `compare ${SMALL} --vary cluster.disk=gp3,io2,nvme,pd-ssd,premium-ssd ${FAST}`,
  `limit ${SMALL} --vary network.members.egress.delay=1ms..90ms --expect=wait_mean<99ms ${FAST}`,
  `import ${measuredWord('pairs/lan-disk-20')} --no-run --out twin.yaml`,
  `import ${measuredWord('pairs/slowleader-disk-100')} --explain`,
  'check --mutant commits-older-terms',
  'replay counterexamples/commits-older-terms.json',
  'check --balancer pick-leader --runs 1',
  'atlas --members 2 --replications 1',
  'reproduce --list',
  'reproduce leader-transfer --all --jobs 1',
  `forecast evaluate recorded-xgboost --data ${measuredWord('forecast-windows.csv.gz')} --repeats 2`,
  ...['balancers', 'workloads', 'faults', 'scenarios', 'suites', 'mutants', 'metrics'].map((what) => `list ${what}`),
  // verify needs etcd to produce results: see test/tools/verify.
  'verify slow-disk-phases',
  'lint wrong.yaml',
  'playground --out page.html',
  'cache',
];

test('the help groups commands by purpose, and every help text fits in 80 columns', async () => {
  const help = await helpOf();
  expect(help).toMatch(/^Study your own cluster:\n {2}import /m);
  const commands = commandsIn(help);
  // schema is the only command without human-readable output.
  expect(new Set(commands)).toEqual(new Set(['schema', ...COMMANDS.map((line) => line.split(' ')[0])]));
  const nested = commandsIn(await helpOf('forecast')).map((name) => ['forecast', name]);
  expect(nested).toHaveLength(4);
  for (const command of [[], ...commands.map((name) => [name]), ...nested]) {
    expect(tooWide(await helpOf(...command))).toEqual([]);
  }
});

test('the help of compare has no word on a line of its own', async () => {
  expect(await helpOf('compare')).not.toMatch(/^ {2}\w+$/m);
});

describe('the output fits in 80 columns', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'etcdsim-'));
  afterAll(() => rmSync(cwd, { recursive: true, force: true }));
  const wrong = `name: wrong\nworkload: { kind: open-loop, ${'operations: put, '.padEnd(90)} rate: 5, value-sise: 1kB }\n`;
  writeFileSync(join(cwd, 'wrong.yaml'), wrong);

  copyFileSync('examples/tutorial.yaml', join(cwd, 'mine.yaml'));
  cpSync('scenarios', join(cwd, 'scenarios'), { recursive: true });

  test.each([...new Set(DOCUMENTED)])('%s', async (line) => {
    rmSync(join(cwd, 'delays'), { recursive: true, force: true });
    const [, flags = ''] = SHORTCUTS.find(([command]) => command.test(line)) ?? [];
    const { exitCode, stdout, stderr } = await typed(`${line} ${flags}`, cwd);
    expect(exitCode, stderr).toBe(line.includes('--expect') ? 1 : 0);
    expect(tooWide(stdout + stderr)).toEqual([]);
  });

  test.each(COMMANDS)('%s', { tags: 'slow' }, async (line) => {
    const args = line.split(' ').map((word) => word.replaceAll('\u00a0', ' '));
    const { exitCode, stdout, stderr } = await invokeBuilt(args, { cwd });
    expect(exitCode, stderr).toBe(/^(lint|verify)/.test(line) ? 2 : /^replay|^run.*--expect/.test(line) ? 1 : 0);
    // A path depends on the machine, and can be wrapped only at its spaces.
    const path = measured();
    const afterLastSpace = path.slice(path.lastIndexOf(' ') + 1);
    expect(tooWide((stdout + stderr).replaceAll(path, '').replaceAll(afterLastSpace, ''))).toEqual([]);
  });
});

test('the files that a command writes do not depend on the width of its output', async () => {
  const fileAt = async (columns: string): Promise<string> => {
    vi.stubEnv('ETCDSIM_COLUMNS', columns);
    const cwd = emptyFolder();
    await typed('etcdsim drill hello --failures leader-dies --replications 1 --jobs 1 --out drilled', cwd);
    return readFileSync(join(cwd, 'drilled/drill.txt'), 'utf8');
  };
  expect(await fileAt('40')).toBe(await fileAt('80'));
});

test('check names the properties that it has checked', async () => {
  const { stdout } = await invokeBuilt(['check', '--runs', '1', '--seed', '1', '--details']);
  const words = stdout.replace(/\s+/g, ' ');
  for (const property of ['Election Safety', 'Linearizability', ...checkedProperties()['watches']!]) {
    expect(words).toContain(property);
  }
  expect(stdout).toMatch(/\nno violation in 1 run of complete members and 15 runs of the Raft core\n$/);
});

test.each([
  'run hello --openmetrics new/out/run.om --junit new/run.xml',
  'sweep hello --replications 1',
  'reproduce leader-transfer --replications 2',
  'check --runs 1 --seed 1',
])('a report can be written to the folder that --out creates: %s', async (line) => {
  const cwd = emptyFolder();
  const { stderr } = await invokeBuilt([...line.split(' '), '--out', 'new/out', '--report', 'new/out/r.html'], { cwd });
  expect(existsSync(join(cwd, 'new/out/r.html')), stderr).toBe(true);
});
