// node scripts/record-incidents.ts FILE.json.br ETCD... [--only NAME,...] [--parallel N]: injects faults into real clusters, and
// saves their logs together with what was injected. test/tools/import/explain/real-incidents.test.ts checks `import --explain` against them.
//
// ETCD is the path of a program; 3.4 is recorded in both log formats. It needs etcdctl, strace, and a Linux that lets a user
// make network namespaces. Each cluster has its own, so nothing listens on the machine's network.

import { execFile, execFileSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs, promisify } from 'node:util';
import { brotliCompressSync, constants } from 'node:zlib';
import { RealCluster, type RealMember } from '../src/tools/verify/real/etcd-cluster.ts';
import { openConnection, send } from '../src/tools/verify/real/etcd-grpc.ts';
import type { RealFaultEnv, RealInjection } from '../src/tools/verify/real/fault-env.ts';
import { REAL_FAULTS } from '../src/tools/verify/real/faults.ts';
import { topologyOf } from '../src/tools/verify/real/links.ts';
import { Namespaces, UNSHARE } from '../src/tools/verify/real/namespaces.ts';
import { Processes } from '../src/tools/verify/real/processes.ts';
import { temporaryFolder } from '../src/tools/verify/real/start-trial.ts';
import type { RecordedIncident } from './recorded-incident.ts';
import { parsed } from './trial-records.ts';

/** The target 0 is the first leader, and the others follow it. A fault without a length lasts to the end. */
type PlannedFault = readonly [kind: string, target: number, startSec: number, lengthSec?: number];

interface Incident {
  readonly seconds: number;
  readonly members?: number;
  readonly quota?: string;
  readonly faults: readonly PlannedFault[];
}

/** Which incident to record, and with which program and log format. */
interface Order {
  readonly name: string;
  readonly etcd: string;
  readonly version: string;
  readonly format: string;
}

const INCIDENTS: Readonly<Record<string, Incident>> = {
  healthy: { seconds: 10, faults: [] },
  'healthy-with-maintenance': {
    seconds: 7,
    members: 5,
    faults: [
      ['compact', 0, 2],
      ['defragment', 1, 4],
    ],
  },
  'leader-paused': { seconds: 9, faults: [['pause', 0, 2, 4]] },
  'follower-paused': { seconds: 14, faults: [['pause', 1, 2, 8]] },
  'leader-disk': { seconds: 11, faults: [['slow-disk', 0, 2, 6]] },
  'follower-disk': { seconds: 11, faults: [['slow-disk', 1, 2, 6]] },
  'leader-killed': { seconds: 11, faults: [['crash', 0, 2, 5]] },
  'leader-restarted': { seconds: 10, faults: [['stop', 0, 2, 4]] },
  'leader-cut-off': { seconds: 18, faults: [['partition', 0, 2, 8]] },
  'follower-dead': { seconds: 12, faults: [['crash', 1, 2]] },
  'follower-stopped': { seconds: 12, faults: [['stop', 1, 2]] },
  'follower-cut-off': { seconds: 16, faults: [['partition', 1, 2]] },
  'leader-without-power': { seconds: 16, faults: [['power-off', 0, 2]] },
  'followers-dead': {
    seconds: 13,
    faults: [
      ['crash', 1, 2],
      ['crash', 2, 2],
    ],
  },
  'leader-and-follower-dead': {
    seconds: 13,
    faults: [
      ['crash', 0, 2],
      ['crash', 2, 3],
    ],
  },
  'started-alone': {
    seconds: 14,
    faults: [
      ['stop', 1, 1],
      ['stop', 2, 2],
      ['crash', 0, 3, 2],
    ],
  },
  'two-of-five-dead': {
    seconds: 12,
    members: 5,
    faults: [
      ['crash', 0, 2],
      ['crash', 3, 4],
    ],
  },
  'dead-follower-and-leader-disk': {
    seconds: 14,
    faults: [
      ['crash', 2, 2],
      ['slow-disk', 0, 4, 6],
    ],
  },
  'member-removed': { seconds: 14, faults: [['remove', 1, 6]] },
  'full-quota': { seconds: 7, quota: '2MiB', faults: [['fill-quota', 0, 2]] },
  'disarmed-then-paused': {
    seconds: 12,
    quota: '2MiB',
    faults: [
      ['fill-quota', 0, 1, 2],
      ['pause', 0, 5, 4],
    ],
  },
  'full-volume': { seconds: 12, faults: [['fill-volume', 1, 2]] },
};

