/*
 * Compares a simulated and a real leader's counters under two kinds of *trouble*: an overload by large reads, and an egress
 * delay on all members. The *idle* cluster has only a few background puts.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import { Observations } from '../../../model/observations.ts';
import { BackgroundTraffic } from '../../../run/background-traffic.ts';
import { Cluster } from '../../../run/cluster.ts';
import { OverloadTool } from '../../../run/overload-tool.ts';
import { settle } from '../../../run/settle.ts';
import { mean } from '../../../run/statistics/statistics.ts';
import type { ResolvedScenario } from '../../../scenario/config.ts';
import { average, shareOfRuns } from '../results.ts';
import type { RunMetrics, Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

/** 100 clients, each with 2 linearizable gets of 700 kB in flight at the leader. */
const LOAD = { clients: 100, connections: 100, inFlight: 2, count: 0, valueBytes: 700_000 };
const BACKGROUND = {
  putsPerSec: 4.85,
  getsPerSec: 0.001,
  putBytes: { min: 256, max: 256 },
  getBytes: 256,
  watchers: 0,
};
const DELAY_US = 300_000;
/** Time before the trouble begins, and its length. */
const [BEFORE_SEC, SPAN_SEC] = [3, 39];

/** overload.csv: rates per second at the member that led when the trouble began; latency of puts. */
const MEASURED = {
  idle: { walBytes: 3382, peerBytes: 4772, putMs: 64 },
  overload: { clientBytes: 60.74e6, gets: 85.7, slowApplies: 91.8, walBytes: 2761, peerBytes: 3500, putMs: 813 },
  delay: { walBytes: 3233, peerBytes: 5404, putMs: 1492 },
};

type Trouble = 'overload' | 'delay';

/**
 * Chosen so that puts to the idle cluster take about as long as on the day of the measurement, 64 ms. On other days, the disk
 * was ten times as fast.
 */
const DISK = '{fsync: {lognormal: {median: 22ms, sigma: 0.6}}, sync-cpu: 200us, kernel-cpu: 300us}';

const inState = (...troubles: readonly Trouble[]): Runs => ({
  scenario: 'forecast-recorded',
  // The testbed's packet switch forwards this much from one member, and has a long queue.
  set: { 'network.members.egress': '{rate: 1gbit, limit: 100000}', 'cluster.disk': DISK },
  replications: 2,
  simulate: (scenario, replication) => [run(scenario, replication, troubles)],
});
const IDLE = inState();
const OVERLOADED = inState('overload');
const DELAYED = inState('delay');
const BOTH = inState('overload', 'delay');

/** @returns rates per second at the member that led when the trouble began, as in `MEASURED` */
function run(scenario: ResolvedScenario, replication: number, troubles: readonly Trouble[]): RunMetrics {
  const putsMs: number[] = [];
  let leadersLost = 0;
  let isMeasuring = false;
  const observations = new Observations();
  observations.subscribe('roles', ({ kind }) => {
    if (isMeasuring && kind === 'became-leader') leadersLost++;
  });
  observations.subscribe('clients', (event) => {
    if (!isMeasuring || event.kind !== 'operation-ended') return;
    const { request, outcome, invokedUs, returnedUs } = event.operation;
    if (request.kind === 'txn' && outcome.kind === 'txn') putsMs.push((returnedUs - invokedUs) / 1000);
  });
  const cluster = new Cluster(scenario, `${scenario.seed}/overload/${replication}`, { observations });
  const { simulator, members } = cluster;
  settle(cluster, undefined);
  const tool = new OverloadTool(cluster, scenario);
  tool.prepare(LOAD.valueBytes, () => {});
  new BackgroundTraffic(cluster, BACKGROUND).start();
  simulator.run(simulator.nowUs + BEFORE_SEC * 1e6);
  const leader = cluster.leader!;
  if (troubles.includes('delay')) {
    for (const { name } of members) cluster.network.disturbEgress(name, { delayUs: DELAY_US });
  }
  if (troubles.includes('overload')) tool.start(leader.name, LOAD);
  isMeasuring = true;
  const { metrics } = leader;
  const counters = (): Record<string, number> => ({
    clientBytes: metrics.clientSentBytes.value,
    gets: tool.record.gets,
    slowApplies: metrics.slowApply.value,
    heartbeatFailures: metrics.heartbeatSendFailures.value,
    walBytes: metrics.walWriteBytes.value,
    peerBytes: metrics.peerSentBytes.total(),
  });
  const before = counters();
  simulator.run(simulator.nowUs + SPAN_SEC * 1e6);
  const rates = Object.entries(counters()).map(([name, value]) => [name, (value - before[name]!) / SPAN_SEC]);
  return { ...Object.fromEntries(rates), putMs: mean(putsMs), leadersLost };
}

