import { once } from 'node:events';
import { mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { type ChildProcess, spawn } from '../../processes.js';

/** What is special about a cluster. */
interface ClusterOptions {
  /** How a member is started; default: `etcd`. */
  readonly command?: (name: string) => readonly string[];
  /** Where others reach a member that listens at this address; default: there. */
  readonly reachedAt?: (name: string, address: string) => string;
}

export interface RealMember {
  readonly name: string;
  /** For clients. */
  readonly address: string;
  readonly process: ChildProcess;
}

/** Servers at 127.0.0.1 that a test has started. */
export class RealServers {
  /** For data and logs. */
  private readonly folder = mkdtempSync(join(tmpdir(), 'etcdsim-servers-'));
  private readonly processes: ChildProcess[] = [];

  /** Starts a cluster of etcd. @returns the addresses of its members */
  async etcd(members: number): Promise<readonly string[]> {
    const started = await this.cluster(members);
    return started.map(({ address }) => address);
  }

  /** Starts a cluster of etcd, and waits until all members are healthy. */
  async cluster(
    members: number,
    { command = () => ['etcd'], reachedAt = (_, address) => address }: ClusterOptions = {},
  ): Promise<readonly RealMember[]> {
    const ports = await freePorts(2 * members);
    const at = (port: number | undefined) => `http://127.0.0.1:${port}`;
    const own = Array.from({ length: members }, (_, i) => {
      const [name, listen] = [`m${i + 1}`, at(ports[2 * i + 1])];
      return { name, listen, client: at(ports[2 * i]), peer: reachedAt(name, listen) };
    });
    const cluster = own.map(({ name, peer }) => `${name}=${peer}`).join(',');
    const folder = mkdtempSync(join(this.folder, 'cluster-'));
    const started = own.map(({ name, client, listen, peer }): RealMember => {
      const [program = '', ...args] = command(name);
      const process = this.start(program, `${basename(folder)}-${name}`, [
        ...args,
        ...['--name', name, '--data-dir', join(folder, name), '--initial-cluster', cluster],
        ...['--listen-peer-urls', listen, '--initial-advertise-peer-urls', peer],
        ...['--listen-client-urls', client, '--advertise-client-urls', client],
      ]);
      return { name, address: client, process };
    });
    await until(async () => (await Promise.all(started.map(({ address }) => isHealthy(address)))).every(Boolean));
    return started;
  }

  /** Starts a Prometheus that reads these servers every second. @returns its address */
  async prometheus(targets: readonly string[]): Promise<string> {
    const [port] = await freePorts(1);
    const address = `127.0.0.1:${port}`;
    const config = {
      global: { scrape_interval: '1s', scrape_timeout: '1s' },
      scrape_configs: [
        { job_name: 'etcd', static_configs: [{ targets: targets.map((target) => new URL(target).host) }] },
      ],
    };
    // JSON is YAML.
    const file = join(this.folder, 'prometheus.yml');
    writeFileSync(file, JSON.stringify(config));
    const storage = `--storage.tsdb.path=${join(this.folder, 'tsdb')}`;
    this.start('prometheus', 'prometheus', [`--config.file=${file}`, storage, `--web.listen-address=${address}`]);
    await until(async () => {
      const answer = await fetch(`http://${address}/api/v1/query?query=sum(up)`);
      return (await answer.text()).includes(`"${targets.length}"`);
    });
    return `http://${address}`;
  }

  /** @param name of the log */
  start(program: string, name: string, args: readonly string[]): ChildProcess {
    const log = openSync(join(this.folder, `${name}.log`), 'a');
    const started = spawn(program, args, { stdio: ['ignore', log, log] });
    this.processes.push(started);
    return started;
  }

  async stop(): Promise<void> {
    const running = this.processes.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
    const ended = running.map((each) => once(each, 'exit'));
    for (const each of running) each.kill('SIGKILL');
    await Promise.all(ended);
    rmSync(this.folder, { recursive: true, force: true });
  }
}

async function isHealthy(address: string): Promise<boolean> {
  return (await (await fetch(`${address}/health`)).text()).includes('true');
}

const PATIENCE_MS = 60_000;

/** Waits until something is so; an error counts as a no. */
export async function until(isSo: () => Promise<boolean>): Promise<void> {
  const endMs = Date.now() + PATIENCE_MS;
  while (!(await isSo().catch(() => false))) {
    if (Date.now() > endMs) throw new Error(`not so after ${PATIENCE_MS / 1000} s: ${isSo}`);
    await new Promise((resume) => setTimeout(resume, 200));
  }
}

export async function freePorts(count: number): Promise<readonly number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
}

/** Writes and reads through the members in turn, at a steady rate. */
export class Load {
  private readonly timer: NodeJS.Timeout;
  private sent = 0;

  constructor(addresses: readonly string[], perSec: { readonly puts: number; readonly gets: number }) {
    const all = perSec.puts + perSec.gets;
    const startMs = Date.now();
    const base64 = (text: string) => Buffer.from(text).toString('base64');
    this.timer = setInterval(() => {
      // Timers are late on a busy machine; what was missed is made up for.
      const due = ((Date.now() - startMs) / 1000) * all;
      for (; this.sent < due; this.sent++) {
        const isPut = this.sent % all < perSec.puts;
        const key = base64(`key-${this.sent % 50}`);
        const body = JSON.stringify(isPut ? { key, value: base64('x'.repeat(300)) } : { key });
        const address = addresses[this.sent % addresses.length]!;
        fetch(`${address}/v3/kv/${isPut ? 'put' : 'range'}`, { method: 'POST', body })
          .then((answer) => answer.text())
          .catch(() => {});
      }
    }, 10);
  }

  stop(): void {
    clearInterval(this.timer);
  }
}
