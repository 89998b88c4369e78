import { Simulator } from '../../../src/engine/index.ts';
import {
  type ConnectionEnd,
  type HostConfig,
  NETEM_OFF,
  type NetemConfig,
  Network,
  type NetworkConfig,
  type Port,
} from '../../../src/model/network/index.ts';

export type End = ConnectionEnd<unknown, unknown>;

export const BASE_US = 100;

/** Creates a network of the given hosts, in which a packet takes BASE_US plus any netem delay. */
export function setting(
  hosts: Readonly<Record<string, Partial<NetemConfig>>>,
  more: { seed?: string | number; config?: Partial<NetworkConfig>; zones?: Readonly<Record<string, string>> } = {},
): { simulator: Simulator; network: Network } {
  const simulator = new Simulator(more.seed ?? 1);
  const network = new Network(simulator, {
    baseLatency: { kind: 'constant', valueUs: BASE_US },
    zoneLatencyUs: {},
    links: {},
    ...more.config,
  });
  for (const [name, egress] of Object.entries(hosts)) {
    const host: HostConfig = { name, zone: more.zones?.[name], egress: { ...NETEM_OFF, ...egress } };
    network.addHost(host);
  }
  return { simulator, network };
}

/** Dials from `from` to `to`, runs the simulator until the connection is established, and returns both ends. */
export function connect(
  { simulator, network }: { simulator: Simulator; network: Network },
  {
    from = 'a',
    to = 'b',
    port = 'client' as Port,
    roundTrips = 2,
    unacknowledgedUs = undefined as number | undefined,
  } = {},
): { dialling: End; accepting: End } {
  let accepting: End | undefined;
  let dialling: End | undefined;
  network.listen(to, port, (end) => {
    accepting = end as unknown as End;
  });
  network.dial<unknown, unknown>({
    from,
    to,
    port,
    roundTrips,
    timeoutUs: 20_000_000,
    unacknowledgedUs,
    opened: (end) => {
      dialling = end;
      simulator.stop();
    },
    failed: (reason) => {
      throw new Error(`dial failed: ${reason}`);
    },
  });
  simulator.run();
  return { dialling: dialling!, accepting: accepting! };
}
