// Measures restarts of a real kube-apiserver, and lists from its cache, on Linux, and compares them with the simulator.
//
//   node scripts/measure-apiserver-restarts.ts measure ETCD AMOUNT...    amounts: empty, small, large, held-out
//   node scripts/measure-apiserver-restarts.ts predict                   stores the simulated values for held-out
//   node scripts/measure-apiserver-restarts.ts compare
//
// An *amount* is a number of pods in etcd. kube-apiserver and openssl must be on the PATH. measurements/apiserver-restarts/ has the
// method and the records.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { mean, median } from 'd3-array';
import { parseScenario, runScenario } from '../src/index.ts';
import { prefillOf } from '../src/model/etcd/database/prefill.ts';
import { TrialFailed } from '../src/tools/verify/real/clock.ts';
import { ControlPlane, type KubernetesPrograms } from '../src/tools/verify/real/control-plane.ts';
import type { RealMember } from '../src/tools/verify/real/etcd-cluster.ts';
import { findProgram } from '../src/tools/verify/real/processes.ts';
import { recordPerLine } from './record-per-line.ts';
import { withCluster } from './with-cluster.ts';

const HELD_OUT = 'held-out';
/** The held-out amount is the largest, so that its prediction is an extrapolation. */
const PODS: Readonly<Record<string, number>> = { empty: 0, small: 4000, large: 12_000, [HELD_OUT]: 24_000 };
const RECORDS = new URL('../measurements/apiserver-restarts/restarts.json', import.meta.url);

const PREFIX = '/registry/pods/default/';
const PODS_PER_TXN = 100;
/** The wait before the lists, in which the API server collects the garbage of its start. */
const SETTLE_MS = 3000;
const LISTS = 5;
const SIMULATED_SEEDS = 5;
/** Linux counts CPU time in /proc in hundredths of a second. */
const TICKS_PER_SEC = 100;

/** The API server's CPU time and the time from its exec until it is ready, and its CPU time for one list of all pods. */
export interface Costs {
  readonly cpuSec: number;
  readonly readySec: number;
  readonly listCpuSec: number;
}

/** The largest accepted relative error of each simulated value. Lists have no aim. */
const AIMS: Readonly<Record<keyof Costs, number | undefined>> = { cpuSec: 0.25, readySec: 0.35, listCpuSec: undefined };

export interface Conditions {
  readonly pods: number;
  readonly podBytes: number;
  readonly cores: number;
}

export interface Measurement extends Conditions {
  readonly versions: { readonly etcd: string; readonly kubernetes: string };
  readonly trials: readonly Costs[];
}

export interface Records {
  readonly measured: Record<string, Measurement>;
  /** The simulated values for the held-out amount, from before it was measured. */
  readonly predicted?: Costs;
}

// The real side.

const podName = (number: number): string => `pod-${String(number).padStart(6, '0')}`;

/** A pod of about 8.6 kB in etcd, most of which are its managed fields and environment variables. */
function samplePod(): object {
  const env = Array.from({ length: 30 }, (_, i) => ({
    name: `SETTING_NUMBER_${i}`,
    value: `some-value-of-the-setting-${i}`,
  }));
  const resources = { requests: { cpu: '100m', memory: '64Mi' } };
  const containers = ['a', 'b'].map((name) => ({ name, image: 'registry.example/app:1.2.3', env, resources }));
  return { metadata: { name: podName(0), labels: { app: 'web' } }, spec: { nodeName: 'n1', containers } };
}

/** Calls etcd's JSON gateway, which unlike the harness's gRPC client carries values that are no text. */
async function callGateway<Reply>(member: RealMember, method: string, body: object): Promise<Reply> {
  const response = await fetch(`${member.url}/v3/kv/${method}`, { method: 'POST', body: JSON.stringify(body) });
  if (!response.ok) throw new TrialFailed(`etcd has refused a ${method}: ${await response.text()}`);
  return (await response.json()) as Reply;
}

/** Replaces the sample pod by `pods` copies, which are written straight into etcd. @returns the size of one */
async function copyPod(member: RealMember, pods: number): Promise<number> {
  const keyOf = (number: number): string => btoa(PREFIX + podName(number));
  const { kvs } = await callGateway<{ kvs: [{ value: string }] }>(member, 'range', { key: keyOf(0) });
  const encoded = atob(kvs[0].value);
  await callGateway(member, 'deleterange', { key: keyOf(0) });
  for (let from = 0; from < pods; from += PODS_PER_TXN) {
    // All names have the same length, so a copy is still valid protobuf.
    const success = Array.from({ length: Math.min(PODS_PER_TXN, pods - from) }, (_, i) => ({
      request_put: { key: keyOf(from + i), value: btoa(encoded.replace(podName(0), podName(from + i))) },
    }));
    await callGateway(member, 'txn', { success });
  }
  return encoded.length;
}

