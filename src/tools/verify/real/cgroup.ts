/*
 * Limits the CPU time of a real member, by moving its process into a control group (cgroup) of its own.
 *
 * The *home* is the existing cgroup in which a trial creates its cgroups. Nothing of the home itself is changed. With cgroup v1, it
 * is this process's own cgroup. With v2, a cgroup that holds processes cannot hand the CPU controller to its children, unless it is
 * the root. The home is then the parent, if the user may write to it, as in a systemd user session.
 */

import { accessSync, constants, existsSync, readdirSync, readFileSync, rmdirSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { TrialFailed } from './clock.ts';

export interface CgroupHome {
  readonly folder: string;
  readonly version: 1 | 2;
}

/** Linux's default, and that of `cluster.cpu.quota-period`. */
const PERIOD_US = 100_000;

/** @returns the home, or else why there is none */
export function findCgroupHome({ mount = '/sys/fs/cgroup', list = '/proc/self/cgroup' } = {}): CgroupHome | string {
  if (!existsSync(list)) return 'only Linux has cgroups';
  const lines = readFileSync(list, 'utf8');
  const v1 = /^\d+:(?:\w+,)*cpu(?:,\w+)*:(.*)$/m.exec(lines)?.[1];
  const v2 = /^0::(.*)$/m.exec(lines)?.[1] ?? '/';
  const offersCpu = (folder: string): boolean => {
    const file = join(folder, 'cgroup.subtree_control');
    return existsSync(file) && /\bcpu\b/.test(readFileSync(file, 'utf8'));
  };
  // In a container, the process's own v1 cgroup may be mounted as the root.
  const folder =
    v1 === undefined
      ? [v2, dirname(v2)].map((path) => join(mount, path)).find(offersCpu)
      : [v1, '/'].map((path) => join(mount, 'cpu', path)).find((each) => existsSync(join(each, 'cpu.cfs_quota_us')));
  if (folder === undefined) return "the CPU controller is not enabled for this process's cgroup";
  try {
    accessSync(join(folder, 'cgroup.procs'), constants.W_OK);
    accessSync(folder, constants.W_OK);
  } catch {
    return `this user may not create a cgroup in ${folder}`;
  }
  return { folder, version: v1 === undefined ? 2 : 1 };
}

/** A trial's cgroups are named after its temporary folder, so that no other program has them. */
const prefixOf = (trialFolder: string): string => `${basename(trialFolder)}.etcdsim-`;

/** Removes a trial's cgroups. Call it once their processes have ended. */
export function removeCgroups(trialFolder: string, home = findCgroupHome()): void {
  if (typeof home === 'string') return;
  for (const name of readdirSync(home.folder).filter((each) => each.startsWith(prefixOf(trialFolder)))) {
    try {
      rmdirSync(join(home.folder, name));
    } catch {
      // A killed process has yet to leave. An empty cgroup does no harm.
    }
  }
}

/** The CPU limit of one member. It outlasts the member's process. Of several limits, the lowest counts, as in the simulation. */
export class RealCpuLimit {
  private readonly name: string;
  private readonly findHome: () => CgroupHome | string;
  private readonly limits = new Set<{ readonly cores: number }>();
  private pid: number | undefined = undefined;
  /** Moving a process takes milliseconds, so it must not block the clients. Each change waits for the one before. */
  private changes = Promise.resolve();

  constructor(trialFolder: string, member: string, findHome: RealCpuLimit['findHome'] = findCgroupHome) {
    this.name = prefixOf(trialFolder) + member;
    this.findHome = findHome;
  }

  /** The member has a new process, or its process has ended. */
  usedBy(pid: number | undefined): void {
    this.pid = pid;
    if (this.limits.size > 0) void this.update();
  }

  /** @returns a function that ends this limit. If a limit cannot be set, an unhandled `TrialFailed` ends the trial. */
  limitTo(cores: number): () => Promise<void> {
    const limit = { cores };
    this.limits.add(limit);
    void this.update();
    return () => {
      this.limits.delete(limit);
      return this.update();
    };
  }

  private update(): Promise<void> {
    const cores = Math.min(...[...this.limits].map((each) => each.cores));
    this.changes = this.changes
      .then(() => this.write(cores))
      .catch(({ code, message }: NodeJS.ErrnoException) => {
        // ESRCH: the process has just ended.
        if (code !== 'ESRCH') throw new TrialFailed(`cpu-limit could not be set: ${message}`);
      });
    return this.changes;
  }

  /** @param cores Infinity for no limit */
  private async write(cores: number): Promise<void> {
    const { pid } = this;
    // The member's next process gets the limit when it starts.
    if (pid === undefined) return;
    const home = this.findHome();
    if (typeof home === 'string') throw new Error(home);
    const folder = join(home.folder, this.name);
    const quotaUs = Number.isFinite(cores) ? Math.round(cores * PERIOD_US) : undefined;
    await mkdir(folder, { recursive: true });
    if (home.version === 2) await writeFile(join(folder, 'cpu.max'), `${quotaUs ?? 'max'} ${PERIOD_US}`);
    else await writeFile(join(folder, 'cpu.cfs_quota_us'), String(quotaUs ?? -1));
    if (quotaUs !== undefined) await writeFile(join(folder, 'cgroup.procs'), String(pid));
  }
}
