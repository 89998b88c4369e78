import type { ResolvedScenario } from './config.ts';

/**
 * Names the settings that make the members behave unlike any etcd release: `the variant mine` (a plug-in that changes Raft or
 * etcd), or `lease-based reads`. Undefined if there are none.
 */
export function departureFromEtcd({ cluster }: Pick<ResolvedScenario, 'cluster'>): string | undefined {
  const departures = [
    ...(cluster.variant === undefined ? [] : [`the variant ${cluster.variant.name}`]),
    ...(cluster.members.some(({ raft }) => raft.readOnlyOption === 'lease-based') ? ['lease-based reads'] : []),
  ];
  return departures.length === 0 ? undefined : departures.join(' and ');
}
