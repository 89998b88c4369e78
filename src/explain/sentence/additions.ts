/*
 * The playground's menu for adding a fault or a condition to a scenario. Each entry is worded as a clause of the scenario's
 * description in English, and carries the edits to the YAML that add it.
 */

import type { MenuChoice } from './control.ts';
import { type DescribedScenario, writtenAt, writtenTime } from './described.ts';
import { distancePath, distanceUs } from './distance-clause.ts';
import type { Edit } from './edit.ts';
import { endsOfFaults, newFaults } from './fault-clause.ts';
import { oneRegionChoice, regionsEdits } from './zones-clause.ts';

/** The entries that apply to this scenario, grouped by heading. */
export function additionsTo(described: DescribedScenario): readonly MenuChoice[] {
  const { settings } = described;
  const egress = distancePath(described);
  const delayUs = distanceUs(described);
  const hasZones = settings.network.hosts.some(({ zone }) => zone !== undefined);
  const isUnset = (path: string): boolean => writtenAt(described, path) === undefined;
  const network: readonly Addition[] = [
    {
      text: 'there is jitter',
      explanation: 'the one-way delay varies from packet to packet',
      isPossible: isUnset(`${egress}.jitter`) && isUnset(`${egress}.profile`) && !hasZones,
      edits: [
        ...(delayUs === 0 ? [{ path: `${egress}.delay`, value: '10ms' }] : []),
        { path: `${egress}.jitter`, value: writtenTime(Math.max(1000, Math.round(delayUs / 5000) * 1000)) },
      ],
    },
    {
      text: 'there is packet loss',
      explanation: '1% of the packets are lost, and TCP retransmits them',
      isPossible: isUnset('network.members.egress.loss'),
      edits: [{ path: 'network.members.egress.loss', value: '1%' }],
    },
    ...oneRegionChoice(described).map((choice) => ({
      ...choice,
      text: `the members are ${choice.text}`,
      isPossible: isUnset('network.zones'),
    })),
    {
      text: 'the members are in different regions',
      explanation: 'on both coasts of the USA and in Ireland',
      isPossible: isUnset('network.zones'),
      edits: regionsEdits(described),
    },
  ];
  const members: readonly Addition[] = [
    {
      text: 'their disks are slow',
      explanation: 'HDDs instead of SSDs',
      isPossible: writtenAt(described, 'cluster.disk') !== 'slow',
      edits: [{ path: 'cluster.disk', value: 'slow' }],
    },
    {
      text: 'their databases have a typical size',
      explanation: 'with the pods and events that a cluster of this size has',
      isPossible:
        isUnset('cluster.prefill') && settings.workload.kind === 'kubernetes' && !settings.workload.options['starts'],
      edits: [{ path: 'cluster.prefill', value: 'kubernetes' }],
    },
    {
      text: 'their databases are large',
      explanation: '1.5 GB, which takes a while to read or to defragment',
      isPossible: isUnset('cluster.prefill'),
      edits: [{ path: 'cluster.prefill', value: { size: '1.5GB', keys: 500_000 } }],
    },
    {
      text: 'they have a long election timeout',
      explanation: '5 s, with a heartbeat interval of 500 ms',
      isPossible: isUnset('cluster.raft'),
      edits: [
        { path: 'cluster.raft.heartbeat-interval', value: '500ms' },
        { path: 'cluster.raft.election-timeout', value: '5s' },
      ],
    },
  ];
  const clients: readonly Addition[] = [
    {
      text: 'they time out after 5\u00a0s',
      explanation: 'without a request timeout, they wait forever',
      isPossible: settings.client.requestTimeoutUs === 0 && isUnset('workload.timeout'),
      edits: [{ path: 'client.request-timeout', value: '5s' }],
    },
  ];
  return [
    ...newFaults(described),
    ...endsOfFaults(described),
    ...menuSection('The network, for the whole run', network),
    ...menuSection('The members', members),
    ...menuSection('The clients', clients),
  ];
}

interface Addition {
  readonly text: string;
  readonly explanation?: string;
  readonly isPossible: boolean;
  readonly edits: readonly Edit[];
}

function menuSection(heading: string, additions: readonly Addition[]): readonly MenuChoice[] {
  return additions.flatMap(({ isPossible, ...choice }) =>
    isPossible ? [{ ...choice, heading, isChosen: false }] : [],
  );
}
