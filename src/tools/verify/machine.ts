/*
 * Inspects this machine before `etcdsim verify` runs a trial: finds the programs and their versions, tests for network
 * namespaces, and measures fsync.
 *
 * Two Go programs of this project are optional: the *driver* sends requests through clientv3, and *leader-proxy* balances between
 * kube-apiserver and etcd.
 */

import { spawnSync } from 'node:child_process';
import { closeSync, fdatasyncSync, openSync, rmSync, writeSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { UsageError } from '../../cli/failure.ts';
import { ETCD_VERSIONS } from '../../model/etcd/index.ts';
import { KUBERNETES_VERSIONS } from '../../model/workload/apiserver/release.ts';
import { median } from '../../run/statistics/statistics.ts';
import { percentText } from '../../words/number.ts';
import type { GoPrograms } from './feasible.ts';
import { nowUs } from './real/clock.ts';
import { COMPONENTS, type KubernetesPrograms } from './real/control-plane.ts';
import { TRACE_PROBE } from './real/disk.ts';
import { DRIVER_PROTOCOL } from './real/go-driver.ts';
import { watchCores } from './real/machine-watch.ts';
import { CONGESTION_CONTROL, PROBE, UNSHARE } from './real/namespaces.ts';
import { type CommandLine, cleanEnvironment, findProgram, isExecutable } from './real/processes.ts';
import { temporaryFolder } from './real/start-trial.ts';
import type { NetworkKind } from './real/trial.ts';

/** A real program, and the simulated release that stands for it. */
export interface Release {
  /** As the program prints it: `3.5.30`. */
  readonly version: string;
  /** The same minor release, or the nearest that is simulated. */
  readonly simulated: string;
  /** Undefined unless the minor release is simulated. */
  readonly patch: number | undefined;
}

/** The programs, network and disk that this machine offers for a trial. */
export interface Machine {
  readonly etcd: Release & { readonly path: string };
  /** The Go driver, with its release of clientv3. */
  readonly driver?: (Release & { readonly path: string }) | undefined;
  /** The path of leader-proxy. */
  readonly proxy?: string | undefined;
  readonly kubernetes: (Release & { readonly programs: KubernetesPrograms }) | undefined;
  readonly network: NetworkKind;
  /** Why network namespaces are unavailable; undefined if they work, or if the user chose loopback. */
  readonly whyLoopback: string | undefined;
  /** TCP's congestion control in the trial; undefined on loopback, where no packet is lost. */
  readonly congestionControl: string | undefined;
  /** The share of the cores' time that other programs used while the disk was measured. */
  readonly busyRatio: number;
  /** The measured durations of fdatasync. The samples are sorted. */
  readonly fsync: { readonly medianUs: number; readonly samplesUs: readonly number[] };
}

const INSTALL_HINTS = {
  etcd: 'apt install etcd-server, brew install etcd, or unpack a release of github.com/etcd-io/etcd and name it with --etcd',
  kubernetes: 'micromamba install -c conda-forge kubernetes-server, or the server binaries of kubernetes.io/releases',
  driver: "build it in etcdsim's folder driver/ with go mod tidy && go build; see docs/guides/verify.md",
  proxy: "build it in etcdsim's folder balancer/ with go build ./cmd/leader-proxy; see docs/guides/leader-proxy.md",
  openssl: 'apt install openssl',
} as const;

interface Needs {
  readonly etcd?: string | undefined;
  readonly driver?: string | undefined;
  readonly proxy?: string | undefined;
  readonly network?: NetworkKind | undefined;
  readonly hasKubernetes: boolean;
  /** Whether a fault slows or fails a disk. */
  readonly hasDiskFault?: boolean;
}

/** Finds the programs, and measures the disk. @throws UsageError if something is missing */
export function inspectMachine({ etcd, driver, proxy, network, hasKubernetes, hasDiskFault }: Needs): Machine {
  if (process.platform === 'win32') {
    throw new UsageError('verify needs the signals of Linux or macOS', 'run it in WSL');
  }
  if (etcd !== undefined && !isExecutable(etcd)) {
    const found = etcd.includes('://') ? 'an address; verify starts its own members' : 'no executable file';
    throw new UsageError(`--etcd ${etcd}: expected the etcd program, found ${found}`, INSTALL_HINTS.etcd);
  }
  const path = etcd === undefined ? installed('etcd', INSTALL_HINTS.etcd) : resolve(etcd);
  const release = releaseOf(path, /^etcd Version: (\d+\.\d+\.\d+)/m, ETCD_VERSIONS);
  if (release.patch === undefined) {
    const hint = 'name another with --etcd';
    throw new UsageError(`${path}: expected etcd ${ETCD_VERSIONS.join(', ')}, found ${release.version}`, hint);
  }
  const kubernetes = hasKubernetes ? findKubernetes() : undefined;
  const whyLoopback = network === 'loopback' ? undefined : whyNoNamespaces();
  if (network === 'namespaces' && whyLoopback !== undefined) {
    const hint = 'they need util-linux, iproute2, VXLAN and unprivileged user namespaces; or use --network loopback';
    throw new UsageError(`--network namespaces: ${whyLoopback}`, hint);
  }
  const kind = network ?? (whyLoopback === undefined ? 'namespaces' : 'loopback');
  if (hasDiskFault) demandStrace(kind);
  const busyRatioSince = watchCores();
  return {
    etcd: { ...release, path },
    driver: driver === undefined ? undefined : inspectDriver(driver),
    proxy: proxy === undefined ? undefined : inspectProxy(proxy),
    kubernetes,
    network: kind,
    whyLoopback,
    congestionControl: kind === 'namespaces' ? CONGESTION_CONTROL : undefined,
    fsync: measureFsync(),
    busyRatio: busyRatioSince(),
  };
}

/** A trial needs about this many idle cores. */
const IDLE_CORES = 1.5;

/** What to say before the trials if other programs use the cores; undefined if they leave enough. */
export function busyWarning({ busyRatio }: Pick<Machine, 'busyRatio'>, cores = cpus().length): string | undefined {
  if (cores * (1 - busyRatio) >= Math.min(IDLE_CORES, 0.75 * cores)) return undefined;
  return `warning: other programs use ${percentText(busyRatio)} of this machine's CPU time, so the trial may be inconclusive`;
}

function inspectDriver(file: string): Machine['driver'] {
  const refuse = (expected: string, found: string) =>
    new UsageError(`--driver ${file}: expected ${expected}, found ${found}`, INSTALL_HINTS.driver);
  if (!isExecutable(file)) throw refuse("etcdsim's Go driver", 'no executable file');
  const path = resolve(file);
  const { printed } = outputOf([path, '--version']);
  const [line = ''] = printed.split('\n');
  if (!line.startsWith(`etcdsim driver ${DRIVER_PROTOCOL},`))
    throw refuse(`"etcdsim driver ${DRIVER_PROTOCOL}" from --version`, `"${line}"`);
  if (!/^balancers: /m.test(printed)) throw refuse('a list of its balancers from --version', 'none');
  const release = releaseOf(path, /clientv3 (\d+\.\d+\.\d+)/, ETCD_VERSIONS);
  if (release.patch === undefined) throw refuse(`clientv3 ${ETCD_VERSIONS.join(', ')}`, release.version);
  return { ...release, path };
}

/** Which Go programs the user has given. Whether they work is checked later, by `inspectMachine`. */
export function goProgramsOf({ driver, proxy }: Pick<Needs, 'driver' | 'proxy'>): GoPrograms {
  return { hasDriver: driver !== undefined, hasProxy: proxy !== undefined };
}

function inspectProxy(file: string): string {
  const refuse = (found: string) =>
    new UsageError(`--proxy ${file}: expected the program leader-proxy, found ${found}`, INSTALL_HINTS.proxy);
  if (!isExecutable(file)) throw refuse('no executable file');
  const path = resolve(file);
  if (!outputOf([path, '--help']).printed.includes('follow-leader')) throw refuse('another program');
  return path;
}

function findKubernetes(): Machine['kubernetes'] {
  const names = ['kube-apiserver', ...COMPONENTS];
  const programs = {
    ...Object.fromEntries(names.map((name) => [name, installed(name, INSTALL_HINTS.kubernetes)])),
    openssl: installed('openssl', INSTALL_HINTS.openssl),
  } as KubernetesPrograms;
  return { ...releaseOf(programs['kube-apiserver'], /^Kubernetes v(\d+\.\d+\.\d+)/m, KUBERNETES_VERSIONS), programs };
}

function installed(name: string, how: string): string {
  const path = findProgram(name, (process.env['PATH'] ?? '').split(delimiter));
  if (path === undefined) throw new UsageError(`${name}: not found on the PATH`, `install it: ${how}`);
  return resolve(path);
}

function releaseOf(path: string, pattern: RegExp, known: readonly string[]): Release {
  const { printed } = outputOf([path, '--version']);
  const version = pattern.exec(printed)?.[1];
  if (version === undefined) {
    throw new UsageError(`${path} --version: expected a release, found "${printed.split('\n')[0]}"`, 'name another');
  }
  const minorOf = (text: string): number => Number(text.split('.')[1]);
  const distance = (text: string): number => Math.abs(minorOf(text) - minorOf(version));
  const simulated = [...known].sort((a, b) => distance(a) - distance(b))[0]!;
  return { version, simulated, patch: version.startsWith(`${simulated}.`) ? Number(version.split('.')[2]) : undefined };
}

function whyNoNamespaces(): string | undefined {
  if (process.platform !== 'linux') return 'only Linux has network namespaces';
  const missing = ['unshare', 'nsenter', 'ip', 'cat'].find((name) => findProgram(name) === undefined);
  if (missing !== undefined) return `${missing} is not installed`;
  const { hasFailed, printed } = outputOf([...UNSHARE, 'ip', '-batch', '-'], PROBE);
  return hasFailed ? `no network namespace could be made (${printed.split('\n')[0]})` : undefined;
}

/** @throws UsageError unless strace can attach to the members of a trial on this network */
function demandStrace(network: NetworkKind): void {
  const needs = 'slow-disk and failing-disk need strace';
  if (findProgram('strace') === undefined)
    throw new UsageError(`${needs}, which is not on the PATH`, 'install it: apt install strace; only Linux has it');
  const { hasFailed, printed } = outputOf([...(network === 'namespaces' ? UNSHARE : []), ...TRACE_PROBE]);
  if (!hasFailed) return;
  const hint =
    network === 'namespaces'
      ? 'allow ptrace: kernel.yama.ptrace_scope must be 0 or 1, and a container needs --cap-add SYS_PTRACE'
      : 'use --network namespaces, or allow ptrace with sudo sysctl kernel.yama.ptrace_scope=0';
  throw new UsageError(`${needs}, which may not attach to a process here (${printed.split('\n').at(-1)})`, hint);
}

function outputOf([program = '', ...args]: CommandLine, input = '') {
  const options = { input, env: cleanEnvironment(tmpdir()), encoding: 'utf8', killSignal: 'SIGKILL' } as const;
  const { status, stdout, stderr, error } = spawnSync(program, args, { ...options, timeout: 30_000 });
  return { hasFailed: status !== 0, printed: `${stdout ?? ''}${stderr ?? ''}`.trim() || (error?.message ?? '') };
}

/** As etcd's docs measure a disk with fio: sequential writes of this size, each followed by fdatasync. */
const PROBE_WRITE = Buffer.alloc(2300, 1);
/** The probe pauses between writes as a member does, since many disks are slower after they have been idle. */
const FSYNCS = { count: 100, pauseMs: 5, maxTotalUs: 2_000_000 } as const;

function measureFsync(): Machine['fsync'] {
  const folder = temporaryFolder();
  const timesUs: number[] = [];
  try {
    const file = openSync(join(folder, 'fsync-probe'), 'w');
    const endUs = nowUs() + FSYNCS.maxTotalUs;
    do {
      // A synchronous sleep.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, FSYNCS.pauseMs);
      writeSync(file, PROBE_WRITE);
      const fromUs = nowUs();
      fdatasyncSync(file);
      timesUs.push(Math.max(1, nowUs() - fromUs));
    } while (timesUs.length < FSYNCS.count && nowUs() < endUs);
    closeSync(file);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
  return { medianUs: Math.round(median(timesUs)), samplesUs: timesUs.sort((a, b) => a - b) };
}
