/*
 * Confines a trial. A kubelet changes the kernel settings, mounts and system folders of its machine, so it may run only in a *sandbox*:
 * new user, network, mount and pid namespaces that belong to a user other than root.
 */

import { execFileSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { TrialFailed } from '../../src/tools/verify/real/clock.ts';
import { UNSHARE } from '../../src/tools/verify/real/namespaces.ts';
import type { CommandLine } from '../../src/tools/verify/real/processes.ts';

/** Every node's address, from a range that is reserved for documentation. A kubelet refuses 127.0.0.1. */
export const NODE_ADDRESS = '192.0.2.1';

/** The command prefix that creates a sandbox, which ends with the calling process. Root first becomes the user nobody. */
export function sandboxPrefix(): CommandLine {
  const asNobody = process.getuid?.() === 0 ? ['--reuid=65534', '--regid=65534', '--clear-groups'] : [];
  return ['setpriv', ...asNobody, '--pdeathsig=KILL', ...UNSHARE, '--mount'];
}

/** What a process can find out about its namespaces. */
export interface Surroundings {
  /** The text of /proc/self/uid_map. */
  readonly userMap: string;
  /** Whether the kernel's settings belong to this user, as they do if the user stands for the machine's root. */
  readonly ownsKernelSettings: boolean;
  readonly pid: number;
  /** The network interfaces that have an address. A new network namespace has none. */
  readonly interfaces: readonly string[];
}

/** @throws TrialFailed unless these are the surroundings of the first process in a new sandbox */
export function requireSandbox({ userMap, ownsKernelSettings, pid, interfaces }: Surroundings): void {
  const missing: string[] = [];
  if (!/^0\s+[1-9]\d*\s+1$/.test(userMap.trim()) || ownsKernelSettings) missing.push('an unprivileged user namespace');
  if (pid !== 1) missing.push('a new pid namespace');
  if (interfaces.length > 0) missing.push('a new network namespace');
  if (missing.length > 0)
    throw new TrialFailed(`refusing to start kubelets without ${new Intl.ListFormat('en').format(missing)}`);
}

/** Proves that this process is confined, since the constructor fails anywhere else. */
export class Sandbox {
  /** An empty folder in memory, which disappears with the sandbox. */
  readonly folder = '/run';

  constructor() {
    requireSandbox({
      userMap: readFileSync('/proc/self/uid_map', 'utf8'),
      ownsKernelSettings: statSync('/proc/sys/kernel/panic').uid === process.getuid!(),
      pid: process.pid,
      interfaces: Object.keys(networkInterfaces()),
    });

    // The kernel refuses these commands unless the mount and network namespaces belong to this user namespace.
    const run = (program: string, ...args: string[]) => execFileSync(program, args, { timeout: 60_000 });
    for (const folder of [this.folder, '/var/log']) run('mount', '-t', 'tmpfs', 'none', folder);
    run('ip', 'address', 'add', `${NODE_ADDRESS}/24`, 'dev', 'lo');
  }

  /** A kubelet's command, with a /var/lib of its own. */
  kubeletCommand(flags: CommandLine): CommandLine {
    return ['unshare', '--mount', 'sh', '-c', 'mount -t tmpfs none /var/lib && exec kubelet "$@"', '-', ...flags];
  }
}
