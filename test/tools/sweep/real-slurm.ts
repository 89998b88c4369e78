import { once } from 'node:events';
import { mkdirSync, mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '../../../src/tools/verify/real/clock.ts';
import { freePorts } from '../../../src/tools/verify/real/processes.ts';
import { type ChildProcess, execFile, spawn } from '../../processes.ts';

/** A Slurm cluster with one node, at 127.0.0.1. */
export class RealSlurm {
  /** Configuration, state and logs. */
  private readonly folder = mkdtempSync(join(tmpdir(), 'etcdsim-slurm-'));
  private readonly daemons: ChildProcess[] = [];
  private readonly env: NodeJS.ProcessEnv;

  /** @param env the environment of the jobs */
  constructor(env: NodeJS.ProcessEnv) {
    this.env = { ...env, SLURM_CONF: join(this.folder, 'slurm.conf') };
  }

  async start(): Promise<void> {
    const host = hostname().split('.')[0]!;
    const [controllerPort, nodePort] = await freePorts(2);
    const settings = {
      ClusterName: 'test',
      SlurmctldHost: `${host}(127.0.0.1)`,
      SlurmctldPort: controllerPort,
      SlurmdPort: nodePort,
      CommunicationParameters: 'NoCtldInAddrAny,NoInAddrAny',
      SlurmUser: 'root',
      AuthType: 'auth/none',
      CredType: 'cred/none',
      // The default stops the node, and reports tasks that never ran as successful.
      ProctrackType: 'proctrack/linuxproc',
      SelectType: 'select/cons_tres',
      SelectTypeParameters: 'CR_CPU',
      // Lets the node have more CPUs than the machine.
      SlurmdParameters: 'config_overrides',
      StateSaveLocation: join(this.folder, 'state'),
      SlurmdSpoolDir: join(this.folder, 'spool'),
      SlurmctldPidFile: join(this.folder, 'slurmctld.pid'),
      SlurmdPidFile: join(this.folder, 'slurmd.pid'),
    };
    mkdirSync(settings.StateSaveLocation);
    mkdirSync(settings.SlurmdSpoolDir);
    const lines = [
      ...Object.entries(settings).map(([name, value]) => `${name}=${value}`),
      `NodeName=${host} NodeAddr=127.0.0.1 CPUs=4`,
      'PartitionName=main Nodes=ALL Default=YES',
    ];
    writeFileSync(this.env['SLURM_CONF']!, `${lines.join('\n')}\n`);
    for (const daemon of ['slurmctld', 'slurmd']) {
      const log = openSync(join(this.folder, `${daemon}.log`), 'a');
      this.daemons.push(spawn(daemon, ['-D'], { env: this.env, stdio: ['ignore', log, log] }));
    }
    await until('an idle node', async () => (await this.run('sinfo', ['--noheader', '--format=%T'])) === 'idle');
  }

  /** Runs one of Slurm's commands. @returns what it prints */
  async run(command: string, args: readonly string[], { cwd }: { cwd?: string } = {}): Promise<string> {
    const { stdout } = await execFile(command, args, { env: this.env, cwd });
    return stdout.trim();
  }

  async stop(): Promise<void> {
    // Jobs would outlive the daemons.
    await this.run('scancel', ['--user=root']).catch(() => {});
    await until('an empty queue', async () => (await this.run('squeue', ['--noheader'])) === '').catch(() => {});
    const running = this.daemons.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
    const ended = running.map((daemon) => once(daemon, 'exit'));
    for (const daemon of running) daemon.kill();
    await Promise.all(ended);
    rmSync(this.folder, { recursive: true, force: true });
  }
}
