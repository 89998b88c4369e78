// @module-tag long

/*
 * These two properties can be checked without knowing the correct result. To test each on 2,000 scenarios:
 *
 *   npm run properties -- 200 test/properties/any-scenario.test.ts
 */

import * as fc from 'fast-check';
import { expect } from 'vitest';
import { balancers } from '../../src/model/client/balancers/index.ts';
import { property } from './property.ts';
import { isValid, NAMES, type Written } from './scenarios.ts';
import { wholeSchemaScenarios } from './whole-schema.ts';

const oneOf = fc.constantFrom;

property('no valid combination of settings and faults causes an internal error', {
  isSlow: true,
  of: wholeSchemaScenarios(),
  cases: 10,
  sometimes: ['it ran', 'the membership changed'],
  async holds(scenario, bench, saw) {
    // The bench fails on any exit code but 0, 1 and 2.
    const { exitCode, stdout } = await bench.etcdsim('run', bench.save(scenario), '--format', 'json');
    saw('it ran', exitCode === 0);
    saw('the membership changed', /"text": ?"(replace-member|change-members|add-learner) /.test(stdout));
  },
});

/** Bursts of at most 16 MB. The slowest line carries them to four peers well within etcd's request timeout of 7 s. */
const BURSTS = oneOf(
  { 'value-size': '1B', clients: 500, count: 1000 },
  { 'value-size': '10kB', clients: 200, count: 400 },
  { 'value-size': '100kB', clients: 80, count: 80 },
  { 'value-size': '500kB', clients: 32, count: 32 },
  // The first size exceeds one Raft message. The second is just below --max-request-bytes.
  { 'value-size': '1100kB', clients: 8, count: 8 },
  { 'value-size': '1572000B', clients: 6, count: 6 },
);

const LOSSLESS_NETWORKS = oneOf<Written>(
  {},
  { members: { egress: { delay: '10ms' } } },
  { members: { egress: { delay: '40ms' } }, clients: { egress: { delay: '5ms' } } },
  { members: { 'line-rate': '1Gbit', egress: { limit: 100_000 } }, 'segment-offload': 'auto' },
  { links: [{ from: 'm1', to: 'm2', delay: '2ms', rate: '200Mbit', limit: 100_000 }] },
  { zones: { rtt: '30ms', spread: ['east', 'north', 'west'] } },
);

const calmScenarios = oneOf(3, 3, 1, 2, 5)
  .chain((size) => {
    const member = oneOf(...NAMES.slice(0, size));
    const fixed = member.map((to) => ({ name: 'fixed', to }));
    return fc.record({
      name: fc.constant('calm'),
      seed: fc.integer({ min: 1, max: 1000 }),
      cluster: fc.record({
        members: fc.constant(size),
        leader: member,
        version: oneOf('3.6', '3.4', '3.5', '3.7'),
        disk: oneOf('ssd', 'memory', 'gp3'),
        tls: oneOf('off', '1.3'),
        raft: oneOf({}, {}, { 'snapshot-count': 10, 'snapshot-catchup-entries': 5 }, { 'max-inflight-msgs': 4 }),
      }),
      network: LOSSLESS_NETWORKS,
      client: fc.record({ balancer: fc.oneof(fixed, fixed, oneOf(...balancers.map(({ name }) => name))) }),
      workload: fc
        .tuple(BURSTS, oneOf<unknown>('put', 'put', 'txn', { put: 4, lget: 1, sget: 1, delete: 1 }))
        .map(([burst, operations]) => ({ kind: 'closed-loop', operations, 'key-space': 20, ...burst })),
      stop: fc.constant({ after: '60s' }),
    });
  })
  .filter(isValid);

property('requests of any size succeed through any member if there are no faults, packet loss or overload', {
  of: calmScenarios,
  cases: 10,
  sometimes: ['a follower forwarded over 4 MiB at once'],
  async holds(scenario, bench, saw) {
    const { stdout } = await bench.etcdsim('run', bench.save(scenario), '--format', 'json');
    const { errors, operations } = JSON.parse(stdout).metrics;
    const { cluster, client, workload } = scenario;
    expect({ errors: errors.value, operations: operations.value }).toEqual({ errors: 0, operations: workload.count });
    const isForwarded = typeof client.balancer === 'object' && client.balancer.to !== cluster.leader;
    saw('a follower forwarded over 4 MiB at once', isForwarded && workload.count <= 80);
  },
});
