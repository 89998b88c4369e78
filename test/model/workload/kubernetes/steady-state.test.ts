// @module-tag long
import { describe, expect, it } from 'vitest';
import { latencyQuantilesOf } from '../../../../src/run/impact/baseline.ts';
import { RequestLog, type SeenRequest } from '../../../../src/run/impact/request-log.ts';
import { runScenario } from '../../../../src/run/index.ts';
import { RequestTracker } from '../../../../src/run/measuring/request-tracker.ts';
import { OPTIONS, resolved } from '../../../run/scenarios.ts';

const CLUSTER = `
name: cluster
cluster: { members: 3, leader: m1, disk: ssd }
workload: { kind: kubernetes, nodes: 40 }
stop: { after: 34s }
`;

function run(set: Record<string, string>, replication = 0) {
  const requests = new RequestTracker();
  const log = new RequestLog(requests, 'kubernetes');
  const { result, startUs } = runScenario(resolved(CLUSTER, set), { ...OPTIONS, replication, requests });
  const calls = log.requests(0);
  const sentIn = (fromSec: number, toSec: number): readonly SeenRequest[] =>
    calls.filter(({ sentUs }) => sentUs >= startUs + 1e6 * fromSec && sentUs < startUs + 1e6 * toSec);
  return { sentIn, metrics: result.metrics, leadInSec: (startUs - calls[0]!.sentUs) / 1e6 };
}

describe('the constructed steady state of a Kubernetes cluster', () => {
  // After 30 s, every constructed object has been deleted or rewritten, so the cluster has reached its steady state by simulation.
  // In 3 s, chance decides how many updates conflict and which calls round robin sends to the leader, so each case pools several
  // runs. With Services, the conflicts vary most, and with 1.20 the median latency does.
  it.each<[name: string, count: number, set: Record<string, string>]>([
    ['Deployments', 2, { 'workload.pods': '2/s' }],
    ['Services', 4, { 'workload.pods': '2/s', 'workload.services': 'true', 'workload.deployments': '100' }],
    ['pods without a Deployment', 2, { 'workload.pods': '4/s', 'workload.replicas': '0' }],
    ['jobs', 2, { 'workload.jobs': '2/s', 'workload.job-duration': '5s' }],
    ['a release that deletes pods late', 16, { 'workload.pods': '2/s', 'workload.version': '"1.20"' }],
    ['a distant etcd', 2, { 'workload.pods': '2/s', 'network.members.egress.delay': '20ms' }],
  ])('has about the same calls and latency at the start as 30 s later, with %s', { tags: 'slow' }, (_, count, set) => {
    const replications = Array.from({ length: count }, (_, replication) => replication);
    const runs = replications.map((replication) => run(set, replication));
    const [first, later] = [runs.flatMap(({ sentIn }) => sentIn(0, 3)), runs.flatMap(({ sentIn }) => sentIn(30, 33))];
    for (const kind of new Set([...first, ...later].map((call) => call.kind))) {
      const [early, late] = [first, later].map((calls) => calls.filter((call) => call.kind === kind).length);
      // A kubelet's timers shift a call by up to 10 s, so the counts vary no more than they would with random arrivals.
      // Both counts vary, so the variance of their difference is their sum. The limit is three standard deviations.
      expect(Math.abs(early! - late!), kind).toBeLessThanOrEqual(3 * Math.sqrt(early! + late!));
    }
    expect(latencyQuantilesOf(first)!.medianMs / latencyQuantilesOf(later)!.medianMs).toBeCloseTo(1, 0.5);
  });

  it('writes node statuses at the steady rate from the start', () => {
    const { sentIn } = run({ 'workload.nodes': '3000', 'stop.after': '2s' });
    const written = sentIn(0, 2).filter(({ kind }) => kind === 'update minions').length;
    // Each node writes its status every 300 s.
    expect(written).toBeGreaterThan(10);
    expect(written).toBeLessThan(30);
  });

  it("staggers the nodes' last heartbeats", () => {
    const faults = '[{ at: 0s, action: power-off, zone: true, target: m2 }]';
    const zones = { 'network.zones': '{ rtt: 1ms, spread: [a, b, c] }', 'cluster.apiservers': '3' };
    const others = { 'client.endpoints': '[m1]', 'workload.lease-holders': '1', 'stop.after': '47s' };
    const { metrics } = run({ ...zones, ...others, faults });
    // The zone's 13 nodes renewed their leases up to 10 s earlier. The grace period is 50 s, and the monitor checks every 5 s.
    expect(metrics['nodes_not_ready']!.value).toBeGreaterThan(0);
    expect(metrics['nodes_not_ready']!.value).toBeLessThan(13);
  });

  it('uses a longer lead-in only if the load makes a queue grow', () => {
    const leadInSec = (pods: string): number => run({ 'workload.pods': pods, 'stop.after': '1s' }).leadInSec;
    const keepingUp = leadInSec('2/s');
    expect(keepingUp).toBeLessThan(16);
    // The first phase takes its maximum of 30 s, instead of 3 s. The wait for the next Deployment takes a third of a second instead of one.
    expect(leadInSec('6/s') - keepingUp).toBeCloseTo(27 + 1 / 3 - 1, 1);
  });

  it('stores its objects even if max-request-bytes is small', () => {
    const { metrics } = run({ 'cluster.raft.max-request-bytes': '16KiB', 'stop.after': '10s' });
    expect(metrics['etcd_requests: update leases/kube-node-lease']!.value).toBeCloseTo(4, 0);
    expect(metrics['api_calls_failed']!.value).toBe(0);
  });

  it('reports 0 for periodic API server requests whose timers have not fired', () => {
    const { metrics } = run({ 'stop.after': '1ms' });
    for (const name of ['count', 'lease_grant', 'update masterleases']) {
      expect(metrics[`etcd_requests: ${name}`]?.value).toBe(0);
    }
  });
});
