import { InvalidScenario, parseScenario } from '../../../scenario/index.ts';
import { RealCluster } from './etcd-cluster.ts';
import { topologyOf } from './links.ts';
import type { CommandLine, Processes } from './processes.ts';
import { Relays } from './relays.ts';

/**
 * Starts real etcd members on 127.0.0.1, for tests and scripts. TCP relays in front of their ports apply the network's delays.
 * The relays run in this process until `cluster.parts.network.close()`.
 *
 * @param sections `cluster` and `network`, as in a scenario
 * @param command how a member is started
 */
export async function loopbackCluster(
  processes: Processes,
  sections: { readonly cluster: object; readonly network?: object },
  command: (member: string) => CommandLine = () => ['etcd'],
): Promise<RealCluster> {
  const parsed = parseScenario(
    JSON.stringify({ name: 'real', ...sections, workload: { kind: 'idle' }, stop: { after: '1s' } }),
    'real',
  );
  if (!parsed.ok) throw new InvalidScenario(parsed.errors);
  const network = await Relays.open(topologyOf(parsed.scenario));
  return RealCluster.start(parsed.scenario.cluster, { processes, network, command }).catch((error: unknown) => {
    network.close();
    throw error;
  });
}
