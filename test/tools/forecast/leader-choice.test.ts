/*
 * Compares the default forecaster with plain pick leader in clusters whose members differ. It uses some of the random
 * cases from scripts/leader-choice.ts, and a few fixed cases.
 */

// @module-tag long
import { describe, expect, test } from 'vitest';
import { type CaseScenario, drawCase, scoreCase } from '../../../scripts/leader-choice/cases.ts';
import { Streams } from '../../../src/engine/index.ts';
import * as library from '../../../src/index.ts';

/** The default forecaster's mean latency, or start-up time, divided by pick leader's. */
function ratioOf(scenario: CaseScenario): number {
  const [plain, forecast] = ['pick-leader', 'pick-leader-forecast'].map(
    (balancer) => scoreCase(library, scenario, { balancer, replications: 1 }).score,
  );
  return forecast! / plain!;
}

// Packet loss is left out, since single runs with it differ severalfold by chance.
test('the forecaster beats `pick-leader` in at least five random cases and is never over 10 % slower', {
  tags: 'slow',
}, () => {
  const names = Array.from({ length: 18 }, (_, i) => `development-${i + 1}`);
  const cases = names.map((name) => drawCase(name, new Streams(name).stream('case')));
  const ratios = cases
    .filter(({ traits }) => traits.trouble !== 'packet loss')
    .map(({ scenario }) => ({ name: scenario.name, ratio: ratioOf(scenario) }));
  expect(ratios.filter(({ ratio }) => ratio > 1.1)).toEqual([]);
  expect(ratios.filter(({ ratio }) => ratio < 0.9).length).toBeGreaterThanOrEqual(5);
});

const REQUESTS = {
  workload: { kind: 'open-loop', operations: { put: 1, lget: 1 }, rate: '12/s' },
  client: { 'request-timeout': '5s' },
  stop: { after: '3m' },
};

function runWith(scenario: object, balancer: object = {}) {
  const client = { ...REQUESTS.client, balancer: { name: 'pick-leader-forecast', ...balancer } };
  const { result } = library.runScenario(library.parseScenario(JSON.stringify({ ...scenario, client })));
  const successors = result.timeline.flatMap(({ text }) => /leadership goes to (\w+)/.exec(text)?.[1] ?? []);
  return { result, successors };
}

describe('when the leader m1 is slow for 10 s and m3 is closer to the client than m2', () => {
  const scenario = {
    ...REQUESTS,
    name: 'passing-delay',
    cluster: { members: 3, leader: 'm1' },
    network: {
      zones: {
        rtt: { a: { b: '40ms', c: '20ms' }, b: { c: '30ms' } },
        of: { m1: 'a', m2: 'b', m3: 'c', client1: 'a' },
      },
    },
    faults: [{ at: '11s', action: 'egress-delay', target: 'm1', delay: '300ms', for: '10s' }],
  };

  test.each([
    [{}, ['m3', 'm1']],
    [{ choose: 'next' }, ['m2', 'm1']],
    [{ cooldown: '1h' }, ['m3']],
  ])('the forecaster configured with %j transfers leadership to %j', (options, successors) => {
    expect(runWith(scenario, options).successors).toEqual(successors);
  });

  test('with `move: always`, the forecaster picks the next member unless `choose` is set', () => {
    expect(runWith(scenario, { move: 'always' }).successors[0]).toBe('m2');
    expect(runWith(scenario, { move: 'always', choose: 'lowest-cost' }).successors[0]).toBe('m3');
  });
});

describe('with a member and an API server in each of three regions, and no fault', () => {
  const [europe, america, australia] = ['eu-west-1', 'us-east-1', 'ap-southeast-2'];
  const of = { m1: europe, m2: america, m3: australia, client1: australia, client2: europe, client3: america };

  test.each(['3.5', '3.7'])('the forecaster keeps the best leader despite false alarms on etcd %s', (version) => {
    const cluster = { members: 3, version, leader: 'm2', apiservers: 3 };
    const { result, successors } = runWith({
      ...REQUESTS,
      name: 'regions',
      cluster,
      network: { zones: { rtt: 'aws-regions', of } },
    });
    expect(result.metrics.forecast_false_alarms!.value).toBeGreaterThan(10);
    expect(successors).toEqual([]);
  });
});

test('an API server that starts between two scrapes finds the leader at once, and is about as fast as with `pick-leader`', () => {
  const start = {
    name: 'start',
    cluster: { members: 3, leader: 'm1' },
    network: { zones: { rtt: { a: { b: '20ms' } }, of: { m1: 'a', m2: 'a', m3: 'b', client1: 'a' } } },
    workload: { kind: 'kube-apiserver-init', version: '1.34' },
    stop: { after: '1m' },
  };
  expect(ratioOf(start)).toBeLessThan(1.03);
  expect(runWith(start).result.metrics.request_share_m1!.value).toBeGreaterThan(0.95);
});
