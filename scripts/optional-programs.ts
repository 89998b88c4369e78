// The programs that tests and scripts use if they are installed. A test that needs one has its name as a tag.

import { spawnSync } from 'node:child_process';
import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const TENSORFLOW = fileURLToPath(new URL('../training/node_modules/@tensorflow/tfjs', import.meta.url));
const GO_MODULES = ['../balancer', '../driver', '../driver/raft', '../driver/server'].map((path) =>
  fileURLToPath(new URL(path, import.meta.url)),
);

/** Looks for the libraries that the notebooks use. Importing them would take seconds. */
const HAS_LIBRARIES = `
from importlib.util import find_spec
assert all(map(find_spec, ['ipykernel', 'nbconvert', 'pandas', 'matplotlib']))
`;

const TUNNEL = '-Urn --pid --fork --mount-proc ip link add tunnel type vxlan id 1 dstport 4789'.split(' ');

export interface OptionalProgram {
  /** The commands that a test with the program's tag may run. */
  readonly commands: readonly string[];
  /** The packages that .ci/run installs; empty if Debian has none. */
  readonly debian: readonly string[];
  /** The program takes long to install or to start, so its tests count as slow, and the gate does not install it. */
  readonly isSlow?: true;
  /** npm or its scripts may start these commands, so they are not hidden from tests without the tag. */
  readonly isUsedByNpm?: true;
  /** Returns the program's path. By default, all commands must be on PATH. */
  readonly find?: (commands: readonly string[]) => string | undefined;
}

export const OPTIONAL_PROGRAMS: Readonly<Record<string, OptionalProgram>> = {
  bash: {
    commands: 'bash sh awk cat cp dirname gzip head mkfifo mknod mktemp mv paste rm sed seq sleep tr'.split(' '),
    debian: ['bash', 'coreutils', 'gzip', 'mawk', 'sed'],
    isUsedByNpm: true,
  },
  chromium: {
    // The headless shell is Chromium without its windows and menus, which take more time than most pages.
    commands: ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome'],
    debian: ['chromium-headless-shell'],
    find: (commands) => process.env.ETCDSIM_CHROMIUM || commands.flatMap(onPath)[0],
  },
  curl: { commands: ['curl'], debian: ['curl'] },
  etcd: { commands: ['etcd'], debian: ['etcd-server'] },
  etcdctl: { commands: ['etcdctl'], debian: ['etcd-client'] },
  firefox: { commands: ['firefox-esr'], debian: ['firefox-esr'], isSlow: true },
  git: { commands: ['git'], debian: ['git'], isUsedByNpm: true },
  go: {
    commands: ['go', 'gofmt'],
    // Debian's Go package is too old.
    debian: [],
    find: (commands) => (GO_MODULES.every(hasDependencies) ? findAll(commands) : undefined),
  },
  jupyter: {
    commands: ['python3'],
    debian: ['jupyter-nbconvert', 'python3-ipykernel', 'python3-pandas', 'python3-matplotlib'],
    isSlow: true,
    find: () =>
      onPath('python3').find((python) => spawnSync(python, ['-c', HAS_LIBRARIES], { timeout: 60_000 }).status === 0),
  },
  kubelet: {
    commands: ['kubelet', 'haproxy', 'mount'],
    debian: ['haproxy', 'mount', 'util-linux'],
    isSlow: true,
    find: (commands) => (canConfineKubelets() ? findAll(commands) : undefined),
  },
  kubernetes: {
    commands: ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubectl', 'openssl'],
    debian: ['openssl'],
    isSlow: true,
  },
  namespaces: {
    commands: ['unshare', 'nsenter', 'ip'],
    debian: ['iproute2', 'util-linux'],
    // A kernel or a container may forbid namespaces.
    find: (commands) =>
      spawnSync('unshare', TUNNEL, { timeout: 60_000 }).status === 0 ? findAll(commands) : undefined,
  },
  parallel: { commands: ['parallel'], debian: ['parallel'], isSlow: true },
  powershell: { commands: ['pwsh'], debian: [], isSlow: true },
  prometheus: { commands: ['prometheus', 'promtool'], debian: ['prometheus'] },
  slurm: {
    commands: ['slurmctld', 'slurmd', 'sbatch', 'scancel', 'sinfo', 'squeue'],
    debian: ['slurm-wlm'],
    isSlow: true,
  },
  strace: { commands: ['strace'], debian: ['strace'], isSlow: true },
  tensorflow: { commands: [], debian: [], find: () => (existsSync(TENSORFLOW) ? TENSORFLOW : undefined), isSlow: true },
  xgboost: { commands: ['xgboost'], debian: ['xgboost'], isSlow: true },
  zsh: { commands: ['zsh'], debian: ['zsh'] },
};

/** Returns a program's path, or undefined if it is not installed. */
export function pathOf(name: string): string | undefined {
  const { commands, find = findAll } = OPTIONAL_PROGRAMS[name]!;
  return find(commands);
}

/** The names of the programs that are not installed. */
export function missingPrograms(): readonly string[] {
  return Object.keys(OPTIONAL_PROGRAMS).filter((name) => pathOf(name) === undefined);
}

/** Whether Go is new enough for a module, and the module's dependencies are present. Tests download nothing. */
function hasDependencies(cwd: string): boolean {
  const env = { ...process.env, GOPROXY: 'off' };
  return spawnSync('go', ['mod', 'download'], { cwd, env, timeout: 60_000 }).status === 0;
}

/** Whether a user other than root may create namespaces, and read Node, the kubelet and this folder in them. */
function canConfineKubelets(): boolean {
  const [kubelet] = onPath('kubelet');
  if (kubelet === undefined) return false;
  const asNobody = process.getuid?.() === 0 ? ['--reuid=65534', '--regid=65534', '--clear-groups'] : [];
  const read = ['ls', process.execPath, kubelet, fileURLToPath(import.meta.url)];
  return (
    spawnSync('setpriv', [...asNobody, 'unshare', '-Urnmpf', '--mount-proc', ...read], { timeout: 60_000 }).status === 0
  );
}

/** The path of the first command, if all are installed. */
function findAll(commands: readonly string[]): string | undefined {
  const paths = commands.map((command) => onPath(command)[0]);
  return paths.includes(undefined) ? undefined : paths[0];
}

/** Every executable with this name, in PATH order. */
function onPath(command: string): string[] {
  const folders = (process.env.PATH ?? '').split(delimiter).filter((folder) => folder !== '');
  return folders.map((folder) => join(folder, command)).filter(isExecutable);
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
