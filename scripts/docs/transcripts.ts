// The output of commands that the docs quote. `npm run results -- transcripts` runs them, and stores it in results/transcripts/.
// An entry NAME is the block `output-NAME`.

import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { recordPerLine } from '../record-per-line.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));

interface Transcript {
  readonly command: string;
  /** The paragraphs of stdout that the docs show, as the arguments of `slice` or as a pattern; default: all. */
  readonly paragraphs?: [start: number, end?: number] | RegExp;
  /** Cuts each paragraph short. */
  readonly lines?: number;
  /** A picture that the command writes. It is kept as NAME.svg. */
  readonly picture?: string;
  /** The tests run each command again, except the slow ones. `npm run results -- --check transcripts` checks those. */
  readonly isSlow?: boolean;
}

const VARIANTS = 'examples/variants';
const last = (command: string): Transcript => ({ command, paragraphs: [-1], isSlow: true });
const table = (command: string): Transcript => ({ command, paragraphs: [1, 2], isSlow: true });
const besideEtcd = (scenario: string, variant: string, more: string): Transcript =>
  table(`compare ${scenario} --vary "cluster.variant=etcd,${VARIANTS}/${variant}.js" ${more}`);
const priority = (faults: string): Transcript =>
  besideEtcd(
    'decisions/witness',
    'election-priority',
    `--set "client.endpoints=m1,m2" --set stop.after=15s --set "faults=[${faults}]" --metrics "api_latency_median,no_writes" --replications 12`,
  );
const quorums = (sizes: string): Transcript =>
  last(
    `check --set cluster.members=5 --set "cluster.variant={name: ${VARIANTS}/flexible-quorums.js, ${sizes}}" --seed 1`,
  );
const BOTH = '--vary "balancer=round-robin,pick-leader"';
/** The table that compares start-up times. Tables for other metrics may follow it. */
const SPEED_UPS = /^Start-up time(, compared| of .*, compared| .*in brackets)/;
/** A sweep from the guide on the thesis. By default, the docs show its table of speed-ups. */
const drawn = (sweep: string, picture: string, paragraphs: Transcript['paragraphs'] = SPEED_UPS): Transcript => ({
  command: `sweep ${sweep} --out ${dirname(picture)}`,
  picture,
  paragraphs,
  isSlow: true,
});
const inTime = (balancer: string): Transcript => ({
  ...last(
    `limit control-plane-start --set workload.version=1.34 --set balancer=${balancer} --vary delay=100ms..300ms --expect "readyz < 4m" --precision 1%`,
  ),
  lines: 2,
});

export const TRANSCRIPTS: Readonly<Record<string, Transcript>> = {
  hello: { command: 'run hello', paragraphs: [0, 3] },
  'pick-leader': { command: 'run hello --balancer pick-leader', paragraphs: [2, 3] },
  crash: { command: 'run mine.yaml', paragraphs: [-1] },
  runbook: last('run examples/runbook.yaml'),
  timeouts: {
    command: 'sweep mine.yaml --vary "cluster.raft.election-timeout=500ms,1s,2s" --replications 10 --metrics no_writes',
    paragraphs: [0, 2],
  },
  drill: { command: 'drill mine.yaml --failures "leader-dies,leader-paused,slow-disk" --replications 3' },
  sizes: drawn(
    'thesis-init-time --vary "members=3,5,7" --baseline balancer=round-robin --series members',
    'sizes/ratio-paper.svg',
  ),
  requests: drawn('thesis-init-time --vary delay=15ms --x time', 'requests/paper.svg', [0, 1]),
  cdf: drawn('thesis-init-time --vary delay=30ms --cdf writes', 'latencies/cdf-paper.svg', [0, 1]),
  regions: drawn(`examples/regions.yaml --vary "leader=m1,m2,m3" ${BOTH} --replications 3`, 'regions/paper.svg'),
  polls: drawn(
    'examples/leader-change.yaml --vary "poll-interval=1s,5s,30s" --baseline poll-interval=1s --replications 10',
    'polls/paper.svg',
  ),
  breakdown: drawn(
    'thesis-init-time --vary delay=45ms --metrics "total,breakdown_*,sequential_requests"',
    'breakdown/paper.svg',
    /^(metric |Start-up time.*, compared)/,
  ),
  sticky: drawn(
    `thesis-init-time --vary delay=30ms --vary "leader=m1,m2" --vary "balancer=round-robin,pick-leader,./examples/sticky-balancer.js"`,
    'sticky/paper.svg',
  ),
  'busy-leader': drawn(
    'balancers-busy-leader --metrics latency_writes_mean --heat-map',
    'busy-leader/ratio-paper.svg',
    [0, 1],
  ),
  'kubernetes-lists': {
    command: 'sweep balancers-kubernetes-lists --metrics user_latency_median',
    paragraphs: [1, 2],
    isSlow: true,
  },
  'kubeadm-round-robin': inTime('round-robin'),
  'kubeadm-pick-leader': inTime('pick-leader'),
  'figure-8': {
    command: 'check --mutant commits-older-terms',
    paragraphs: /^violated: /,
    lines: 3,
    isSlow: true,
    picture: 'counterexamples/commits-older-terms.svg',
  },
  disks: last('compare decisions/zones --vary "cluster.disk=gp3,io2,nvme" --replications 3'),
  ranked: last('check --variant ./mine.mjs --seed 4'),
  'lease-gain': besideEtcd(
    `${VARIANTS}/wan.yaml`,
    'lease-reads',
    '--metrics "lget_latency_mean,put_latency_mean,peer_sent"',
  ),
  'lease-drift': last(`check --variant ${VARIANTS}/lease-reads.js --set cluster.members=3 --seed 1 --runs 5000`),
  'lease-pause': {
    ...last('check --set cluster.raft.read-only-option=lease-based --set cluster.members=3 --seed 1'),
    lines: 1,
  },
  'priority-gain': priority('{at: 1s, action: crash, target: m1}'),
  'priority-cost': priority(
    '{at: 1s, action: partition, target: m2, for: 500ms}, {at: 1500ms, action: crash, target: m1}',
  ),
  'priority-never': {
    ...last(
      `check decisions/witness --variant ${VARIANTS}/election-priority.js --set cluster.variant.campaigns=false --seed 1`,
    ),
    lines: 2,
  },
  'quorums-gain': besideEtcd(
    `${VARIANTS}/wan.yaml`,
    'flexible-quorums',
    '--set "network.hosts.m2.egress={delay: 1ms}" --metrics "put_latency_mean,lget_latency_mean"',
  ),
  'quorums-safe': quorums('election: 4, commit: 2, read: 2'),
  'quorums-elections': { ...quorums('election: 2, commit: 4, read: 4'), lines: 2 },
};

