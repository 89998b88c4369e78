import { ETCD_ERRORS } from '../../model/api/index.ts';
import { MemberMetrics } from '../../model/etcd/metrics.ts';

export interface MetricDescription {
  readonly name: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly unit: string;
  readonly help: string;
}

/** Describes the Prometheus metrics that a simulated member exports, under etcd's own names. Each name appears once, sorted. */
export function memberMetrics(): readonly MetricDescription[] {
  const metrics = new MemberMetrics();
  // A labelled metric is registered on first use, so each is used once with an arbitrary label.
  const { peerSentBytes, peerReceivedBytes, peerSentFailures, snapshotsSent, snapshotsNotSent } = metrics;
  const { snapshotSending, peerRoundTrip, activePeers } = metrics;
  for (const each of [peerSentBytes, peerReceivedBytes, peerSentFailures, snapshotsSent, snapshotsNotSent])
    each.of('m2');
  for (const each of [snapshotSending, peerRoundTrip, activePeers]) each.of('m2');
  metrics.applied.of('Put');
  metrics.received.of('range');
  metrics.calls.answered('range', ETCD_ERRORS.timeout, 0);
  for (const name of ['etcd_server_id', 'etcd_server_version'] as const) metrics.tell(name, {});
  metrics.tellClusterVersion('');
  const samples = metrics.registry.samples();
  return samples
    .filter(({ name }, i) => samples.findIndex((other) => other.name === name) === i)
    .map(({ name, type, help }) => ({ name, type, unit: unitOf(name), help }));
}

function unitOf(name: string): string {
  if (/_seconds$/.test(name)) return 's';
  if (/_bytes(_total)?$/.test(name)) return 'bytes';
  return /_(is|has)_leader$/.test(name) ? '0 or 1' : 'count';
}
