// @module-tag slow

/*
 * Searches for clusters that are worse off with leader-proxy than with direct round robin, on paired seeds. For 400 clusters:
 *
 *   npm run properties -- 100 test/properties/proxy-harm.test.ts
 *
 * A call is *bad* if it fails, gets no response or takes over 1 s. Each kind of case that `isListed` excuses has a row in
 * docs/guides/leader-proxy.md#where-it-is-worse.
 */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { Observations, parseScenario, runScenario } from '../../src/index.ts';
import { property } from './property.ts';

const oneOf = fc.constantFrom;
const CALLS_PER_SEC = 12;

const FAULTS = fc.oneof(
  fc.record({ action: oneOf('crash', 'stop', 'pause', 'power-off') }),
  fc.record({
    action: oneOf('partition'),
    from: oneOf('peers', 'clients', 'all'),
    direction: oneOf('both', 'in', 'out'),
  }),
  fc.record({ action: oneOf('cut-link'), direction: oneOf('both', 'in', 'out') }),
  fc.record({ action: oneOf('slow-disk'), extra: oneOf('50ms', '200ms', '600ms', '2s') }),
  fc.record({ action: oneOf('egress-delay'), delay: oneOf('50ms', '150ms', '400ms', '1500ms') }),
  fc.record({ action: oneOf('packet-loss', 'message-loss'), ratio: oneOf(0.03, 0.1, 0.3) }),
);
const TIMES = fc.record({
  target: oneOf('m1', 'm2', 'm3'),
  at: fc.integer({ min: 2000, max: 12_000 }).map((ms) => `${ms}ms`),
  for: oneOf('1s', '4s', '15s'),
});

const CLUSTERS = fc.record({
  seed: fc.nat(1000),
  cluster: fc.record({
    members: oneOf(3, 3, 5),
    apiservers: oneOf(1, 3),
    leader: oneOf('m1', 'm2'),
    topology: oneOf('external', 'stacked'),
    version: oneOf('3.5', '3.6'),
  }),
  network: fc.record({
    zones: fc.record({ rtt: oneOf('1ms', '4ms', '20ms', '80ms'), spread: oneOf(['a', 'b', 'c'], ['a', 'b']) }),
  }),
  faults: fc.array(
    fc.tuple(FAULTS, TIMES).map(([what, when]) => ({ ...what, ...when })),
    { minLength: 1, maxLength: 2 },
  ),
});

type Drawn = typeof CLUSTERS extends fc.Arbitrary<infer Value> ? Value : never;

function badCalls(drawn: Drawn, routing: object): number {
  const client = { ...routing, endpoints: Array.from({ length: drawn.cluster.members }, (_, i) => `m${i + 1}`) };
  const rate = `${CALLS_PER_SEC / 2}/s`;
  const workload = { kind: 'kubernetes', version: '1.34', nodes: 0, probe: { updates: rate, lists: rate } };
  const document = { name: 'harm', ...drawn, client, workload, stop: { after: '35s' } };
  const observations = new Observations();
  /** When each call was sent that has not succeeded in time. */
  const bad = new Map<number, number>();
  observations.subscribe('api', (event) => {
    if (event.kind === 'api-call-sent') {
      if (event.caller === 'probe') bad.set(event.id, event.atUs);
    } else if (event.failure === undefined && event.atUs - (bad.get(event.id) ?? 0) <= 1_000_000) bad.delete(event.id);
  });
  runScenario(parseScenario(JSON.stringify(document)), { observations });
  return bad.size;
}

/** Election times vary randomly by about a second, so two seconds' worth of calls is not a clear difference. */
const isClearlyWorse = (bad: number, baseline: number): boolean => bad > 1.25 * baseline + 2 * CALLS_PER_SEC;

/** A slow disk at the leader slows all members alike, so none is avoided. After another fault, any member may lead. */
function isListed({ cluster, faults }: Drawn): boolean {
  const mayLead = (target: string): boolean =>
    target === cluster.leader || faults.some((each) => each.target === cluster.leader);
  return faults.some(({ action, target }) => action === 'slow-disk' && mayLead(target));
}

property('neither proxy policy is clearly worse than round robin, except in the documented cases', {
  of: CLUSTERS.filter((drawn) => !isListed(drawn)),
  cases: 4,
  sometimes: ['round robin is clearly worse'],
  async holds(drawn, _bench, saw) {
    const direct = badCalls(drawn, { balancer: 'round-robin' });
    for (const balancer of ['follow-leader', 'nearest-healthy']) {
      const proxied = badCalls(drawn, { balancer, proxy: true });
      expect(isClearlyWorse(proxied, direct), `${balancer}: ${proxied} bad calls against ${direct}`).toBe(false);
      saw('round robin is clearly worse', isClearlyWorse(direct, proxied));
    }
  },
});

it('the comparison with round robin flags a policy that keeps using a hung member', () => {
  const drawn: Drawn = {
    seed: 1,
    cluster: { members: 3, apiservers: 1, leader: 'm2', topology: 'external', version: '3.6' },
    network: { zones: { rtt: '4ms', spread: ['a', 'b', 'c'] } },
    faults: [{ action: 'pause', target: 'm1', at: '2s', for: '15s' }],
  };
  expect(isClearlyWorse(badCalls(drawn, { balancer: 'pick-first', proxy: true }), badCalls(drawn, {}))).toBe(true);
});
