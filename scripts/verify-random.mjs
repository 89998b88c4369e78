// node scripts/verify-random.mjs [--count N] [--seed S] [--etcd FILE]... [--jobs N] [--file trials.json] [--scenarios list.yaml]
//
// Draws scenarios at random, runs each on real etcd with `etcdsim verify`, and ranks the disagreements. Several --etcd take turns.
// Trials are added to the file as they end, and those that are in it do not run again: after Ctrl-C the same command goes on, and
// `--count 0` ranks the stored trials against the present model. --scenarios runs a list of scenarios instead of drawn ones.
// A trial's `predicted` values are simulated before any trial starts. Run `npm run build` first.

import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { parse } from 'yaml';
import { writeWhole } from '../dist/cli/whole-file.js';
import { Streams } from '../dist/engine/index.js';
import { distanceOf, REPLICATIONS, rangeOf, valuesIn } from '../dist/run/verify/agreement.js';
import { allowanceOf } from '../dist/run/verify/allowance.js';
import { simulatedValues } from '../dist/run/verify/simulated.js';
import { parseScenario } from '../dist/scenario/index.js';

const path = (relative) => fileURLToPath(new URL(`../${relative}`, import.meta.url));
const { values: options } = parseArgs({
  options: {
    count: { type: 'string', default: '40' },
    seed: { type: 'string', default: '1' },
    etcd: { type: 'string', multiple: true, default: [] },
    scenarios: { type: 'string' },
    jobs: { type: 'string', default: '1' },
    file: { type: 'string', default: path('measurements/verify/trials.json') },
  },
});

/** An inconclusive trial is repeated. */
const ATTEMPTS = 3;
/** How long a trial goes on after its last fault has ended, s. */
const AFTERMATH_SEC = 20;

/** Each draws the rest of a fault. One without `for` ends by itself. */
const FAULTS = {
  crash: (draw) => ({ for: draw(2, 5, 10, 20) }),
  stop: (draw) => ({ for: draw(2, 5, 10) }),
  pause: (draw) => ({ for: draw(0.5, 2, 5, 10, 20) }),
  'power-off': (draw) => ({ for: draw(2, 5, 10, 20) }),
  partition: (draw) => ({
    for: draw(2, 5, 10, 20),
    from: draw('peers', 'peers', 'clients', 'all'),
    direction: draw('both', 'both', 'in', 'out'),
  }),
  'cut-link': (draw) => ({ for: draw(5, 10, 20), direction: draw('both', 'both', 'in', 'out') }),
  'packet-loss': (draw) => ({ for: draw(5, 10), ratio: draw('2%', '10%', '30%') }),
  'egress-delay': (draw) => ({ for: draw(5, 10), delay: draw('50ms', '200ms', '700ms') }),
  restart: () => ({}),
  'rolling-restart': () => ({ pause: '2s' }),
  'move-leader': () => ({ target: 'follower' }),
  defragment: () => ({}),
  compact: () => ({}),
};

function drawScenario(name) {
  const stream = new Streams(name).stream('scenario');
  const draw = (...values) => stream.pickFrom(values);
  const faults = Array.from({ length: draw(1, 2) }, (_, i) => {
    const action = draw(...Object.keys(FAULTS));
    return { at: 3 + i * draw(1, 4, 8), action, target: draw('leader', 'follower'), ...FAULTS[action](draw) };
  });
  const endSec = Math.max(...faults.map((fault) => fault.at + (fault.for ?? 5))) + AFTERMATH_SEC;
  const load = draw(
    { kind: 'open-loop', rate: '20/s' },
    { kind: 'open-loop', rate: '40/s' },
    { kind: 'sequential', 'think-time': '20ms' },
    { kind: 'closed-loop', clients: 4, connections: 2, 'think-time': '100ms' },
  );
  return {
    name,
    cluster: { members: draw(3, 3, 5), leader: 'm1' },
    network: { members: { egress: { delay: draw('2.5ms', '5ms', '10ms', '20ms', '40ms') } } },
    client: { balancer: draw('round-robin', 'round-robin', 'pick-leader', { name: 'fixed', to: 'm2' }) },
    workload: { ...load, operations: { put: 1, lget: 1 }, timeout: draw('1s', '2s', '5s', '10s') },
    faults: faults.map((fault) => ({ ...fault, at: `${fault.at}s`, ...(fault.for && { for: `${fault.for}s` }) })),
    stop: { after: `${endSec}s` },
  };
}

