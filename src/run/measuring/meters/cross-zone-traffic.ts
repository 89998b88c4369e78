import { zonesOf } from '../../../scenario/placement.ts';
import { type MeasuredRun, type Meter, sinceStart } from './meter.ts';

const bytesSinceStart = sinceStart(
  ({ network }) => ({ clients: network.crossZoneBytes('client'), peers: network.crossZoneBytes('peer') }),
  ({ record }, before, now) => {
    const clients = now.clients - before.clients;
    const peers = now.peers - before.peers;
    record('cross_zone_bytes', 'bytes', clients + peers);
    record('cross_zone_client_bytes', 'bytes', clients);
    record('cross_zone_peer_bytes', 'bytes', peers);
  },
);

/**
 * The traffic between zones, for which clouds charge. It is measured only if the scenario has at least two zones.
 *
 * Model: cross-zone traffic includes only etcd's and gRPC's messages. A cloud provider also bills for TCP and TLS headers,
 * acknowledgements and retransmissions. This overhead matters most for small messages.
 */
export function crossZoneTraffic(run: MeasuredRun): Meter {
  return zonesOf(run.scenario).length > 1 ? bytesSinceStart(run) : {};
}