const NAMES = ['cp-a', 'cp-b', 'cp-c', 'cp-d', 'cp-e'];
const REQUEST_EVERY_MS = 200;
const run = promisify(execFile);

/** Faults that `verify` does not support. A fault that can be ended returns a function that does so. */
const FURTHER_FAULTS: Readonly<Record<string, RealInjection>> = {
  'slow-disk': ({ cluster }, member) => {
    const delay = `inject=fdatasync:delay_enter=${2_000_000 + Math.floor(Math.random() * 1e6)}`;
    const tracing = ['-f', '-qq', '-o', '/dev/null', '-e', 'trace=fdatasync', '-e', delay];
    const tracer = cluster.parts.processes.start('setup', ['strace', ...tracing, '-p', `${member.pid}`]);
    return () => void tracer.kill('SIGTERM');
  },
  remove: async ({ cluster }, member) => {
    await etcdctl([cluster.leader!], 'member', 'remove', BigInt(member.id).toString(16));
    // Keep restarting the member, as a supervisor would.
    setInterval(() => member.start(), 3000);
  },
  'fill-quota': async ({ cluster }, member) => {
    const put = () => member.ask('Put', { key: 'large', value: 'x'.repeat(300_000) });
    while (await put().catch(() => false)) await sleep(50);
    return async () => {
      await member.ask('DeleteRange', { key: 'large' });
      await member.ask('Compact', { revision: (await member.ask('Status')).header.revision, physical: true });
      for (const each of cluster.members) await each.ask('Defragment');
      await etcdctl([member], 'alarm', 'disarm');
    };
  },
  'fill-volume': async ({ cluster }, member) => {
    await run('dd', ['if=/dev/zero', `of=${join(member.dataFolder, 'filler')}`, 'bs=1M']).catch(() => {});
    for (let i = 0; i < 20; i++) await cluster.leader!.ask('Put', { key: 'large', value: 'x'.repeat(100_000) });
  },
};

/** @returns etcdctl's output, even if it failed */
async function etcdctl(members: readonly RealMember[], ...args: string[]): Promise<string> {
  const options = [`--endpoints=${members.map(({ url }) => url)}`, '--dial-timeout=1s', '--command-timeout=1s'];
  const { stdout, stderr } = await run('etcdctl', [...options, ...args]).catch(
    (error: Record<'stdout' | 'stderr', string>) => error,
  );
  return `$ etcdctl ${args.join(' ')}\n${stderr}${stdout}`;
}

