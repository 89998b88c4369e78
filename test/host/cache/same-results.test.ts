// @module-tag long
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import type { CellResult } from '../../../src/analysis/judging/cell.ts';
import { countsOf, openCache } from '../../../src/host/cache/cache.ts';
import { runSweep as sweep } from '../../../src/host/jobs/sweep.ts';
import { loadPlugIns } from '../../../src/host/plug-ins/index.ts';
import { parseScenario, runScenario, runSweep } from '../../../src/library.ts';
import { emptyFolder } from '../../empty-folder.ts';
import { writeFiles } from '../../files.ts';
import { SEEDS, Sometimes } from '../../seeds.ts';

afterEach(() => vi.unstubAllEnvs());

const DELAY = 'network.members.egress.delay';
const DELAYS = ['0ms', '3ms', '10ms'];

/** Ways for a balancer to store its pick count: the code before `pick`, the code inside `pick`, and any other files. */
const STATES = {
  own: { head: 'let picks = 0;', count: 'picks++', files: {} },
  module: {
    head: "import { count } from './count.mjs';",
    count: 'count()',
    files: { 'count.mjs': 'let picks = await 0; export const count = () => picks++;' },
  },
  commonjs: {
    head: "import state from './count.cjs';",
    count: 'state.picks++',
    files: { 'count.cjs': "module.exports = require('./count.json');", 'count.json': '{ "picks": 0 }' },
  },
};

/** How a number that is edited between sweeps reaches the balancer. */
const SETTINGS = {
  imported: (n: number) => ({ 'n.cjs': "module.exports = require('./n.json');", 'n.json': `${n}` }),
  computed: (n: number) => ({ 'n.cjs': "module.exports = require('./n' + '.json');", 'n.json': `${n}` }),
  read: (n: number) => ({ 'n.cjs': "module.exports = +require('fs').readFileSync(__dirname + '/n');", n: `${n}` }),
};

const histories = fc.record({
  seed: fc.nat(1000),
  workload: fc.constantFrom(
    'workload: { kind: sequential, operations: put, count: 11 }',
    'workload: { kind: open-loop, operations: put, rate: 100/s }\nstop: { after: 500ms }\nwarm-up: auto',
    'workload: { kind: trace-replay, file: calls.jsonl }',
  ),
  faults: fc.constantFrom('[]', '[{ at: 20ms, action: pause, target: m2, for: 50ms }]'),
  state: fc.constantFrom(...Object.values(STATES)),
  setting: fc.constantFrom(SETTINGS.imported, ...Object.values(SETTINGS)),
  sweeps: fc.array(
    fc.record({
      n: fc.integer({ min: 0, max: 1 }),
      recorded: fc.constantFrom(4, 7),
      delays: fc.shuffledSubarray(DELAYS, { minLength: 2 }),
      jobs: fc.constantFrom(1, 2),
    }),
    { minLength: 2, maxLength: 2 },
  ),
});

type History = typeof histories extends fc.Arbitrary<infer Value> ? Value : never;

const recording = (puts: number): string =>
  Array.from({ length: puts }, (_, i) =>
    JSON.stringify({ t0: i / 100, t1: (i + 1) / 100, c: 0, m: 'Txn', key: `k${i}`, ops: 'MOD:P|', ok: 'T', rb: 420 }),
  ).join('\n');

function filesOf({ state, setting }: History, { n, recorded }: History['sweeps'][number]): Record<string, string> {
  const pick = `({ kind: 'complete', subconnection: ready[(Math.floor(${state.count} / 5) + n) % ready.length] })`;
  const balancer = `${state.head} import n from './n.cjs';
    export default { name: 'counting', summary: 'five picks each', newPicker: (ready) => ({ pick: () => ${pick} }) };`;
  return { 'counting.mjs': balancer, ...state.files, ...setting(n), 'calls.jsonl': recording(recorded) };
}

test('sweep results are byte-identical regardless of caching, run order and number of jobs', {
  tags: 'slow',
}, async () => {
  const sometimes = new Sometimes('cached', 'edited', 'two jobs');
  const check = async (history: History): Promise<void> => {
    const folder = emptyFolder();
    vi.stubEnv('ETCDSIM_CACHE', join(folder, 'cache'));
    const { seed, workload } = history;
    // An automatic warm-up needs a steady state.
    const faults = workload.includes('warm-up') ? '[]' : history.faults;
    const text = `name: a\nseed: ${seed}\nclient: { balancer: counting }\n${workload}\nfaults: ${faults}`;
    const plugIns = [join(folder, 'counting.mjs')];
    /** Runs one cell with a freshly loaded plug-in, and without the cache or threads. */
    const alone = async ({ cell, replication }: CellResult): Promise<string> => {
      const first = await loadPlugIns(plugIns);
      const scenario = parseScenario(text, { set: cell, folder, plugIns: [first[0]!.object as never] });
      // This run determines the warm-up, which is then remembered for the scenario.
      if (scenario.settings.warmUp === 'auto') runScenario(scenario);
      const { result } = runScenario({ ...scenario, plugIns: await loadPlugIns(plugIns) }, { replication });
      return JSON.stringify(result.metrics);
    };
    for (const step of history.sweeps) {
      writeFiles(folder, filesOf(history, step));
      const axes = [{ path: DELAY, values: step.delays }];
      const cache = openCache()!;
      const options = { text, fileName: 'a.yaml', axes, replications: 2, jobs: step.jobs, folder, plugIns };
      const { cells } = await sweep({ ...options, cache });
      for (const cell of cells) expect(JSON.stringify(cell.metrics)).toBe(await alone(cell));
      if (countsOf(cache).cached > 0) expect((await sweep(options)).cells).toEqual(cells);
      sometimes.saw('cached', countsOf(cache).cached > 0);
      sometimes.saw('two jobs', step.jobs === 2);
    }
    sometimes.saw('edited', new Set(history.sweeps.map(({ n }) => n)).size > 1);
  };
  for (const seed of SEEDS) await fc.assert(fc.property(histories, check), { seed, numRuns: 4, endOnFailure: true });
  expect(sometimes.missing()).toEqual([]);
});

test('the library rereads a recording that has changed', async () => {
  const folder = emptyFolder();
  const text = 'name: a\nworkload: { kind: trace-replay, file: calls.jsonl }';
  for (const puts of [3, 8]) {
    writeFiles(folder, { 'calls.jsonl': recording(puts) });
    const { cells } = await runSweep(text, { folder, jobs: 1, cache: false });
    expect(cells[0]!.metrics['requests']?.value).toBe(puts);
  }
});

test('the library rereads a model file that has changed', async () => {
  const folder = emptyFolder();
  vi.stubEnv('ETCDSIM_CACHE', join(folder, 'cache'));
  const model = JSON.stringify(join(folder, 'model.json'));
  const text = `name: a
client: { balancer: { name: pick-leader-forecast, model: ${model} } }
workload: { kind: sequential, operations: put, count: 5 }`;
  writeFiles(folder, { 'model.json': readFileSync('models/thesis-threshold-rule.json', 'utf8') });
  const scenario = parseScenario(text);
  runScenario(scenario);
  await runSweep(text, { jobs: 1 });
  writeFiles(folder, { 'model.json': '{}' });
  expect(() => runScenario(scenario)).toThrow(/model\.json/);
  await expect(runSweep(text, { jobs: 1 })).rejects.toThrow(/model\.json/);
});
