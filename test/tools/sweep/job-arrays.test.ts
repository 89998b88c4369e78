// @module-tag slow
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { parse } from 'yaml';
import { until } from '../../../src/tools/verify/real/clock.ts';
import { invokeBuilt, resultsIn } from '../../cli/invoke.ts';
import { execFile } from '../../processes.ts';
import { RealKubernetes } from './real-kubernetes.ts';
import { RealSlurm } from './real-slurm.ts';

/* Runs the examples of docs/guides/experiments.md unchanged, except with 4 shards. The merged results must equal the whole sweep's. */

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const PARTS = 4;
const SCENARIO = 'scenario.yaml';

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-scale-'));
/** A function, since PATH depends on the tags of the running test. */
const environment = () => ({ ...process.env, PATH: [join(folder, 'bin'), process.env['PATH']].join(delimiter) });
/** A cache that holds the runs of the whole sweep. */
const CACHE = join(folder, 'cache');
let whole: Record<string, string>;

const example = (name: string): string => readFileSync(join(ROOT, 'examples/scale', name), 'utf8');

/** Creates a folder that contains only the scenario. */
function workplace(name: string): string {
  const path = join(folder, name);
  mkdirSync(path);
  const scenario = readFileSync(join(ROOT, 'scenarios/hello.yaml'), 'utf8').replace('count: 200', 'count: 500');
  writeFileSync(join(path, SCENARIO), `${scenario}\nsweep: { replications: 16 }\n`);
  return path;
}

beforeAll(async () => {
  mkdirSync(join(folder, 'bin'));
  // The shard that will be killed runs without the cache, or it would finish too soon.
  const choice = `case "$*" in *part-2*) ETCDSIM_CACHE=off ;; *) ETCDSIM_CACHE='${CACHE}' ;; esac; export ETCDSIM_CACHE`;
  const command = `#!/bin/sh\n${choice}\nexec '${process.execPath}' '${join(ROOT, 'dist/main.js')}' "$@"\n`;
  writeFileSync(join(folder, 'bin/etcdsim'), command, { mode: 0o755 });
  const cwd = workplace('whole');
  vi.stubEnv('ETCDSIM_CACHE', CACHE);
  await invokeBuilt(['sweep', SCENARIO, '--jobs', '1', '--out', 'results'], { cwd });
  vi.unstubAllEnvs();
  whole = resultsIn(join(cwd, 'results'));
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Kills a shard as soon as it has written a result. */
async function killPart(cwd: string, part: number): Promise<void> {
  const path = (name: string): string => join(cwd, `parts/part-${part}`, name);
  const isUnderWay = async () => readFileSync(path('cells.jsonl'), 'utf8').includes('"index"');
  await until('the shard to begin', isUnderWay);
  process.kill(JSON.parse(readFileSync(path('.etcdsim.lock'), 'utf8')).pid, 'SIGKILL');
}

describe('a sharded sweep gives the same results as a single machine', {
  tags: 'bash',
}, () => {
  test('with GNU parallel, after one shard is killed', { tags: 'parallel' }, async () => {
    const cwd = workplace('parallel');
    writeFileSync(join(cwd, 'parallel.sh'), example('parallel.sh').replace('of=20', `of=${PARTS}`), { mode: 0o755 });
    const run = execFile('./parallel.sh', [SCENARIO], { cwd, env: environment() });
    await killPart(cwd, 2);
    const { stderr } = await run;
    expect(stderr).toContain('written: results\n');
    expect(resultsIn(join(cwd, 'results'))).toEqual(whole);
  });

  test.runIf(process.getuid?.() === 0)(
    'with Slurm, after one shard is killed (needs root)',
    { tags: 'slurm' },
    async () => {
      const cwd = workplace('slurm');
      const script = example('slurm.sh').replace('of=20', `of=${PARTS}`).replace('1-20', `1-${PARTS}`);
      writeFileSync(join(cwd, 'slurm.sh'), script);
      const slurm = new RealSlurm(environment());
      try {
        await slurm.start();
        const merge = async (job: string): Promise<string> => {
          const after = ['--wait', `--dependency=afterany:${job}`, '--output=merge.log'];
          const wrap = '--wrap=etcdsim merge parts --out results';
          await slurm.run('sbatch', [...after, wrap], { cwd }).catch(() => {});
          return readFileSync(join(cwd, 'merge.log'), 'utf8');
        };
        const first = await slurm.run('sbatch', ['--parsable', 'slurm.sh', SCENARIO], { cwd });
        await killPart(cwd, 2);
        expect(await merge(first)).toMatch(/\d of 16 runs are missing, in shard 2 of 4\n/);
        expect(existsSync(join(cwd, 'results'))).toBe(false);
        const second = await slurm.run('sbatch', ['--parsable', '--array=2', 'slurm.sh', SCENARIO], { cwd });
        expect(await merge(second)).toContain('written: results\n');
        expect(resultsIn(join(cwd, 'results'))).toEqual(whole);
      } finally {
        await slurm.stop();
      }
    },
  );

  test('with a Kubernetes Indexed Job, after one shard is killed', { tags: ['etcd', 'kubernetes'] }, async ({
    signal,
  }) => {
    const cwd = workplace('kubernetes');
    for (const name of ['kubernetes.yaml', 'kubernetes-merge.yaml']) {
      const file = example(name).replace('completions: 20', `completions: ${PARTS}`).replace('/20', `/${PARTS}`);
      writeFileSync(join(cwd, name), file);
    }
    const commands = example('kubernetes.yaml').match(/(?<=^# {3})kubectl .*$/gm)!;
    const cluster = new RealKubernetes(environment());
    const results = join(cwd, 'volumes/results');
    try {
      await cluster.start(join(cwd, 'volumes'));
      const all = execFile('bash', ['-e', '-c', commands.join('\n')], { cwd, env: cluster.env, signal });
      await killPart(results, 2);
      await all;
      await cluster.kubectl('wait', '--for=condition=complete', '--timeout=60s', 'job/merge');
      const [failed, succeeded] = ['failed', 'succeeded'].map((key) => `--output=jsonpath={.status.${key}}`);
      expect(await cluster.kubectl('get', 'job/sweep', failed!)).toBe('1');
      expect(await cluster.kubectl('get', 'job/sweep', succeeded!)).toBe(`${PARTS}`);
    } finally {
      await cluster.stop();
    }
    expect(resultsIn(join(results, 'whole'))).toEqual(whole);
    expect(existsSync(join(results, 'report.html'))).toBe(true);
  });

  test('with the commands of a GitHub Actions matrix, run locally', async () => {
    const cwd = workplace('actions');
    const { sweep, merge } = parse(example('github-actions.yaml')).jobs;
    const run = async (job: typeof sweep, values: Readonly<Record<string, unknown>>): Promise<void> => {
      const steps = job.steps.flatMap((step: { run?: string }) => (step.run?.startsWith('npx ') ? [step.run] : []));
      expect(steps).toHaveLength(1);
      const command = steps[0]
        .slice('npx '.length)
        .replace(/\$\{\{ (\S+) \}\}/g, (_: string, name: string) => values[name]);
      await execFile('bash', ['-e', '-c', command], { cwd, env: environment() });
    };
    for (let part = 1; part <= PARTS; part++) {
      await run(sweep, { 'matrix.part': part, 'strategy.job-total': PARTS });
      // Imitate uploading and downloading the artifact.
      mkdirSync(join(cwd, 'parts'), { recursive: true });
      await execFile('mv', ['part', `parts/part-${part}`], { cwd });
    }
    await run(merge, {});
    expect(resultsIn(join(cwd, 'results'))).toEqual(whole);
  });
});
