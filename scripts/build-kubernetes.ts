// node scripts/build-kubernetes.ts RELEASE FOLDER
//
// Builds kube-apiserver and kube-controller-manager from their Go modules into FOLDER, for releases that no package has yet. Put that
// folder first on the PATH to use them with `etcdsim verify`. A first build takes about 15 CPU minutes, so CI does not run this.
//
//     node scripts/build-kubernetes.ts 1.37.2 ./kubernetes-1.37
//     GOTOOLCHAIN=go1.27.3 node scripts/build-kubernetes.ts 1.38.0-rc.0 ./kubernetes-1.38

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

const PROGRAMS = ['kube-apiserver', 'kube-controller-manager'];

const [release = '', folder] = process.argv.slice(2);
const minor = /^1\.(\d+)\.\d+(-[\w.]+)?$/.exec(release)?.[1];
if (minor === undefined || folder === undefined) {
  console.error('usage: node scripts/build-kubernetes.ts RELEASE FOLDER, with a release such as 1.37.2');
  process.exit(2);
}

const module = mkdtempSync(join(tmpdir(), 'etcdsim-kubernetes-'));
process.on('exit', () => rmSync(module, { recursive: true, force: true }));

/** Runs `go` in the temporary module and returns its output. Exits if `go` fails. */
function go(...args: string[]): string {
  const options = { cwd: module, env: { ...process.env, CGO_ENABLED: '0' }, encoding: 'utf8' } as const;
  const { status, stdout, error } = spawnSync('go', args, { ...options, stdio: ['ignore', 'pipe', 'inherit'] });
  if (status === 0) return stdout;
  console.error(`error: go ${args[0]} failed${error === undefined ? '' : `: ${error.message}`}`);
  process.exit(1);
}

/** Kubernetes requires its staging modules at v0.0.0, which does not exist. Each is replaced by its matching release. */
function goMod(): string {
  const { GoMod }: { GoMod: string } = JSON.parse(go('list', '-m', '-json', `k8s.io/kubernetes@v${release}`));
  const upstream = readFileSync(GoMod, 'utf8');
  const staging = [...upstream.matchAll(/^\s*(k8s\.io\/\S+) => \.\/staging/gm)].map(([, name]) => name);
  return [
    'module kubernetes',
    ...upstream.match(/^(go|godebug) [^(\n]+$/gm)!,
    `require k8s.io/kubernetes v${release}`,
    ...staging.map((name) => `replace ${name} => ${name} v0${release.slice(1)}`),
    '',
  ].join('\n');
}

writeFileSync(join(module, 'go.mod'), goMod());

const version = Object.entries({ gitVersion: `v${release}`, gitMajor: 1, gitMinor: minor })
  .map(([name, value]) => `-X k8s.io/component-base/version.${name}=${value}`)
  .join(' ');
for (const name of PROGRAMS) {
  const program = resolve(folder, name);
  console.error(`building ${name} ${release}`);
  const flags = ['-mod=mod', '-gcflags=all=-dwarf=false', `-ldflags=-s -w ${version}`];
  go('build', ...flags, '-o', program, `k8s.io/kubernetes/cmd/${name}`);
  console.log(program);
}
