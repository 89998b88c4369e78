import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ChildProcess, execFileSync, spawn } from '../../processes.ts';

export interface RangeResult {
  readonly metric: Readonly<Record<string, string>>;
  /** Unix time and value. */
  readonly values: readonly (readonly [number, string])[];
}

interface Range {
  readonly startSec: number;
  readonly endSec: number;
  readonly stepSec: number;
}

/** A real Prometheus loaded with the metrics of runs. It listens only on 127.0.0.1. */
export class Prometheus {
  private readonly process: ChildProcess;
  private readonly folder: string;
  private readonly address: string;

  private constructor(folder: string, port: number) {
    this.folder = folder;
    this.address = `127.0.0.1:${port}`;
    writeFileSync(join(folder, 'prometheus.yml'), '');
    this.process = spawn(
      'prometheus',
      [
        `--config.file=${join(folder, 'prometheus.yml')}`,
        `--storage.tsdb.path=${join(folder, 'data')}`,
        `--web.listen-address=${this.address}`,
      ],
      { stdio: 'ignore' },
    );
  }

  /** @param files OpenMetrics files, each covering a different time range */
  static async holding(files: readonly string[]): Promise<Prometheus> {
    const folder = mkdtempSync(join(tmpdir(), 'etcdsim-prometheus-'));
    for (const file of files) {
      execFileSync('promtool', ['tsdb', 'create-blocks-from', 'openmetrics', file, join(folder, 'data')]);
    }
    const prometheus = new Prometheus(folder, await freePort());
    await prometheus.ready();
    return prometheus;
  }

  async query(expression: string, { startSec, endSec, stepSec }: Range): Promise<readonly RangeResult[]> {
    const body = new URLSearchParams({
      query: expression,
      start: String(startSec),
      end: String(endSec),
      step: String(stepSec),
    });
    const response = await fetch(`http://${this.address}/api/v1/query_range`, { method: 'POST', body });
    const { data, error } = (await response.json()) as { data?: { result: RangeResult[] }; error?: string };
    if (data === undefined) throw new Error(`${error} in ${expression}`);
    return data.result;
  }

  async stop(): Promise<void> {
    const ended = new Promise((resolve) => this.process.once('exit', resolve));
    this.process.kill();
    await ended;
    rmSync(this.folder, { recursive: true, force: true });
  }

  private async ready(): Promise<void> {
    for (let attempt = 0; attempt < 300; attempt++) {
      const response = await fetch(`http://${this.address}/-/ready`).catch(() => undefined);
      if (response?.ok) return;
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
    await this.stop();
    throw new Error('Prometheus does not get ready');
  }
}

async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  await new Promise((resolve) => server.close(resolve));
  if (address === null || typeof address === 'string') throw new Error('no port');
  return address.port;
}
