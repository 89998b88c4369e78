import { clusterVersionOf, ETCD_VERSIONS, type EtcdVersion, refusedRelease } from '../model/etcd/index.ts';
import type { CheckContext } from './check-context.ts';
import { DEFAULT_VERSION } from './cluster.ts';

/** Reports the first restart with a `version` that etcd would refuse. Cases that depend on the run are refused at run time. */
export function checkUpgrades({ file, members, isInvalid, add }: CheckContext): void {
  if (members === undefined || isInvalid('cluster.version')) return;
  const { version: defaultVersion = DEFAULT_VERSION } = file.cluster ?? {};
  const versions = new Map(
    members.filter(({ spare }) => !spare).map(({ name, version = defaultVersion }) => [name, version]),
  );
  const upgrades = (file.faults ?? [])
    .flatMap((fault, i) => {
      // Numbers are written without quotes: 3.7
      const version = ETCD_VERSIONS.find((each) => each === String(fault?.options['version']));
      const restarts = fault?.action === 'restart' || fault?.action === 'rolling-restart';
      return fault === undefined || version === undefined || !restarts ? [] : [{ ...fault, i, version }];
    })
    .sort((a, b) => (a.at?.minUs ?? a.everyUs ?? 0) - (b.at?.minUs ?? b.everyUs ?? 0));
  for (const { action, target, version, i } of upgrades) {
    const clusterVersion = clusterVersionOf([...versions.values()]);
    const refusal = refusedRelease(version, clusterVersion);
    if (refusal !== undefined) {
      add({ path: ['faults', i, 'version'], ...PROBLEMS[refusal](version, clusterVersion) });
      return;
    }
    if (action === 'rolling-restart') for (const name of versions.keys()) versions.set(name, version);
    else if (typeof target === 'string' && versions.has(target)) versions.set(target, version);
  }
}

const PROBLEMS = {
  'too-new': (version: EtcdVersion, clusterVersion: EtcdVersion) => {
    const next = ETCD_VERSIONS[ETCD_VERSIONS.indexOf(clusterVersion) + 1];
    const message = `expected ${next}, the release after the cluster's ${clusterVersion}, found ${version}`;
    return { message, hint: `etcd is upgraded one minor release at a time: first to ${next}, later to ${version}` };
  },
  'too-old': (version: EtcdVersion, clusterVersion: EtcdVersion) => ({
    message: `expected at least the cluster's release, ${clusterVersion}, found ${version}`,
    hint: 'etcd does not start with an older one: "invalid downgrade; server version is lower than determined cluster version"',
  }),
};