/** Copies the files that the commands refer to into a folder. */
export function prepare(folder: string): void {
  cpSync(join(ROOT, 'examples/tutorial.yaml'), join(folder, 'mine.yaml'));
  cpSync(join(ROOT, VARIANTS, 'ranked-timeouts.js'), join(folder, 'mine.mjs'));
  cpSync(join(ROOT, 'examples'), join(folder, 'examples'), { recursive: true });
}

export const storedOutput = (name: string): string =>
  readFileSync(join(ROOT, `results/transcripts/${name}.txt`), 'utf8');

/** Runs the commands in order, in one temporary folder, and writes their output to `out`. */
export function recordTranscripts(out: string, names = Object.keys(TRANSCRIPTS)): void {
  const cwd = mkdtempSync(join(tmpdir(), 'etcdsim-transcripts-'));
  prepare(cwd);
  mkdirSync(out, { recursive: true });
  for (const name of names) {
    const { command, picture } = TRANSCRIPTS[name]!;
    console.log(`etcdsim ${command}`);
    writeFileSync(join(out, `${name}.txt`), outputOf(command, cwd));
    if (picture !== undefined) cpSync(join(cwd, picture), join(out, `${name}.svg`));
  }
  rmSync(cwd, { recursive: true });
  // If some transcripts were left as they are, the manifest keeps the release that last recorded them all.
  const isComplete = Object.keys(TRANSCRIPTS).every((name) => names.includes(name));
  const versionFile = isComplete ? 'package.json' : 'results/transcripts/manifest.json';
  const { version } = JSON.parse(readFileSync(join(ROOT, versionFile), 'utf8'));
  const commands = Object.fromEntries(Object.entries(TRANSCRIPTS).map(([name, { command }]) => [name, command]));
  writeFileSync(join(out, 'manifest.json'), recordPerLine({ version, commands }));
}

function outputOf(command: string, cwd: string): string {
  const args = [...command.matchAll(/(["'])(.*?)\1|\S+/g)].map(([word, , quoted]) => quoted ?? word);
  const { status, signal, stdout, error } = spawnSync(process.execPath, [join(ROOT, 'dist/main.js'), ...args], {
    cwd,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: 3_600_000,
  });
  if (error !== undefined) throw error;
  // Exit code 1 means that a check failed, which the docs show on purpose.
  if (status !== 0 && status !== 1) throw new Error(`etcdsim ${command} ended with ${status ?? signal}`);
  return stdout;
}

function transcript(name: string): string {
  const { command, paragraphs = [0], lines } = TRANSCRIPTS[name]!;
  const all = storedOutput(name).trimEnd().split('\n\n');
  const chosen = Array.isArray(paragraphs) ? all.slice(...paragraphs) : all.filter((text) => paragraphs.test(text));
  if (chosen.length === 0) throw new Error(`the transcript ${name} has no paragraph ${paragraphs}`);
  const shown = chosen.map((text) => text.split('\n').slice(0, lines).join('\n'));
  const before = all[0]!.startsWith(shown[0]!) ? [] : ['...'];
  const after = shown.at(-1) === all.at(-1) ? [] : ['...'];
  return ['```console', `$ etcdsim ${command}`, ...before, shown.join('\n\n'), ...after, '```'].join('\n');
}

export const transcriptBlocks = Object.fromEntries(
  Object.keys(TRANSCRIPTS).map((name) => [`output-${name}`, () => transcript(name)]),
);

// node scripts/docs/transcripts.ts NAME...: records only these.
if (process.argv[1] === fileURLToPath(import.meta.url)) {
  recordTranscripts(join(ROOT, 'results/transcripts'), process.argv.slice(2));
}
