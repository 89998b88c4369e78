/*
 * Checks latency against a formula. Hosts are placed at random in a plane. With one request in flight, each request takes
 * RTT(client, member) + RTT(member, leader) + the leader's RTT to its quorum. A serializable read takes only the first term.
 */

import { mean, min } from 'd3-array';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseScenario, runScenario } from '../../src/library.js';
import { RUNS_ALL_TESTS } from '../all-tests.js';
import { SEEDS } from '../seeds.js';

const anyCluster = fc.record({
  size: fc.constantFrom(3, 3, 4, 5, 7),
  sites: fc.array(fc.tuple(fc.nat(200), fc.nat(100)), { minLength: 2, maxLength: 5 }),
  siteOfHost: fc.array(fc.nat(59), { minLength: 8, maxLength: 8 }),
  leaderNumber: fc.nat(419),
  operation: fc.constantFrom('put', 'lget', 'sget'),
  balancer: fc.constantFrom('round-robin', 'pick-leader', 'follow-leader', 'writes-to-leader', 'nearest'),
  kind: fc.constantFrom('sequential', 'closed-loop', 'mixed'),
  isCounted: fc.boolean(),
  proxy: fc.boolean(),
});

const REQUESTS = 210;

test.each(SEEDS)(
  'mean latency is within 3 ms plus 5 percent of the value calculated from the RTTs (seed %s)',
  { tags: 'long' },
  (seed) => {
    const agrees = fc.property(
      anyCluster,
      ({ size, sites, siteOfHost, leaderNumber, operation, balancer, kind, isCounted, proxy }) => {
        const members = Array.from({ length: size }, (_, i) => `m${i + 1}`);
        const hosts = ['client1', ...members];
        const leader = members[leaderNumber % size]!;
        const placeOf = (host: string) => sites[siteOfHost[hosts.indexOf(host)]! % sites.length]!;
        const rtt = (a: string, b: string) =>
          a === b ? 0 : 1 + Math.ceil(Math.hypot(placeOf(a)[0] - placeOf(b)[0], placeOf(a)[1] - placeOf(b)[1]));

        const quorumMs = members.map((member) => rtt(leader, member)).sort((a, b) => a - b)[size >> 1]!;
        const through = (member: string) =>
          rtt('client1', member) + (operation === 'sget' ? 0 : rtt(member, leader) + quorumMs);
        let acceptedMs = [through(leader)];
        if (balancer === 'round-robin' || (balancer === 'writes-to-leader' && operation !== 'put'))
          acceptedMs = [mean(members, through)!];
        if (balancer === 'nearest') {
          const leastMs = min(members, (member) => rtt('client1', member));
          acceptedMs = members.filter((member) => rtt('client1', member) === leastMs).map(through);
        }

        const count = isCounted ? REQUESTS : 0;
        const stream =
          operation === 'put'
            ? { operation }
            : { operation: 'get', consistency: operation === 'sget' ? 'serializable' : 'linearizable' };
        const options = {
          sequential: { operations: operation, count },
          'closed-loop': { operations: operation, count, clients: 1 },
          mixed: { streams: { only: { ...stream, count, callers: 1 } } },
        };
        const rowOf = (a: string) => Object.fromEntries(hosts.filter((b) => b > a).map((b) => [b, `${rtt(a, b)}ms`]));
        const zones = {
          rtt: Object.fromEntries(hosts.map((host) => [host, rowOf(host)])),
          of: Object.fromEntries(hosts.map((host) => [host, host])),
        };
        const scenario = {
          name: 'drawn',
          cluster: { members, leader },
          network: { zones },
          client: { balancer, proxy },
          workload: { kind, ...options[kind] },
          ...(!isCounted && { stop: { after: `${Math.ceil(REQUESTS * acceptedMs[0]!)}ms` } }),
        };
        const foundMs = runScenario(parseScenario(JSON.stringify(scenario))).result.metrics['wait_mean']!.value;
        expect(
          acceptedMs.some((ms) => Math.abs(foundMs - ms) <= 3 + 0.05 * ms),
          `${foundMs} ms, expected ${acceptedMs}`,
        ).toBe(true);
      },
    );
    fc.assert(agrees, { seed: Number(seed), numRuns: RUNS_ALL_TESTS ? 1000 : 50, unbiased: true });
  },
);
