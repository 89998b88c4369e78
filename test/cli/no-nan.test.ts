// @module-tag long
import { writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { drills } from '../../src/analysis/drills/drills.ts';
import { EXIT } from '../../src/cli/failure.ts';
import { type Stream, Streams } from '../../src/engine/index.ts';
import { CONTENT_ID } from '../../src/explain/report/content.ts';
import { GOALS } from '../../src/tools/advise/advice.ts';
import { SEEDS } from '../seeds.ts';
import { contentOf, emptyFolder, invoke } from './invoke.ts';
import { oddScenario, RECORDING } from './odd-scenario.ts';

/** For a longer search: ODD_SCENARIOS=50 npx vitest run --mode compiled test/cli/no-nan.test.ts */
const TIMES = Number(process.env['ODD_SCENARIOS'] ?? 1);

const NO_NUMBER = /NaN|Infinity|∞|undefined|\[object \w+\]|\binf\b|(?<!\/dev\/)\bnull\b/;

interface Command {
  /** Scenarios per seed. */
  readonly cases: number;
  readonly workloads?: readonly string[];
  /** The arguments after the scenario. @param out a folder for files */
  options(draws: Stream, out: string): readonly string[];
}

const FAILURES = drills.map(({ name }) => name);
const FORMATS = ['table', 'table', 'csv', 'json'];
const AXES = [
  'network.clients.egress.delay=0ms,20ms,1h',
  'stop.after=1us,2s',
  'cluster.members=3',
  'seed=1,2',
  'cluster.cpu.speed=0.0001..1,factor=100',
];
const METRICS = ['*', 'errors', 'wait_p99', 'after_fault_*'];
const ASSERTIONS = ['errors = 0', 'put_latency_p99 < 1ms', 'after_fault_new_leader < 1s', 'throughput > 1/s'];

const FORECAST_AXES = {
  faults: [[], [{ at: '1s', action: 'egress-delay', target: 'leader', delay: '300ms', for: '2s' }]],
  'client.balancer': ['pick-leader', { name: 'pick-leader-forecast', model: 'oracle' }],
};

const files = (out: string): readonly string[] => ['--out', out, '--report', join(out, 'report.html')];
const sometimes = (draws: Stream, ...args: readonly string[]): readonly string[] => (draws.below(2) === 0 ? args : []);
const judged = (draws: Stream, out: string): readonly string[] => [
  ...files(out),
  ...['--format', draws.pickFrom(FORMATS)],
  ...sometimes(draws, '--expect', draws.pickFrom(ASSERTIONS), '--junit', join(out, 'junit.xml')),
];
const repeated = (draws: Stream): readonly string[] => ['--jobs', '1', '--replications', `${1 + draws.below(2)}`];

const COMMANDS: Readonly<Record<string, Command>> = {
  lint: { cases: 10, options: () => [] },
  run: {
    cases: 8,
    options: (draws, out) => [
      ...judged(draws, out),
      ...sometimes(draws, '--metrics', '*', '--requests', '--openmetrics', join(out, 'run.om')),
    ],
  },
  sweep: {
    cases: 4,
    options: (draws, out) => [
      ...judged(draws, out),
      ...repeated(draws),
      ...sometimes(draws, '--vary', draws.pickFrom(AXES)),
      ...sometimes(draws, '--vary', 'client.balancer=round-robin,pick-leader'),
      ...sometimes(draws, '--until', 'wait: 1%'),
      ...sometimes(draws, '--metrics', draws.pickFrom(METRICS)),
    ],
  },
  compare: {
    cases: 3,
    options: (draws, out) => [
      ...judged(draws, out),
      ...repeated(draws),
      ...['--vary', 'client.balancer=round-robin,pick-leader'],
      ...sometimes(draws, '--metrics', draws.pickFrom(METRICS)),
      ...sometimes(draws, '--vary', draws.pickFrom(AXES)),
    ],
  },
  drill: {
    cases: 3,
    // drill replaces the other workloads with a Kubernetes cluster of 30 nodes, which is slow to simulate.
    workloads: ['open-loop', 'closed-loop', 'sequential', 'mixed', 'kubernetes'],
    options: (draws, out) => [
      ...files(out),
      ...repeated(draws),
      ...[
        '--format',
        draws.pickFrom(FORMATS),
        '--failures',
        [draws.pickFrom(FAILURES), draws.pickFrom(FAILURES)].join(),
      ],
    ],
  },
  check: { cases: 1, options: (_, out) => [...files(out), '--runs', '2', '--seed', '1'] },
  'forecast value': {
    cases: 1,
    workloads: ['idle', 'open-loop', 'sequential', 'mixed', 'kube-apiserver-init'],
    options: (_, out) => [
      ...files(out),
      '--jobs',
      '1',
      '--replications',
      '2',
      '--set',
      `sweep.axes=${JSON.stringify(FORECAST_AXES)}`,
    ],
  },
  advise: {
    cases: 1,
    options: (draws, out) => [...files(out), '--jobs', '1', '--goal', draws.pickFrom(GOALS)],
  },
};

/** The lines of an output that contain NaN, undefined or a similar invalid value. */
function faultsIn(name: string, text: string): readonly string[] {
  if (name.endsWith('.html')) return faultsInReport(text);
  if (name.endsWith('.parquet') || name === 'machine.json') return [];
  const isJson = /\.jsonl?$/.test(name);
  // In JSON, null says that something was not measured, so only the strings count.
  const prose = isJson ? (text.match(/"(?:[^"\\]|\\.)*"/g) ?? []) : text.split('\n');
  return prose.flatMap((line) => {
    const at = line.search(NO_NUMBER);
    return at < 0 ? [] : `${name}: ${line.slice(Math.max(0, at - 100), at + 60)}`;
  });
}

/** Like `faultsIn` for an HTML report. Ignores the page's own code and the packed recording. */
function faultsInReport(html: string): readonly string[] {
  const content = html.lastIndexOf(`<script type="application/json" id="${CONTENT_ID}">`);
  const data = html.slice(html.indexOf('>', content) + 1, html.indexOf('</script>', content));
  const section = html.slice(html.lastIndexOf('<article id=', content), content);
  expect(section).toContain('class="answer"');
  return [
    ...faultsIn('report title', /<title>(.*?)<\/title>/.exec(html)![1]!),
    ...faultsIn('report', section),
    ...faultsIn('report.json', data.replace(/"packed":"[^"]*"/g, '')),
  ];
}

/** Runs a command on a scenario. @returns its exit code, and what is wrong with its output */
async function tryOut(command: string, draws: Stream): Promise<{ exitCode: number | null; fault: string }> {
  const [path, out] = [join(emptyFolder(), 'odd.yaml'), emptyFolder()];
  const scenario = JSON.stringify(oddScenario(draws, COMMANDS[command]!.workloads));
  writeFileSync(path, scenario);
  writeFileSync(join(dirname(path), RECORDING.name), RECORDING.text);
  const args = [...command.split(' '), path, ...COMMANDS[command]!.options(draws, out)];
  const { exitCode, stdout, stderr } = await invoke(...args);
  // The names of temporary folders are random letters.
  const plain = (text: string): string =>
    text.replaceAll(basename(out), 'OUT').replaceAll(basename(dirname(path)), 'IN');
  const outputs = { ...contentOf(out), [args.includes('json') ? 'stdout.json' : 'stdout']: stdout, stderr };
  const found = Object.entries(outputs).flatMap(([name, text]) => faultsIn(name, plain(text)).slice(0, 2));
  if (exitCode === EXIT.ourBug) found.push(stderr);
  return { exitCode, fault: found.length === 0 ? '' : [args.join(' '), scenario, ...found, '\n'].join('\n') };
}

it.each(Object.keys(COMMANDS))(
  '%s prints no NaN, Infinity or undefined for odd scenarios',
  { tags: 'slow', timeout: TIMES * 900_000 },
  async (command) => {
    const outcomes = [];
    for (const seed of SEEDS) {
      const draws = new Streams(`${seed}`).stream(command);
      for (let i = 0; i < COMMANDS[command]!.cases * TIMES; i++) outcomes.push(await tryOut(command, draws));
    }
    expect(outcomes.map(({ fault }) => fault).join('')).toBe('');
    // Some options make no sense for some scenarios.
    expect(outcomes.filter(({ exitCode }) => exitCode !== EXIT.badInput)).not.toEqual([]);
  },
);

it('the output scanner detects NaN and similar values, but allows JSON null and +Inf buckets', () => {
  const lines = [
    '(-1.23 ± NaN s)',
    'M0,NaNL1',
    'a,inf,1',
    '-Infinity',
    'undefined ms',
    'after null s',
    '[object Object]',
  ];
  expect(faultsIn('text', lines.join('\n'))).toHaveLength(lines.length);
  expect(faultsIn('a.json', '{"ciLow": null, "text": "null s"}')).toHaveLength(1);
  expect(faultsIn('run.om', 'bucket{le="+Inf"} 1')).toEqual([]);
});