const cell = { state: 'overload' };

const underOverload = (name: string, unit: string, metric: 'clientBytes' | 'gets' | 'putMs'): Measurement => ({
  name,
  cell,
  unit,
  measured: MEASURED.overload[metric],
  simulated: average(OVERLOADED, metric),
  tolerance: { factor: 2 },
});

/**
 * A row that checks that a rate rises by at most a fifth over the idle cluster's: reads write nothing, and a delay adds only
 * latency.
 */
function notRaised(
  state: 'overload' | 'delay',
  runs: Runs,
  name: string,
  metric: 'walBytes' | 'peerBytes',
): Measurement {
  const measured = MEASURED[state][metric] / MEASURED.idle[metric];
  return {
    name: `${name}, relative to the idle cluster`,
    cell: { state },
    unit: 'ratio',
    measured,
    simulated: (results) => results.mean(runs, metric) / results.mean(IDLE, metric),
    tolerance: { from: measured / 2, to: 1.2 },
    noEffect: 1,
  };
}

/** Large reads at the leader, a delay, and both. Source: measurements of etcd 3.4.23. */
export const overload: Suite = {
  name: 'overload',
  summary: "large reads at the leader, a delay, and both: the leader's counters, and the latency of puts",
  runs: [IDLE, OVERLOADED, DELAYED, BOTH],
  figures: [
    underOverload('client bytes sent by the leader', 'bytes/s', 'clientBytes'),
    underOverload('put latency', 'ms', 'putMs'),
    underOverload('gets', '1/s', 'gets'),
    {
      name: 'slow applies per get',
      cell,
      unit: 'ratio',
      measured: MEASURED.overload.slowApplies / MEASURED.overload.gets,
      simulated: average(OVERLOADED, (each) => each['slowApplies']! / each['gets']!),
      tolerance: 0.25,
    },
    {
      name: 'put latency, relative to the idle cluster',
      cell,
      unit: 'ratio',
      measured: MEASURED.overload.putMs / MEASURED.idle.putMs,
      simulated: (results) => results.mean(OVERLOADED, 'putMs') / results.mean(IDLE, 'putMs'),
      tolerance: { from: 5, to: 30 },
      noEffect: 1,
    },
    {
      name: 'runs in which the leader changes',
      cell,
      unit: 'ratio',
      measured: 1,
      simulated: shareOfRuns(OVERLOADED, 'leadersLost', (count) => count > 0),
      tolerance: { from: 0.5, to: 1 },
      absolute: true,
    },
    notRaised('overload', OVERLOADED, 'WAL bytes', 'walBytes'),
    notRaised('overload', OVERLOADED, 'peer bytes', 'peerBytes'),
    notRaised('delay', DELAYED, 'WAL bytes', 'walBytes'),
    notRaised('delay', DELAYED, 'peer bytes', 'peerBytes'),
    {
      name: 'put latency',
      cell: { state: 'delay' },
      unit: 'ms',
      measured: MEASURED.delay.putMs,
      simulated: average(DELAYED, 'putMs'),
      tolerance: 0.15,
    },
  ],
  notes: (results) => [
    `Delayed and overloaded: ${results.mean(BOTH, 'gets').toFixed(0)} gets/s, ` +
      `${(results.mean(BOTH, 'clientBytes') / 1e6).toFixed(0)} MB/s, ` +
      `puts take ${results.mean(BOTH, 'putMs').toFixed(0)} ms.`,
    `Late heartbeats per second of the overloaded leader: ${results.mean(OVERLOADED, 'heartbeatFailures').toFixed(1)} (measured: 1.0).`,
  ],
};
