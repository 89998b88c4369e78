// @module-tag slow
/* In a steady workload, moving a fault to a later time does not change its mean effect, whatever timers the balancer has. */
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { balancer, parseScenario, runScenario } from '../../src/index.ts';
import { balancers } from '../../src/model/client/index.ts';
import { property } from './property.ts';

const REPLICATIONS = 12;

/**
 * Sends every request to the leader, and polls for the leader once per `period`. With `tick`, it checks the clock on a
 * shorter timer.
 */
const poller = balancer({
  name: 'poller',
  summary: 'polls for the leader',
  options: {
    period: { type: 'duration', default: '30s', help: 'time between polls' },
    tick: { type: 'duration', optional: 'the period', help: 'time between looks at the clock' },
  },
  shared(env) {
    const { periodUs, tickUs = periodUs } = env.options;
    const view = { leader: '', polledUs: Number.NEGATIVE_INFINITY };
    const tick = () => {
      env.after(tickUs, tick);
      if (env.nowUs - view.polledUs < periodUs) return;
      view.polledUs = env.nowUs;
      for (const endpoint of env.endpoints) {
        env.askStatus(endpoint, 1_000_000, (outcome) => {
          if (outcome.kind === 'status') view.leader = outcome.leader ?? view.leader;
        });
      }
    };
    tick();
    return view;
  },
  newPicker: (ready, _env, view) => ({
    pick: () => ({ kind: 'complete', subconnection: ready.find((each) => each.endpoint === view.leader) ?? ready[0] }),
  }),
});

const PUTS = { kind: 'open-loop', operations: 'put', rate: '10/s', timeout: '1s' };
const KUBERNETES = { kind: 'kubernetes', nodes: 0, probe: { updates: '3/s' } };

const cases = fc.record({
  members: fc.constantFrom(3, 5),
  delayMs: fc.constantFrom(1, 10, 30),
  /** Later than weighted round robin's blackout period and outlier detection's first interval. */
  atSec: fc.integer({ min: 12, max: 16 }),
  laterSec: fc.constantFrom(1.5, 2.5, 3.5),
});

interface Subject {
  readonly client: object;
  readonly workload?: object;
  /** How long the leader hangs. */
  readonly hangSec?: number;
  /** Multiplies the drawn time shift, for balancers with a long poll interval. */
  readonly scale?: number;
}

function holdsFor(title: string, { client, workload = PUTS, hangSec = 12, scale = 1 }: Subject): void {
  property(`the mean impact of a hung leader does not depend on when it hangs: ${title}`, {
    of: cases,
    cases: 1,
    sometimes: ['writes stopped'],
    async holds({ members, delayMs, atSec, laterSec }, _bench, saw) {
      const [early, late] = [atSec, atSec + scale * laterSec].map((faultSec) => {
        const text = JSON.stringify({
          name: 'shift',
          cluster: { members, leader: 'm1' },
          network: { members: { egress: { delay: `${delayMs}ms` } } },
          client,
          workload,
          faults: [{ at: `${faultSec}s`, action: 'pause', target: 'leader', for: `${hangSec}s` }],
          stop: { after: `${faultSec + hangSec + 3}s` },
        });
        const scenario = parseScenario(text, { plugIns: [poller] });
        return Array.from({ length: REPLICATIONS }, (_, replication) => runScenario(scenario, { replication }).result);
      });
      for (const metric of workload === PUTS ? ['no_writes', 'errors'] : ['no_writes']) {
        const [one, other] = [early!, late!].map((runs) => estimate(runs.map(({ metrics }) => metrics[metric]!.value)));
        const allowed = 3 * Math.hypot(one!.standardError, other!.standardError) + 0.05 * one!.mean;
        expect(Math.abs(one!.mean - other!.mean), `${metric}: ${one!.mean}, ${other!.mean}`).toBeLessThan(allowed);
        saw('writes stopped', metric === 'no_writes' && one!.mean > 0.5);
      }
    },
  });
}

function estimate(values: readonly number[]) {
  const mean = values.reduce((sum, each) => sum + each) / values.length;
  const variance = values.reduce((sum, each) => sum + (each - mean) ** 2, 0) / (values.length - 1);
  return { mean, standardError: Math.sqrt(variance / values.length) };
}

for (const { name } of balancers) holdsFor(name, { client: { balancer: name } });

const LONG_PERIOD = { hangSec: 32, scale: 3 };
holdsFor('a plug-in that polls every 30 s', { client: { balancer: 'poller' }, ...LONG_PERIOD });
holdsFor('a plug-in that counts ticks up to 20 s', {
  client: { balancer: { name: 'poller', period: '20s', tick: '1s' } },
  ...LONG_PERIOD,
});
holdsFor('a long poll interval under Kubernetes', {
  client: { balancer: { name: 'pick-leader', 'poll-interval': '30s' } },
  workload: KUBERNETES,
  ...LONG_PERIOD,
});