/** Runs inside `UNSHARE`. */
async function record({ name, etcd, version, format }: Order): Promise<RecordedIncident> {
  const { seconds, faults, members = 3, quota = '2GiB' } = INCIDENTS[name]!;
  const names = NAMES.slice(0, members);
  const first = Math.floor(Math.random() * members);
  const settings = { members: names, leader: names[first], version, raft: { 'quota-backend-bytes': quota } };
  const { scenario } = parsed({ name, cluster: settings, workload: { kind: 'idle' }, stop: { after: '1s' } });
  const processes = new Processes(temporaryFolder());
  // Clusters that run side by side must not stall each other's disks.
  execFileSync('mount', ['-t', 'tmpfs', 'tmpfs', processes.folder]);
  const topology = topologyOf(scenario);
  const network = await Namespaces.open(processes, topology);
  const targetOf = (place: number) => names[(first + place) % members]!;
  const small = faults.filter(([kind]) => kind === 'fill-volume').map(([, place]) => targetOf(place));
  const command = (member: string) => {
    const folder = '$(printf "%s\\n" "$@" | sed -n "s/^--data-dir=//p")';
    const mount = small.includes(member) ? `d=${folder}; mkdir $d; mount -t tmpfs -o size=140m,mode=700 tmpfs $d;` : '';
    return ['sh', '-c', `${mount} exec "$0" "$@" --logger=${format === 'text' ? 'capnslog' : 'zap'}`, etcd];
  };
  const cluster = await RealCluster.start(scenario.cluster, { processes, network, command });
  const connections = cluster.members.map(({ url }) => openConnection(new URL(url).host));
  let turn = 0;
  setInterval(() => {
    const method = ++turn % 4 === 0 ? 'Range' : 'Put';
    send(connections[turn % members]!, { method, message: { key: 'a', value: 'b' }, timeoutUs: 3e6 }, () => {});
  }, REQUEST_EVERY_MS);

  // The logs tell what happened, so the faults' own reports are ignored.
  const reports = { note() {}, refused() {}, partRefused() {}, finished() {}, ended() {}, async endFaults() {} };
  const scene: Omit<RealFaultEnv, 'targets'> = { cluster, topology, workload: {}, cuts: new Set(), ...reports };
  const injected = faults.map(async ([kind, place, startSec, lengthSec]) => {
    await sleep(1000 * startSec + 300 * Math.random());
    const member = cluster.members.find(({ name }) => name === targetOf(place))!;
    const fault = { kind, member: member.name, fromSec: Date.now() / 1000 };
    const end = await (FURTHER_FAULTS[kind] ?? REAL_FAULTS.get(kind)!)(
      { ...scene, targets: [member.name] },
      member,
      {},
    );
    if (lengthSec === undefined) return fault;
    await sleep(1000 * lengthSec);
    await end?.();
    return { ...fault, toSec: Date.now() / 1000 };
  });
  const [, ...happened] = await Promise.all([sleep(1000 * seconds), ...injected]);
  const logs = processes.logs();
  const plain = (log: string) =>
    log
      .replaceAll(etcd, 'etcd')
      .replaceAll(`${processes.folder}/${cluster.token}-`, '/var/lib/etcd/')
      .replace(/(?<![\w.])\/[\w/.-]*\/src\//g, '')
      .replace(new RegExp(`(?<=")${hostname()}(?=")`, 'g'), 'host');
  const atEnd = {
    leader: cluster.leader?.name,
    down: cluster.members.filter((each) => !each.isUp).map(({ name }) => name),
  };
  const asked = [['status', '-w', 'table'], ['health']].map((args) => etcdctl(cluster.members, 'endpoint', ...args));
  return {
    name,
    version,
    format,
    faults: happened,
    atEnd,
    members: cluster.members.map((member) => ({
      name: member.name,
      id: BigInt(member.id).toString(16),
      host: new URL(member.url).host,
      log: plain(logs[`${member.name}.log`]!),
    })),
    etcdctl: (await Promise.all(asked)).join(''),
  };
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { only: { type: 'string' }, parallel: { type: 'string', default: '4' }, inside: { type: 'string' } },
});
if (values.inside !== undefined) {
  const recorded = JSON.stringify(await record(JSON.parse(values.inside)));
  // The kernel kills the servers and discards their data when this process exits.
  process.stdout.write(recorded, () => process.exit());
} else {
  const [file, ...programs] = positionals;
  if (file === undefined || programs.length === 0) {
    console.error('usage: node scripts/record-incidents.ts FILE.json.br ETCD... [--only NAME,...] [--parallel N]');
    process.exit(2);
  }
  const orders = programs.flatMap((etcd): Order[] => {
    const version = /Version: (\d\.\d+)/.exec(execFileSync(etcd, ['--version'], { encoding: 'utf8' }))![1]!;
    return (version === '3.4' ? ['json', 'text'] : ['json']).flatMap((format) =>
      (values.only?.split(',') ?? Object.keys(INCIDENTS)).map((name) => ({
        name,
        etcd: resolve(etcd),
        version,
        format,
      })),
    );
  });
  const folder = temporaryFolder();
  const incidents: RecordedIncident[] = [];
  const waiting = [...orders.entries()];
  const work = async (_: unknown, place: number) => {
    // Stagger the clusters, because start-up takes most of the CPU time.
    await sleep(2000 * place);
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      const [program, ...args] = [...UNSHARE, process.execPath, fileURLToPath(import.meta.url)];
      const limits = {
        maxBuffer: 1e8,
        timeout: 90_000,
        killSignal: 'SIGKILL',
        env: { ...process.env, TMPDIR: folder },
      } as const;
      await run(program!, [...args, '--inside', JSON.stringify(next[1])], limits).then(
        ({ stdout }) => {
          incidents[next[0]] = JSON.parse(stdout);
        },
        ({ stderr }: { stderr: string }) => {
          console.error(`not recorded: ${next[1].name} on ${next[1].version}\n${stderr}`);
          process.exitCode = 1;
        },
      );
    }
  };
  await Promise.all(Array.from({ length: Number(values.parallel) }, work));
  rmSync(folder, { recursive: true });
  const params = { [constants.BROTLI_PARAM_LGWIN]: 24, [constants.BROTLI_PARAM_QUALITY]: 10 };
  writeFileSync(file, brotliCompressSync(JSON.stringify(incidents.filter(Boolean)), { params }));
}
