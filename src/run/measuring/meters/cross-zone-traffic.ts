import { zonesOf } from '../../../scenario/placement.js';
import { type MeasuredRun, type Meter, sinceStart } from './meter.js';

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
 * Model: traffic between zones counts etcd's and gRPC's messages. A cloud's bill also has the headers of TCP and TLS, acknowledgements and
 * retransmissions, which add most to small messages.
 */
export function crossZoneTraffic(run: MeasuredRun): Meter {
  return zonesOf(run.scenario).length > 1 ? bytesSinceStart(run) : {};
}
