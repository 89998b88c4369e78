import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { meanUs, Streams } from '../../../src/engine/index.ts';
import { parseScenario, type ResolvedScenario } from '../../../src/scenario/index.ts';
import { importCluster } from '../../../src/tools/import/imported.ts';
import type { Known } from '../../../src/tools/import/knowledge.ts';
import { readFiles } from '../../../src/tools/import/sources/files.ts';
import { emptyFolder, inFolder, invoke, start } from '../../cli/invoke.ts';
import { SEEDS } from '../../seeds.ts';

const resolved = (text: string) => (parseScenario(text, 'c.yaml') as { scenario: ResolvedScenario }).scenario;

function drawCluster(seed: string) {
  const stream = new Streams(seed).stream('cluster');
  const draw = <Value>(...values: Value[]): Value => stream.pickFrom(values);
  const [rttMs, perSec] = [draw(2, 5, 20, 60), draw(20, 50)];
  const raft = {
    'election-timeout': draw('1s', '2500ms'),
    'heartbeat-interval': draw('100ms', '200ms'),
    'pre-vote': draw(true, false),
    'quota-backend-bytes': draw('1GiB', '2GiB', '8GiB'),
  };
  const cluster = {
    members: draw(3, 5),
    version: draw('3.4', '3.5', '3.6', '3.7'),
    disk: draw('ssd', 'slow', 'gp3'),
    leader: 'm2',
    raft,
  };
  const network = { members: { egress: { delay: `${rttMs / 2}ms` } } };
  const workload = { kind: 'open-loop', operations: 'put', rate: `${perSec}/s`, timeout: '5s' };
  return { rttMs, perSec, scenario: { name: 'c', cluster, network, workload, stop: { after: '70s' } } };
}

/** Compares the imported settings with the original. @returns the settings that are not assumed, and which of those are wrong */
function comeBack(sources: readonly string[], original: string, { rttMs, perSec }: { rttMs: number; perSec: number }) {
  const { text, knowledge } = importCluster(readFiles(sources, () => {}));
  const [all, twins] = [resolved(original).cluster, resolved(text).cluster];
  const [own, twin] = [all.members[0]!, twins.members[0]!];
  const isNear = (found: number, wanted: number, share = 0.3) => Math.abs(found / wanted - 1) <= share;
  const checks: Record<string, (row: Known) => boolean> = {
    members: () => twins.members.length === all.members.length,
    release: () => twin.version === own.version,
    patch: () => own.patch === undefined || twin.patch === own.patch,
    topology: () => twins.topology === all.topology,
    RTT: ({ source }) => {
      const [, low, high] = /([\d.]+) to ([\d.]+) ms/.exec(source)!;
      return Number(low) <= rttMs && rttMs <= Number(high);
    },
    'mean fsync': () => Math.abs(meanUs(twin.disk.fsync) - meanUs(own.disk.fsync)) < 300 + 0.3 * meanUs(own.disk.fsync),
    'heartbeat-interval': () => twin.raft.heartbeatIntervalUs === own.raft.heartbeatIntervalUs,
    // etcd rounds the timeout down to whole heartbeat intervals, and logs the result.
    'election-timeout': () =>
      twin.raft.electionTimeoutUs ===
      own.raft.electionTimeoutUs - (own.raft.electionTimeoutUs % own.raft.heartbeatIntervalUs),
    'pre-vote': () => twin.raft.preVote === own.raft.preVote,
    quota: () => twin.raft.quotaBackendBytes === own.raft.quotaBackendBytes,
    load: ({ value }) => isNear(Number.parseFloat(value), perSec),
  };
  const known = knowledge
    .filter(({ basis }) => basis !== 'assumed')
    .map((row) => ({ ...row, name: row.setting.split(',')[0]! }));
  return {
    names: new Set(known.map(({ name }) => name)),
    wrong: known.filter((row) => checks[row.name]?.(row) === false),
  };
}

describe('importing the metrics of a simulated run', () => {
  const seeds = new Set([1, 2, 3, 4, 5, 6, ...SEEDS].map(String));

  it.for([...seeds])('recovers the original settings (seed %s)', async (seed) => {
    const { scenario, ...wanted } = drawCluster(seed);
    const [folder, text] = [emptyFolder(), JSON.stringify(scenario)];
    writeFileSync(join(folder, 'c.yaml'), text);
    await inFolder(folder, () => invoke('run', 'c.yaml', '--openmetrics', 'metrics.om'));
    const { names, wrong } = comeBack([join(folder, 'metrics.om')], text, wanted);
    expect(wrong).toEqual([]);
    expect([...names]).toEqual(expect.arrayContaining(['members', 'release', 'RTT', 'mean fsync', 'quota', 'load']));
  });
});

describe('importing the files of a verify trial', { tags: 'etcd', retry: 2, timeout: 240_000 }, () => {
  it.for(['1', '2'])(
    'recovers the original settings and diagnoses the stalled leader (seed %s)',
    { tags: 'slow' },
    async (seed) => {
      const { scenario, ...wanted } = drawCluster(seed);
      const folder = emptyFolder();
      const faults = [{ at: '2s', action: 'pause', target: 'leader', for: '6s' }];
      writeFileSync(join(folder, 'c.yaml'), JSON.stringify({ ...scenario, faults, stop: { after: '9s' } }));
      await start(['verify', 'c.yaml', '--replications', '1', '--out', 'out'], { cwd: folder }).ended;
      const trial = join(folder, 'out/trial-1');
      const { names, wrong } = comeBack([trial], readFileSync(join(folder, 'out/scenario.yaml'), 'utf8'), wanted);
      // Times depend on the machine.
      expect(wrong.filter(({ name }) => !['RTT', 'mean fsync', 'load'].includes(name))).toEqual([]);
      expect([...names]).toEqual(expect.arrayContaining(['members', 'patch', 'election-timeout', 'pre-vote', 'quota']));
      const logs = Array.from({ length: scenario.cluster.members }, (_, i) => join(trial, `m${i + 1}.log`));
      const { stdout } = await invoke('import', ...logs, '--explain');
      expect(stdout.replace(/\s+/g, ' ')).toMatch(/Likely cause: m2 stalled .*while it was the leader/);
    },
  );
});