/** Simulating would take CPU time from the trials that run beside this one, so that is left to the ranking. */
async function runTrial(scenario, etcd) {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-random-'));
  const json = (file) => JSON.parse(readFileSync(join(folder, 'out', file), 'utf8'));
  try {
    await writeWhole(join(folder, 'drawn.yaml'), JSON.stringify(scenario));
    const args = ['verify', 'drawn.yaml', '--replications', '1', '--out', 'out', ...(etcd ? ['--etcd', etcd] : [])];
    await new Promise((resolve, reject) => {
      const ended = (error) => (error && error.code !== 1 ? reject(error) : resolve());
      execFile(process.execPath, [path('dist/main.js'), ...args], { cwd: folder, timeout: 600_000 }, ended);
    });
    const manifest = json('manifest.json');
    const { values, inconclusive, conditions, history } = json('trial-1/trial.json');
    const machine = { cores: availableParallelism(), trialsAtOnce: Number(options.jobs), network: manifest.network };
    const about = { name: scenario.name, etcd: manifest.etcd, scenario: manifest.scenario };
    return {
      ...about,
      values: rounded(values),
      history,
      inconclusive,
      conditions: { ...machine, ...rounded(conditions) },
    };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function rounded(numbers) {
  return Object.fromEntries(Object.entries(numbers).map(([name, value]) => [name, Number(value.toFixed(3))]));
}

const trials = existsSync(options.file) ? JSON.parse(readFileSync(options.file, 'utf8')) : [];
const scenarios = options.scenarios
  ? parse(readFileSync(options.scenarios, 'utf8'), { merge: true })
  : Array.from({ length: Number(options.count) }, (_, i) =>
      drawScenario(`random-${options.seed}-${String(i + 1).padStart(2, '0')}`),
    );
const waiting = scenarios
  .map((scenario, i) => ({ scenario, etcd: options.etcd[i % options.etcd.length] }))
  .filter(({ scenario }) => !trials.some(({ name }) => name === scenario.name))
  .map((next) => ({ ...next, predicted: options.scenarios && predictionFor(next.scenario) }));
let saved = Promise.resolve();

async function work() {
  for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
    for (let attempt = 1; attempt <= ATTEMPTS; attempt++) {
      const trial = { ...(await runTrial(next.scenario, next.etcd)), predicted: next.predicted };
      console.error(`${trial.name}, etcd ${trial.etcd}: ${trial.inconclusive ?? trial.history ?? 'done'}`);
      if (trial.inconclusive) continue;
      trials.push(trial);
      trials.sort((a, b) => (a.name < b.name ? -1 : 1));
      saved = saved.then(() =>
        writeWhole(options.file, `[\n${trials.map((each) => JSON.stringify(each)).join(',\n')}\n]\n`),
      );
      break;
    }
  }
  await saved;
}

function simulated(document, allowance) {
  const { scenario } = parseScenario(JSON.stringify(document), document.name);
  return Array.from({ length: REPLICATIONS }, (_, replication) => simulatedValues(scenario, replication, allowance));
}

/** The least, the median and the most of each metric. */
function predictionFor(document) {
  const runs = simulated(document);
  const ranges = Object.keys(runs[0]).map((metric) => [metric, rounded(rangeOf(valuesIn(runs, metric)))]);
  return Object.fromEntries(ranges.map(([metric, { least, median, most }]) => [metric, [least, median, most]]));
}

function disagreementsOf(trial) {
  const runs = simulated(trial.scenario, allowanceOf(trial.conditions));
  return Object.entries(trial.values)
    .filter(([metric]) => valuesIn(runs, metric).length > 0)
    .map(([metric, measured]) => ({ metric, measured, range: rangeOf(valuesIn(runs, metric)) }))
    .map((row) => ({ ...row, distance: distanceOf(row.metric, row.measured, row.range) }))
    .filter(({ distance }) => distance > 1)
    .sort((a, b) => b.distance - a.distance);
}

await Promise.all(Array.from({ length: Number(options.jobs) }, work));
const ranked = trials
  .map((trial) => ({ trial, misses: disagreementsOf(trial) }))
  .filter(({ misses }) => misses.length > 0)
  .sort((a, b) => b.misses[0].distance - a.misses[0].distance);
const short = (value) => Number(value.toPrecision(3));
for (const { trial, misses } of ranked) {
  const { cluster, client, workload, faults } = trial.scenario;
  const balancer = client?.balancer?.name ?? client?.balancer ?? 'round-robin';
  console.log(`${trial.name}: etcd ${trial.etcd}, ${cluster.members} members, ${workload.kind}, ${balancer}`);
  for (const fault of faults) console.log(`  ${Object.values(fault).join(' ')}`);
  for (const { metric, measured, range, distance } of misses) {
    const simulated = `simulated ${short(range.least)} to ${short(range.most)}`;
    console.log(`    ${metric}: measured ${short(measured)}, ${simulated} (${distance.toFixed(1)} tolerances off)`);
  }
}
console.log(`${trials.length - ranked.length} of ${trials.length} trials agree with the simulation in every metric.`);
