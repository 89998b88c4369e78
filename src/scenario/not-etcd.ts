import type { ResolvedScenario } from './config.js';

/** What the members run if no release of etcd behaves like them: `the variant mine`, `lease-based reads`. Otherwise undefined. */
export function departureFromEtcd({ cluster }: Pick<ResolvedScenario, 'cluster'>): string | undefined {
  const departures = [
    ...(cluster.variant === undefined ? [] : [`the variant ${cluster.variant.name}`]),
    ...(cluster.members.some(({ raft }) => raft.readOnlyOption === 'lease-based') ? ['lease-based reads'] : []),
  ];
  return departures.length === 0 ? undefined : departures.join(' and ');
}