/** Lists all pods in protobuf, as controllers do. @returns the size of the response */
function listPods(plane: ControlPlane): Promise<number> {
  const { ca, token } = plane.credentials('admin');
  const headers = { authorization: `Bearer ${token}`, accept: 'application/vnd.kubernetes.protobuf' };
  return new Promise((done, fail) => {
    get(`https://127.0.0.1:${plane.ports[0]}/api/v1/pods`, { ca, headers }, (response) => {
      let bytes = 0;
      response.on('data', (chunk: Buffer) => {
        bytes += chunk.length;
      });
      response.on('end', () => done(bytes)).on('error', fail);
    }).on('error', fail);
  });
}

function cpuSecOf(pid: number): number {
  // The fields after the program's name begin with the third; utime and stime are the 14th and 15th.
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ');
  return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SEC;
}

/** Starts the API server, lists the pods, and kills it. @param podsBytes the total size of the pods in etcd */
async function restartOnce(plane: ControlPlane, cpuNowSec: () => number, podsBytes: number): Promise<Costs> {
  const startMs = performance.now();
  await plane.startApiserver(0);
  const [readySec, cpuSec] = [(performance.now() - startMs) / 1000, cpuNowSec()];

  await sleep(SETTLE_MS);
  const beforeSec = cpuNowSec();
  for (let i = 0; i < LISTS; i++) {
    if ((await listPods(plane)) < 0.9 * podsBytes) throw new TrialFailed('a list does not have all pods');
  }
  const listCpuSec = (cpuNowSec() - beforeSec) / LISTS;
  await plane.killApiserver(0);
  return { cpuSec, readySec: Number(readySec.toFixed(2)), listCpuSec: Number(listCpuSec.toFixed(3)) };
}

export function measure(etcd: string, { pods, restarts = 3 }: { pods: number; restarts?: number }) {
  const [apiserver, openssl] = ['kube-apiserver', 'openssl'].map((name) => findProgram(name));
  if (!apiserver || !openssl) throw new TrialFailed('kube-apiserver and openssl must be on the PATH');
  return withCluster({ cluster: { members: 1 } }, [etcd], async (cluster): Promise<Measurement> => {
    const member = cluster.members[0]!;
    let pid = 0;
    const plane = await ControlPlane.prepare({
      processes: cluster.parts.processes,
      programs: { 'kube-apiserver': apiserver, openssl } as KubernetesPrograms,
      etcdServers: [[member.url]],
      // No controller manager runs, so nothing creates the service account that this plug-in demands.
      flags: { 'kube-apiserver': ['--disable-admission-plugins=ServiceAccount'] },
      supervise(child) {
        pid = child.pid!;
        return () => 0;
      },
    });

    // The first start creates the cluster's own objects, and encodes the sample pod.
    await plane.startApiserver(0);
    const client = plane.client(0);
    const created = await client.call({ method: 'POST', path: '/api/v1/namespaces/default/pods', body: samplePod() });
    if (created.status !== 201) throw new TrialFailed(`the sample pod was refused: ${created.text}`);
    const kubernetes: string = JSON.parse((await client.call({ path: '/version' })).text).gitVersion;
    await plane.killApiserver(0);
    const podBytes = await copyPod(member, pods);

    const trials: Costs[] = [];
    for (let i = 0; i < restarts; i++) trials.push(await restartOnce(plane, () => cpuSecOf(pid), pods * podBytes));
    const versions = { etcd: (await member.ask('Status')).version, kubernetes };
    return { pods, podBytes, cores: availableParallelism(), versions, trials };
  });
}

// The simulated side.

/** The means over several seeds, with etcd and the API server on one machine. @param cpuScale the workload's `cpu-scale` */
export function simulate({ pods, podBytes, cores }: Conditions, cpuScale: number): Costs {
  const { sizeBytes } = prefillOf(PREFIX, [{ prefix: PREFIX, keys: pods, valueBytes: podBytes }], 0);
  const prefill = pods > 0 ? { size: `${Math.round(sizeBytes)}B`, keys: pods, prefix: PREFIX } : undefined;
  const cluster = { members: 1, version: '3.6', 'shared-cores': cores, prefill };
  const run = (seed: number, workload: object, after: string) => {
    const scenario = {
      name: 'restart',
      seed,
      cluster,
      workload: { version: '1.34', 'cpu-scale': cpuScale, ...workload },
      stop: { after },
    };
    const { metrics } = runScenario(parseScenario(JSON.stringify(scenario))).result;
    return (metric: string): number => metrics[metric]!.value;
  };
  const restarts = Array.from({ length: SIMULATED_SEEDS }, (_, i) =>
    run(i + 1, { kind: 'kube-apiserver-init', restart: true }, '10m'),
  );
  // A list's cost is the difference between two runs of 20 s, of which one has a list every 5 s.
  const [idle, listing] = [{}, { probe: { lists: '0.2/s' } }].map((users) =>
    run(1, { kind: 'kubernetes', nodes: 0, ...users }, '20s'),
  );
  return {
    cpuSec: mean(restarts, (value) => value('cpu_clients'))!,
    readySec: mean(restarts, (value) => value('readyz'))!,
    listCpuSec: (listing!('cpu_clients') - idle!('cpu_clients')) / listing!('user_calls'),
  };
}

