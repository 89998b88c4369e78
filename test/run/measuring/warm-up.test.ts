// @module-tag long
import { describe, expect, it, test } from 'vitest';
import { Fifo, Simulator, Streams, sampler } from '../../../src/engine/index.ts';
import { runSweep } from '../../../src/host/jobs/sweep.ts';
import { runScenario } from '../../../src/run/index.ts';
import { SteadyState } from '../../../src/run/measuring/warm-up.ts';
import { confidenceInterval } from '../../../src/run/statistics/statistics.ts';
import { LAST_SEED } from '../../seeds.ts';
import { OPTIONS, resolved } from '../scenarios.ts';

/** For ten seconds, all members get equal shares of the requests. After that, the balancer has learned that m2 is slow. */
const LEARNING = `
name: learning
seed: 3
cluster: { members: 3, leader: m1 }
network: { members: { egress: { delay: 5ms } }, hosts: { m2: { egress: { delay: 40ms } } } }
client: { balancer: weighted-round-robin }
workload: { kind: open-loop, operations: put, rate: 50/s }
stop: { after: 40s }
`;

function figures(warmUp?: string, replication = 0) {
  const scenario = resolved(LEARNING, warmUp === undefined ? {} : { 'warm-up': warmUp });
  const { metrics } = runScenario(scenario, { ...OPTIONS, replication }).result;
  return (name: string) => metrics[name]?.value;
}

describe('a warm-up', () => {
  it('is excluded from the metrics', () => {
    const [all, rest] = [figures(), figures('30s')];
    expect(all('warm_up')).toBeUndefined();
    expect(rest('warm_up')).toBe(30);
    expect(rest('steady')).toBeUndefined();
    for (const name of [
      'operations',
      'acknowledged_writes',
      'wait_count',
      'put_latency_count',
      'peer_sent',
      'cpu_m1',
    ]) {
      const share = rest(name)! / all(name)!;
      expect(share, name).toBeGreaterThan(0.2);
      expect(share, name).toBeLessThan(0.3);
    }
    expect(Math.abs(rest('throughput')! / all('throughput')! - 1)).toBeLessThan(0.15);
    expect(rest('request_share_m2')!).toBeLessThan(0.7 * all('request_share_m2')!);
  });

  it('is detected automatically, and is the same for all replications', () => {
    const [first, second] = [figures('auto'), figures('auto', 1)];
    expect(first('steady')).toBe(1);
    expect(first('warm_up')).toBeGreaterThan(9);
    expect(first('warm_up')).toBeLessThan(18);
    expect(second('warm_up')).toBe(first('warm_up'));
    expect(first('wait_mean')! / figures('20s')('wait_mean')!).toBeCloseTo(1, 1);
    expect(figures()('wait_mean')! / first('wait_mean')!).toBeGreaterThan(1.1);
  });

  it('is the same with any number of workers', { tags: 'slow' }, async () => {
    const text = `${LEARNING}\nwarm-up: auto\nsweep: { axes: { workload.rate: [20/s, 50/s] }, replications: 2 }`;
    const options = { text, fileName: 'learning.yaml', version: 'test' };
    const [one, two] = await Promise.all([runSweep({ ...options, jobs: 1 }), runSweep({ ...options, jobs: 2 })]);
    expect(JSON.stringify(two)).toBe(JSON.stringify(one));
    expect(one.cells[3]!.metrics['warm_up']).toEqual({ value: figures('auto')('warm_up'), unit: 's' });
  });

  it('reports steady = 0 if no steady state is found', () => {
    // The members cannot keep up with these reads, so latency keeps growing.
    const workload = '{ kind: open-loop, operations: sget, rate: 5000/s }';
    const overloaded = { workload, 'cluster.cpu.speed': '0.1', 'stop.after': '2s', 'warm-up': 'auto' };
    const { metrics } = runScenario(resolved(LEARNING, overloaded), OPTIONS).result;
    expect(metrics['steady']?.value).toBe(0);
    expect(metrics['warm_up']?.value).toBe(1);
  });
});

const SERVICE_US = 10_000;
const LOAD = 0.5;
/** How long customers wait in an M/M/1 queue in its steady state. */
const WAIT_US = (SERVICE_US * LOAD) / (1 - LOAD);
const CUSTOMERS = 2000;

/** The gaps between customers, and how long their service takes. */
function drawsOf(streams: Streams) {
  return {
    gap: sampler({ kind: 'exponential', meanUs: SERVICE_US / LOAD }, streams.stream('arrivals')),
    service: sampler({ kind: 'exponential', meanUs: SERVICE_US }, streams.stream('service')),
  };
}

