/*
 * A fault that lasts for the whole run must agree with the permanent setting that it imitates: a link fault with `network.links`, and
 * `cpu-limit` with `cluster.cpu.cores`. Two forms *agree* if their confidence intervals over ten seeds overlap, after a warm-up.
 *
 * From one core on, `cluster.cpu.cores` is a smaller machine and no quota, so test/engine/quota.test.ts covers such limits.
 */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { runScenario } from '../../src/run/index.ts';
import { confidenceInterval, type Interval } from '../../src/run/statistics/statistics.ts';
import { OPTIONS, resolved } from '../run/scenarios.ts';
import { property } from './property.ts';
import type { Written } from './scenarios.ts';

const oneOf = fc.constantFrom;
const METRICS = ['wait_mean', 'wait_p95', 'throughput'];

/** One cluster, written three times. */
interface Forms {
  readonly healthy: Written;
  readonly byFault: Written;
  readonly bySetting: Written;
}

/** One interval for each of `METRICS`. */
function intervalsOf(scenario: Written): readonly Interval[] {
  const runs = Array.from({ length: 10 }, (_, i) => {
    const text = JSON.stringify({
      name: 'whole-run',
      seed: i + 1,
      'warm-up': '2s',
      stop: { after: '4s' },
      ...scenario,
    });
    return runScenario(resolved(text), OPTIONS).result.metrics;
  });
  return METRICS.map((metric) => confidenceInterval(runs.map((metrics) => metrics[metric]!.value)));
}

/** The metrics whose intervals do not overlap. */
function differences(one: readonly Interval[], other: readonly Interval[]): readonly string[] {
  return METRICS.filter((_, i) => one[i]!.ciLow > other[i]!.ciHigh || other[i]!.ciLow > one[i]!.ciHigh);
}

/** @returns whether the setting differs from a healthy cluster, without which agreement shows nothing */
function expectAgreement({ healthy, byFault, bySetting }: Forms): boolean {
  const [faulty, set] = [intervalsOf(byFault), intervalsOf(bySetting)];
  expect(differences(faulty, set), JSON.stringify({ faulty, set })).toEqual([]);
  return differences(intervalsOf(healthy), set).length > 0;
}

/** The machines that each name stands for. */
const HOSTS: Readonly<Record<string, readonly string[]>> = {
  m1: ['m1'],
  m2: ['m2'],
  m3: ['m3'],
  a: ['m1', 'client1'],
  b: ['m2', 'client2'],
  c: ['m3'],
};

interface BadLink {
  readonly ends: readonly [target: string, peer: string];
  readonly direction: string;
  readonly delay: string;
  readonly loss: string;
  readonly egressDelay: string;
  readonly balancer: string;
}

function linkForms({ ends: [target, peer], direction, delay, loss, egressDelay, balancer }: BadLink): Forms {
  const network = { members: { egress: { delay: egressDelay } }, zones: { rtt: '2ms', spread: ['a', 'b', 'c'] } };
  const healthy = {
    cluster: { leader: 'm1', apiservers: 2 },
    network,
    client: { balancer },
    workload: { kind: 'open-loop', operations: { put: 1, lget: 1 }, rate: '20/s' },
  };
  const outgoing = HOSTS[target]!.flatMap((from) => HOSTS[peer]!.map((to) => ({ from, to })));
  const incoming = outgoing.map(({ from, to }) => ({ from: to, to: from }));
  const links = [...(direction === 'in' ? [] : outgoing), ...(direction === 'out' ? [] : incoming)];
  const aim = { at: '0s', target, peer, direction };
  const faults = [
    { ...aim, action: 'egress-delay', delay },
    { ...aim, action: 'packet-loss', ratio: loss },
  ];
  return {
    healthy,
    byFault: { ...healthy, faults },
    bySetting: { ...healthy, network: { ...network, links: links.map((link) => ({ ...link, delay, loss })) } },
  };
}

interface Throttling {
  readonly target: string;
  readonly cores: number;
  readonly period: string;
  readonly workload: Written;
}

function cpuForms({ target, cores, period, workload }: Throttling): Forms {
  const clusterWith = (cpu: Written) => ({
    leader: 'm1',
    cpu: { 'quota-period': period },
    members: ['m1', 'm2', 'm3'].map((name) => (name === target ? { name, cpu } : name)),
  });
  const healthy = { cluster: clusterWith({}), network: { members: { egress: { delay: '10ms' } } }, workload };
  return {
    healthy,
    byFault: { ...healthy, faults: [{ at: '0s', action: 'cpu-limit', target, cores }] },
    bySetting: { ...healthy, cluster: clusterWith({ cores }) },
  };
}

const CLOSED_LOOP = { kind: 'closed-loop', operations: 'put', clients: 4 };

test('a delayed and lossy link between two zones agrees with network.links', { tags: 'long' }, () => {
  const link = { direction: 'both', delay: '40ms', loss: '3%', egressDelay: '1ms', balancer: 'round-robin' };
  expect(expectAgreement(linkForms({ ...link, ends: ['a', 'b'] }))).toBe(true);
});

test('a CPU limit on the leader agrees with its cluster.cpu.cores', { tags: 'long' }, () => {
  expect(expectAgreement(cpuForms({ target: 'm1', cores: 0.03, period: '100ms', workload: CLOSED_LOOP }))).toBe(true);
});

property('a link fault that lasts for the whole run agrees with network.links', {
  isSlow: true,
  of: fc.record({
    ends: oneOf<BadLink['ends']>(['m1', 'm2'], ['m2', 'm1'], ['m2', 'm3'], ['a', 'b'], ['m1', 'b'], ['c', 'a']),
    direction: oneOf('both', 'in', 'out'),
    delay: oneOf('0ms', '10ms', '80ms'),
    loss: oneOf('0%', '3%', '10%'),
    egressDelay: oneOf('0ms', '5ms'),
    balancer: oneOf('round-robin', 'pick-leader'),
  }),
  cases: 8,
  sometimes: ['the link mattered'],
  holds: async (drawn, _, saw) => saw('the link mattered', expectAgreement(linkForms(drawn))),
});

property('a CPU limit that lasts for the whole run agrees with cluster.cpu.cores', {
  isSlow: true,
  of: fc.record({
    target: oneOf('m1', 'm2'),
    cores: oneOf(0.03, 0.05, 0.1, 0.5),
    period: oneOf('100ms', '50ms'),
    workload: oneOf<Written>(
      CLOSED_LOOP,
      { ...CLOSED_LOOP, operations: 'lget', clients: 12 },
      { kind: 'open-loop', operations: { put: 1, lget: 1 }, rate: '100/s' },
    ),
  }),
  cases: 6,
  sometimes: ['the limit mattered'],
  holds: async (drawn, _, saw) => saw('the limit mattered', expectAgreement(cpuForms(drawn))),
});
