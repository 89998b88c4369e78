/*
 * Checks latency against a formula. Hosts are placed at random in a plane. With one request in flight, each request takes
 * RTT(client, member) + RTT(member, leader) + the leader's RTT to its quorum. A serializable read takes only the first term.
 */

import { mean, min, sum } from 'd3-array';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseScenario, runScenario } from '../../src/library.ts';
import { RUNS_ALL_TESTS } from '../all-tests.ts';
import { SEEDS } from '../seeds.ts';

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

/** All members are 85 ms from the client. `nearest` uses m3 for 30 s, until a probe breaks the tie in favour of the leader. */
const EQUALLY_NEAR_MEMBERS = {
  size: 4,
  sites: [
    [130, 11],
    [188, 71],
    [49, 30],
  ],
  siteOfHost: [0, 1, 1, 2, 1, 0, 0, 0],
  leaderNumber: 0,
  operation: 'put',
  balancer: 'nearest',
  kind: 'sequential',
  isCounted: true,
  proxy: false,
};

const REQUESTS = 210;

test.each(SEEDS)(
  'mean latency is within 3 ms plus 5 percent of the value calculated from the RTTs (seed %s)',
  { tags: 'slow' },
  async (seed) => {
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
        const leastMs = min(members, (member) => rtt('client1', member));
        let targets = [leader];
        if (balancer === 'round-robin' || (balancer === 'writes-to-leader' && operation !== 'put')) targets = members;
        if (balancer === 'nearest') targets = members.filter((member) => rtt('client1', member) === leastMs);
        const evenlySpreadMs = mean(targets, through)!;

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
          ...(!isCounted && { stop: { after: `${Math.ceil(REQUESTS * evenlySpreadMs)}ms` } }),
        };
        const { metrics } = runScenario(parseScenario(JSON.stringify(scenario))).result;

        // `nearest` may switch between equally near members at any probe, so weight them by their shares of the requests.
        const shareOf = (member: string) => metrics[`request_share_${member}`]!.value;
        const expectedMs =
          balancer === 'nearest' ? sum(targets, (member) => shareOf(member) * through(member)) : evenlySpreadMs;
        const foundMs = metrics['wait_mean']!.value;
        expect(Math.abs(foundMs - expectedMs), `${foundMs} ms, expected ${expectedMs}`).toBeLessThanOrEqual(
          3 + 0.05 * expectedMs,
        );
      },
    );
    await fc.assert(agrees, {
      seed: Number(seed),
      numRuns: RUNS_ALL_TESTS ? 1000 : 50,
      plugins: [fc.unbiased()],
      examples: [[EQUALLY_NEAR_MEMBERS]],
    });
  },
);