/** Computes a single-server queue with random arrivals by Lindley's recursion. Calls `waited` for each customer, in order. */
function runQueue(seed: string, waited: (us: number, atUs: number) => void): void {
  const { gap, service } = drawsOf(new Streams(seed));
  let arrivalUs = 0;
  let freeUs = 0;
  for (let i = 0; i < CUSTOMERS; i++) {
    const beginUs = Math.max(arrivalUs, freeUs);
    waited(beginUs - arrivalUs, beginUs);
    freeUs = beginUs + service();
    arrivalUs += gap();
  }
}

/** Simulates the same queue event by event, which is slower. */
function simulateQueue(seed: string, waited: (us: number, atUs: number) => void): void {
  const simulator = new Simulator(seed);
  const { gap, service } = drawsOf(simulator.streams);
  const arrivals = new Fifo<number>();
  let served = 0;
  const serve = (): void => {
    waited(simulator.nowUs - arrivals.at(0), simulator.nowUs);
    if (++served === CUSTOMERS) simulator.stop();
    simulator.schedule(service(), leave, undefined);
  };
  const leave = (): void => {
    arrivals.shift();
    if (arrivals.length > 0) serve();
  };
  const arrive = (): void => {
    arrivals.push(simulator.nowUs);
    if (arrivals.length === 1) serve();
    simulator.schedule(gap(), arrive, undefined);
  };
  arrive();
  simulator.run();
}

/**
 * Finds the warm-up in a pilot run and cuts it from five more runs, as `warm-up: auto` does. Returns whether the
 * confidence interval of their means covers the true value.
 */
function covers(seed: string): boolean {
  const pilot = new SteadyState();
  runQueue(`${seed}/pilot`, (us, atUs) => pilot.observe(us, atUs));
  const { cut } = pilot.find();
  const means = Array.from({ length: 5 }, (_, replication) => {
    let place = 0;
    let sum = 0;
    runQueue(`${seed}/${replication}`, (us) => {
      if (place++ >= cut) sum += us;
    });
    return sum / (CUSTOMERS - cut);
  });
  const { ciLow, ciHigh } = confidenceInterval(means);
  return ciLow <= WAIT_US && WAIT_US <= ciHigh;
}

function coverage(seed: string, experiments: number): number {
  let covered = 0;
  for (let i = 0; i < experiments; i++) if (covers(`${seed}/${i}`)) covered++;
  return covered / experiments;
}

test("a simulated queue has exactly the waiting times that Lindley's recursion predicts", () => {
  const [computed, simulated] = [runQueue, simulateQueue].map((queue) => {
    const waits: [us: number, atUs: number][] = [];
    queue(String(LAST_SEED), (...wait) => waits.push(wait));
    return waits;
  });
  expect(computed).toHaveLength(CUSTOMERS);
  expect(simulated).toEqual(computed);
});

describe("the 95 % confidence interval of a queue's waiting time", () => {
  test('covers the true value in 93 to 97 % of 1000 experiments', { tags: 'slow' }, () => {
    const share = coverage('mm1', 1000);
    expect(share).toBeGreaterThanOrEqual(0.93);
    expect(share).toBeLessThanOrEqual(0.97);
  });

  test('covers the true value in about 95 % of experiments with a fresh seed', () => {
    // The share falls outside these bounds by chance once in ten thousand runs.
    const share = coverage(String(LAST_SEED), 200);
    expect(share).toBeGreaterThan(0.88);
    expect(share).toBeLessThanOrEqual(0.995);
  });
});

describe('the steady state', () => {
  /** Finds the steady state of a series that moves from `start` to `end` over its first 500 values. */
  const find = (start: number, end = 10) => {
    const steady = new SteadyState();
    const { uniform } = new Simulator('steady').streams.stream('noise');
    for (let i = 0; i < 4000; i++) {
      const value = i < 500 ? start + ((end - start) * i) / 500 : end;
      steady.observe(value + uniform(), i);
    }
    return steady.find();
  };

  it('begins after the initial transient', () => {
    const { cut, endUs, isSteady } = find(60);
    expect(isSteady).toBe(true);
    expect(cut).toBeGreaterThan(400);
    expect(cut).toBeLessThan(600);
    expect(endUs).toBe(cut - 1);
    expect(find(10).cut).toBeLessThan(200);
  });

  it('is not found if the values keep growing', () => {
    const growing = new SteadyState();
    for (let i = 0; i < 4000; i++) growing.observe(i, i);
    expect(growing.find().isSteady).toBe(false);
    expect(new SteadyState().find()).toMatchObject({ cut: 0, isSteady: false });
  });

  it('is found in a series of 1.5 million values', () => {
    const long = new SteadyState();
    for (let i = 0; i < 1_500_000; i++) long.observe(i < 300_000 ? 20 : 10 + (i % 3), i);
    const { cut, isSteady } = long.find();
    expect(isSteady).toBe(true);
    expect(Math.abs(cut - 300_000)).toBeLessThan(30_000);
  });
});
