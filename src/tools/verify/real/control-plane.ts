/*
 * Starts and kills the processes of a real Kubernetes control plane on this host, for a trial.
 *
 * A *machine* stands for one control plane node of the scenario, and is given by its index. *leader-proxy* is this project's
 * optional proxy between an API server and etcd, which picks the member for each request.
 */

import type { ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { GRACE_US, POLL_US } from '../../../model/workload/kubernetes/apiserver-runner.ts';
import type { RestartManner } from '../../../model/workload/workload.ts';
import { RealApiClient } from './api-client.ts';
import { nowUs, TrialFailed, until } from './clock.ts';
import { type CommandLine, freePorts, hasEnded, type Processes, signalAndWait } from './processes.ts';

export const COMPONENTS = ['kube-controller-manager', 'kube-scheduler'] as const;
export type Component = (typeof COMPONENTS)[number];

/** The paths of the programs. */
export type KubernetesPrograms = Readonly<Record<'kube-apiserver' | Component | 'openssl', string>>;

/** A line of a process's log, or the process's exit if `line` is undefined. */
export interface ProcessEvent {
  readonly atUs: number;
  readonly program: 'kube-apiserver' | Component;
  /** From 0. */
  readonly machine: number;
  readonly line: string | undefined;
}

interface ControlPlaneParts {
  readonly processes: Processes;
  readonly programs: KubernetesPrograms;
  /** For each API server, the URLs of the members that it knows. */
  readonly etcdServers: readonly (readonly string[])[];
  /** If set, each API server knows only a leader-proxy on its machine, which knows these members. */
  readonly proxy?: { readonly path: string; readonly policy: string } | undefined;
  /** More flags, by program. */
  readonly flags?: Partial<Readonly<Record<ProcessEvent['program'], CommandLine>>>;
  readonly onEvent?: (event: ProcessEvent) => void;
  /** Users besides the administrator and the components, each with its group. `system:` is put before both names. */
  readonly otherUsers?: Readonly<Record<string, string>>;
  /** Is called with each new process. @returns a function that gives the delay of its restart, once it has exited */
  readonly supervise?: (child: ChildProcess, role: Pick<ProcessEvent, 'program' | 'machine'>) => () => number;
}

/** The default delay before a process that has exited is started again. It stands in for the kubelet's back-off. */
const RESTART_MS = 1000;
/** A start with long delays to etcd takes minutes. */
const START_POLLING = { patienceMs: 900_000, everyMs: 100 } as const;

/** The socket of a machine's proxy. It is relative to the processes' folder, since the path of a socket may have only about 100 bytes. */
const socketOf = (machine: number): string => `etcd-${machine + 1}.sock`;

/** Kubernetes without nodes on 127.0.0.1: on each machine an API server, a controller manager and a scheduler. */
export class ControlPlane {
  private readonly parts: ControlPlaneParts;
  /** The port of each API server. */
  readonly ports: readonly number[];
  private readonly token = randomUUID();
  /** By machine, then by program. A process that is still listed when it exits is started again. */
  private readonly running: readonly Map<ProcessEvent['program'], ChildProcess>[];
  /** The running leader-proxy of each machine. It outlives a restart of its API server. */
  private readonly proxies = new Map<number, ChildProcess>();
  /** The last line that an API server has logged, for error messages. */
  private lastLine = '';

  private constructor(parts: ControlPlaneParts, ports: readonly number[]) {
    this.parts = parts;
    this.ports = ports;
    this.running = ports.map(() => new Map());
  }

  /** Writes the certificate, the tokens and the kubeconfigs, and starts nothing. */
  static async prepare(parts: ControlPlaneParts): Promise<ControlPlane> {
    const plane = new ControlPlane(parts, await freePorts(parts.etcdServers.length));
    // One self-signed certificate serves as that of the servers and as every authority.
    await parts.processes.run([
      ...[parts.programs.openssl, 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=etcdsim'],
      ...['-addext', 'subjectAltName=IP:127.0.0.1', '-keyout', plane.file('key.pem'), '-out', plane.file('ca.pem')],
    ]);
    const tokenLine = (user: string): string => `${plane.token}${user},system:${user},${user}`;
    const groups = Object.entries({ admin: 'masters', ...parts.otherUsers });
    const lines = [
      ...groups.map(([user, group]) => `${tokenLine(user)},system:${group}`),
      ...COMPONENTS.map(tokenLine),
    ];
    writeFileSync(plane.file('tokens.csv'), `${lines.join('\n')}\n`);
    for (const [machine, port] of plane.ports.entries()) {
      for (const user of ['admin', ...COMPONENTS]) plane.writeKubeconfig(plane.kubeconfig(machine, user), user, port);
    }
    return plane;
  }

  writeKubeconfig(path: string, user: string, port: number): void {
    const named = (kind: string, value: object) => ({ [`${kind}s`]: [{ name: 'trial', [kind]: value }] });
    const config = {
      ...named('cluster', { server: `https://127.0.0.1:${port}`, 'certificate-authority': this.file('ca.pem') }),
      ...named('user', { token: `${this.token}${user}` }),
      ...named('context', { cluster: 'trial', user: 'trial' }),
      'current-context': 'trial',
    };
    writeFileSync(path, JSON.stringify(config));
  }

  /** The API servers' certificate, and a user's bearer token. */
  credentials(user: string): { readonly ca: string; readonly token: string } {
    return { ca: readFileSync(this.file('ca.pem'), 'utf8'), token: `${this.token}${user}` };
  }

  get machines(): readonly number[] {
    return this.ports.map((_, machine) => machine);
  }

  kubeconfig(machine: number, user = 'admin'): string {
    return this.file(`${user}-${machine + 1}.json`);
  }

  /** A new connection of the administrator to one API server. */
  client(machine: number): RealApiClient {
    return new RealApiClient({ port: this.ports[machine]!, ...this.credentials('admin') });
  }

  /** Starts an API server, and waits until it is ready. */
  async startApiserver(machine: number, onFirstResponse = (): void => {}): Promise<void> {
    await this.startProxy(machine);
    const child = this.start(machine, 'kube-apiserver');
    const client = this.client(machine);
    const statusOf = async (path: string): Promise<number> => {
      if (hasEnded(child)) throw new TrialFailed(`kube-apiserver has exited: ${this.lastLine}`);
      return (await client.call({ path, timeoutMs: 30_000 })).status;
    };
    // Poll without the etcd checks first, since they would add requests to etcd.
    const withoutEtcd = '/readyz?exclude=etcd&exclude=etcd-readiness';
    await until('kube-apiserver to respond', async () => (await statusOf(withoutEtcd)) > 0, START_POLLING);
    onFirstResponse();
    for (const path of [withoutEtcd, '/livez', '/readyz']) {
      await until('kube-apiserver to be ready', async () => (await statusOf(path)) === 200, START_POLLING);
    }
  }

  /** Starts the machine's proxy unless it runs or none is wanted, and waits for its socket. */
  private async startProxy(machine: number): Promise<void> {
    const { processes, proxy, etcdServers } = this.parts;
    if (proxy === undefined || this.proxies.has(machine)) return;

    let lastLine = '';
    const flags = [
      `--listen=${socketOf(machine)}`,
      `--endpoints=${etcdServers[machine]!.join()}`,
      `--policy=${proxy.policy}`,
    ];
    const child = processes.start(`leader-proxy-${machine + 1}`, [proxy.path, ...flags], {
      onLine(line) {
        lastLine = line;
      },
    });
    this.proxies.set(machine, child);

    // A client that finds no socket would wait for a second before it tries again.
    const isListening = (): boolean => {
      if (hasEnded(child) && this.proxies.get(machine) === child)
        throw new TrialFailed(`leader-proxy has exited: ${lastLine}`);
      return existsSync(this.file(socketOf(machine)));
    };
    await until('leader-proxy to listen', isListening, { patienceMs: 30_000, everyMs: 5 });
  }

  start(machine: number, program: ProcessEvent['program']): ChildProcess {
    const { processes, programs, flags = {}, onEvent, supervise } = this.parts;
    const own = this.running[machine]!;
    const emit = (line?: string): void => onEvent?.({ atUs: nowUs(), program, machine, line });
    const onLine = (line: string): void => {
      if (program === 'kube-apiserver') this.lastLine = line;
      emit(line);
    };
    const command = [programs[program], ...this.flagsOf(machine, program), ...(flags[program] ?? [])];
    const child = processes.start(`${program}-${machine + 1}`, command, { onLine });
    own.set(program, child);
    const restartDelayMs = supervise?.(child, { program, machine });
    return child.once('exit', () => {
      emit();
      const restart = () => own.get(program) === child && !processes.isStopped && this.start(machine, program);
      setTimeout(restart, restartDelayMs?.() ?? RESTART_MS);
    });
  }

  async killApiserver(machine: number): Promise<void> {
    const child = this.running[machine]!.get('kube-apiserver')!;
    this.running[machine]!.delete('kube-apiserver');
    await signalAndWait(child, 'SIGKILL');
  }

  /** Ends an API server, which `start` then replaces, and waits until the new one is ready. Like a kubelet, it limits a shutdown. */
  async restartApiserver(machine: number, { kills }: RestartManner): Promise<void> {
    const current = () => this.running[machine]!.get('kube-apiserver');
    const old = current();
    old?.kill(kills ? 'SIGKILL' : 'SIGTERM');
    setTimeout(() => old?.kill('SIGKILL'), GRACE_US / 1000).unref();
    const client = this.client(machine);
    const isReady = async () => current() !== old && (await client.call({ path: '/readyz' })).status === 200;
    await until('kube-apiserver to be ready', isReady, { ...START_POLLING, everyMs: POLL_US / 1000 });
    client.close();
  }

  /** Kills the processes of a machine. @returns a function that starts them again */
  switchOff(machine: number): () => void {
    const killed = [...this.running[machine]!];
    this.running[machine]!.clear();
    for (const [, child] of killed) child.kill('SIGKILL');
    this.proxies.get(machine)?.kill('SIGKILL');
    this.proxies.delete(machine);
    return () => {
      void this.startProxy(machine);
      for (const [program] of killed) this.start(machine, program);
    };
  }

  private flagsOf(machine: number, program: ProcessEvent['program']): CommandLine {
    const [ca, key] = [this.file('ca.pem'), this.file('key.pem')];
    if (program === 'kube-apiserver') {
      const { proxy, etcdServers } = this.parts;
      return [
        `--etcd-servers=${proxy === undefined ? etcdServers[machine]!.join() : `unix://${socketOf(machine)}`}`,
        ...['--bind-address=127.0.0.1', `--secure-port=${this.ports[machine]}`],
        // The advertised address is only written into Endpoints, which refuse 127.0.0.1. Its range is reserved for documentation.
        ...[`--advertise-address=192.0.2.${machine + 1}`, '--service-cluster-ip-range=10.0.0.0/24'],
        ...[`--tls-cert-file=${ca}`, `--tls-private-key-file=${key}`, `--client-ca-file=${ca}`],
        ...[`--token-auth-file=${this.file('tokens.csv')}`, '--authorization-mode=Node,RBAC'],
        ...['--service-account-issuer=https://kubernetes.default.svc', `--service-account-key-file=${key}`],
        `--service-account-signing-key-file=${key}`,
      ];
    }
    const common = [`--kubeconfig=${this.kubeconfig(machine, program)}`, '--secure-port=0', '--v=2'];
    if (program === 'kube-scheduler') return common;
    return [
      ...[...common, '--use-service-account-credentials', `--service-account-private-key-file=${key}`],
      ...[`--root-ca-file=${ca}`, `--cluster-signing-cert-file=${ca}`, `--cluster-signing-key-file=${key}`],
      // By default, the controller manager would create this folder below /usr.
      `--flex-volume-plugin-dir=${this.file('volume-plugins')}`,
    ];
  }

  /** A path in the trial's folder. */
  file(name: string): string {
    return join(this.parts.processes.folder, name);
  }
}
