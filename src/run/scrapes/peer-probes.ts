import type { Simulator } from '../../engine/index.ts';
import { ETCD_RELEASES, type Member } from '../../model/etcd/index.ts';
import type { MemberMetrics } from '../../model/etcd/metrics.ts';
import { tlsCosts } from '../../model/etcd/tls.ts';
import type { Network } from '../../model/network/index.ts';

/** How often a member probes each peer, and how often it adds the smoothed RTT to its histogram: normally, and after a failure. */
const PROBE_SEC = 4;
const REPORT_SEC = 30;
const REPORT_FAILED_SEC = 5;
/** Weight of the newest probe. */
const SMOOTHING = 1 / 8;
/** The cost of a probe besides network delay and CPU queues: an HTTP request to an idle process. Source: measurements/pairs/. */
const REQUEST_US = 1000;

/** One of a member's two probes of a peer. */
interface Probe {
  readonly to: Member;
  /** Round trips per probe, without a TLS handshake: 1 over a connection that stays open, 2 over a new connection. */
  readonly roundTrips: number;
  smoothedUs: number;
  failed: boolean;
  /** The age of the member's process at which `smoothedUs` is next added to the histogram. */
  reportAtSec: number;
}

/**
 * Lets members measure the round trips to each other for `etcd_network_peer_round_trip_time_seconds`, as long as the run lasts.
 *
 * Model: the probes with which members measure their peer RTTs do not send any packets. Each RTT is calculated from the mean
 * network delays and the work that is waiting for the CPU at that moment. On a busy machine, these RTTs vary less than real ones.
 *
 * Source: etcd rafthttp/probing_status.go, xiang90/probing.
 *
 * @param reportsAtOnce whether the members count as old enough for their first report when the first second has passed
 */
export function probePeers(
  {
    simulator,
    network,
    members,
  }: { readonly simulator: Simulator; readonly network: Network; readonly members: readonly Member[] },
  { reportsAtOnce = false } = {},
): void {
  const probers = members.map((member) => ({
    member,
    metrics: undefined as MemberMetrics | undefined,
    ageSec: 0,
    probes: [] as Probe[],
  }));
  const measureUs = (from: Member, { to, roundTrips }: Probe): number | undefined => {
    const rttUs = network.roundTripUs(from.address.host, to.address.host);
    if (rttUs === undefined || !to.up || to.condition.isPaused) return undefined;
    const requestUs = REQUEST_US + from.cpuBacklogUs + to.cpuBacklogUs;
    if (roundTrips === 1) return rttUs + requestUs;
    // A new connection also needs a TLS handshake, if TLS is on. `tls.members` is the number of its round trips.
    const { handshakeUs } = tlsCosts(from.config, 'members');
    return (roundTrips + (from.config.tls?.members ?? 0)) * rttUs + requestUs + 2 * handshakeUs;
  };
  const ageOneSecond = (): void => {
    for (const prober of probers) {
      const { member } = prober;
      if (!member.up || member.condition.isPaused) continue;
      // A restarted member has a new metrics object, and its probes start from scratch.
      if (prober.metrics !== member.metrics) {
        const others = members.filter((other) => other !== member);
        prober.metrics = member.metrics;
        prober.ageSec = 0;
        prober.probes = others.flatMap((to) => [newProbe(to, 1), newProbe(to, 2)]);
      }
      const ageSec = ++prober.ageSec;
      for (const probe of prober.probes) {
        if (ageSec % PROBE_SEC === 0) record(probe, measureUs(member, probe), member);
        if (ageSec < probe.reportAtSec) continue;
        member.metrics.peerRoundTrip.of(probe.to.name).observe(probe.smoothedUs / 1e6);
        probe.reportAtSec = ageSec + (probe.failed ? REPORT_FAILED_SEC : REPORT_SEC);
      }
    }
  };
  const onSecond = (seconds: number): void => {
    for (let i = 0; i < seconds; i++) ageOneSecond();
    simulator.schedule(1_000_000, onSecond, 1);
  };
  simulator.schedule(1_000_000, onSecond, reportsAtOnce ? REPORT_FAILED_SEC : 1);
}

function newProbe(to: Member, roundTrips: number): Probe {
  return { to, roundTrips, smoothedUs: 0, failed: false, reportAtSec: REPORT_FAILED_SEC };
}

/** Adds a probe's result to its moving average. `tookUs` is undefined if the probe failed. */
function record(probe: Probe, tookUs: number | undefined, { config }: Member): void {
  probe.failed = tookUs === undefined;
  if (tookUs === undefined) return;
  const isFirst = probe.smoothedUs === 0 && !ETCD_RELEASES[config.version].probesStartAtZero;
  const previousUs = isFirst ? tookUs : probe.smoothedUs;
  probe.smoothedUs = (1 - SMOOTHING) * previousUs + SMOOTHING * tookUs;
}