/** How many times as long as in the model the measuring machine takes for the same work. Only the empty amount decides it. */
function cpuScaleOf({ measured }: Records): number {
  const empty = measured['empty']!;
  return median(empty.trials, ({ cpuSec }) => cpuSec)! / simulate(empty, 1).cpuSec;
}

/**
 * One row per amount and value. `ns/B` is what a byte adds to the value of the empty amount, from which the costs are fitted.
 * The held-out amount is compared with its stored prediction.
 */
export function comparisonOf(
  { measured, predicted }: Records,
  simulated: (of: Conditions) => Costs,
): readonly object[] {
  const sides = Object.entries(measured).map(([amount, measurement]) => ({
    amount,
    bytes: measurement.pods * measurement.podBytes,
    real: (key: keyof Costs): number => median(measurement.trials, (trial) => trial[key])!,
    model: amount === HELD_OUT ? predicted! : simulated(measurement),
  }));
  const empty = sides.find(({ bytes }) => bytes === 0)!;
  const round = (value: number): number => Number(value.toPrecision(3));
  return (Object.keys(AIMS) as (keyof Costs)[]).flatMap((key) =>
    sides.map(({ amount, bytes, real, model }) => {
      const error = model[key] / real(key) - 1;
      const perByteNs = (addedSec: number): number => round((1e9 * addedSec) / bytes);
      const aim = AIMS[key];
      return {
        value: key,
        amount,
        real: round(real(key)),
        simulated: round(model[key]),
        error: `${Math.round(100 * error)} %`,
        ...(aim !== undefined && { aim: Math.abs(error) <= aim ? 'met' : 'missed' }),
        ...(bytes > 0 && {
          'real ns/B': perByteNs(real(key) - empty.real(key)),
          'simulated ns/B': perByteNs(model[key] - empty.model[key]),
        }),
      };
    }),
  );
}

// The commands.

/** Why a command would spoil the held-out comparison, or cannot run yet; undefined if it may run. */
export function refusalOf({ measured, predicted }: Records, command: string, amounts: readonly string[]) {
  const isHeldOutKnown = HELD_OUT in measured;
  if (command === 'predict' && isHeldOutKnown) return `${HELD_OUT} is measured already, so its prediction stays`;
  if (command !== 'measure' && !('empty' in measured)) return 'measure empty first';
  if (!amounts.includes(HELD_OUT)) return undefined;
  if (isHeldOutKnown) return `${HELD_OUT} is measured already`;
  return predicted === undefined ? `run predict before you measure ${HELD_OUT}` : undefined;
}

async function main([command = '', etcd = '', ...amounts]: readonly string[]): Promise<string | undefined> {
  const isMeasure = command === 'measure' && amounts.length > 0 && amounts.every((each) => Object.hasOwn(PODS, each));
  if (!isMeasure && !(['predict', 'compare'].includes(command) && etcd === '')) {
    return `expected predict, compare, or measure ETCD with some of ${Object.keys(PODS).join(', ')}`;
  }
  const records: Records = existsSync(RECORDS) ? JSON.parse(readFileSync(RECORDS, 'utf8')) : { measured: {} };
  const refusal = refusalOf(records, command, amounts);
  if (refusal !== undefined) return refusal;

  for (const amount of amounts) {
    records.measured[amount] = await measure(etcd.includes('/') ? resolve(etcd) : etcd, { pods: PODS[amount]! });
    writeFileSync(RECORDS, recordPerLine(records));
    console.log(amount, records.measured[amount].trials);
  }
  if (isMeasure) return undefined;

  const cpuScale = cpuScaleOf(records);
  console.log(`cpu-scale: ${cpuScale.toFixed(2)}`);
  if (command === 'compare') console.table(comparisonOf(records, (conditions) => simulate(conditions, cpuScale)));
  else {
    const predicted = simulate({ ...records.measured['empty']!, pods: PODS[HELD_OUT]! }, cpuScale);
    writeFileSync(RECORDS, recordPerLine({ ...records, predicted }));
    console.log(HELD_OUT, predicted);
  }
  return undefined;
}

if (import.meta.main) {
  const error = await main(process.argv.slice(2));
  if (error !== undefined) console.error(`error: ${error}`);
  process.exit(error === undefined ? 0 : 2);
}
