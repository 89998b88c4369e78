import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../../src/tools/verify/real/clock.ts';
import type { RealCluster, RealMember } from '../../../src/tools/verify/real/etcd-cluster.ts';
import { loopbackCluster } from '../../../src/tools/verify/real/loopback-cluster.ts';
import { freePorts, Processes } from '../../../src/tools/verify/real/processes.ts';
import { temporaryFolder } from '../../../src/tools/verify/real/start-trial.ts';
import { spawn } from '../../processes.ts';

/** The options for starting a cluster. */
interface ClusterOptions {
  /** How a member is started; default: `etcd`. */
  readonly command?: (name: string) => readonly string[];
  /** As in a scenario. */
  readonly network?: object;
}

/** Servers at 127.0.0.1 that a test has started, with the harness of `etcdsim verify`. */
export class RealServers {
  readonly processes = new Processes(temporaryFolder(), { spawn });
  private readonly clusters: RealCluster[] = [];

  /** Starts an etcd cluster. @returns the addresses of its members */
  async etcd(members: number): Promise<readonly string[]> {
    return (await this.cluster(members)).map(({ url }) => url);
  }

  /** Starts an etcd cluster, and waits until all members follow a leader. */
  async cluster(members: number, { command, network = {} }: ClusterOptions = {}): Promise<readonly RealMember[]> {
    const cluster = await loopbackCluster(this.processes, { cluster: { members, version: '3.4' }, network }, command);
    this.clusters.push(cluster);
    return cluster.members;
  }

  /** Starts a Prometheus server that scrapes these targets every second. @returns its address */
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
    const file = join(this.processes.folder, 'prometheus.yml');
    writeFileSync(file, JSON.stringify(config));
    const storage = `--storage.tsdb.path=${join(this.processes.folder, 'tsdb')}`;
    this.processes.start('prometheus', [
      'prometheus',
      `--config.file=${file}`,
      storage,
      `--web.listen-address=${address}`,
    ]);
    await until('Prometheus to scrape', async () => {
      const answer = await fetch(`http://${address}/api/v1/query?query=sum(up)`);
      return (await answer.text()).includes(`"${targets.length}"`);
    });
    return `http://${address}`;
  }

  async stop(): Promise<void> {
    for (const { parts } of this.clusters) parts.network.close();
    await this.processes.stop();
  }
}

/** Sends writes and reads to the members by round robin, at a steady rate. */
export class Load {
  private readonly timer: NodeJS.Timeout;
  private sent = 0;

  constructor(addresses: readonly string[], perSec: { readonly puts: number; readonly gets: number }) {
    const all = perSec.puts + perSec.gets;
    const startMs = Date.now();
    const base64 = (text: string) => Buffer.from(text).toString('base64');
    this.timer = setInterval(() => {
      // Timers fire late on a busy machine, so catch up on the missed requests.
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
