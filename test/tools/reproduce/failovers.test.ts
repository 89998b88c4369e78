// @module-tag long
import { describe, expect, it } from 'vitest';
import { runScenario } from '../../../src/run/index.ts';
import { kolmogorovSmirnov, kolmogorovSmirnovLimit } from '../../../src/run/statistics/statistics.ts';
import { runSuite, shippedScenario } from '../../../src/tools/reproduce/runner.ts';
import { REPEATED_KILLS } from '../../../src/tools/reproduce/suites/leader-kill.ts';
import { paused } from '../../../src/tools/reproduce/suites/paused.ts';

function metricsOf(name: string, set: Readonly<Record<string, string>>, replication: number) {
  const scenario = shippedScenario(`reproduce/${name}`, set);
  return runScenario(scenario, { replication, document: {}, version: 'test' }).result.metrics;
}

describe('a sequential client when the leader is killed', () => {
  it('either resumes without errors after the election or waits for its full request timeout', () => {
    let lost = 0;
    let runs = 0;
    for (const at of ['1000ms', '1150ms', '1300ms', '1450ms']) {
      for (let replication = 0; replication < 8; replication++) {
        const metrics = metricsOf('leader-kill', { 'faults[0].at': at }, replication);
        const gapMs = metrics['longest_gap']!.value;
        const errors = metrics['errors']!.value;
        runs++;
        if (gapMs >= 5000) {
          lost++;
          expect(errors).toBeGreaterThanOrEqual(1);
          expect(gapMs).toBeLessThan(5700);
        } else {
          expect(errors).toBe(0);
          expect(gapMs).toBeGreaterThan(metrics['after_fault_new_leader']!.value);
          expect(gapMs).toBeLessThan(metrics['after_fault_new_leader']!.value + 600);
        }
      }
    }
    expect(lost / runs).toBeGreaterThan(0.4);
    expect(lost / runs).toBeLessThan(0.95);
  });
});

describe('elections after the leader was killed', () => {
  it('match the distribution of 330 elections measured on real etcd', { tags: 'slow' }, () => {
    const set = {
      'network.members.egress.delay': '0ms',
      // The same workload as in the measurement.
      workload: '{kind: open-loop, operations: put, rate: 20/s, arrivals: even, timeout: 5s}',
      'stop.after': '9s',
    };
    const runs = Array.from({ length: 150 }, (_, replication) => metricsOf('leader-kill', set, replication));
    const compare = (metric: string, measured: readonly number[]) => {
      const simulated = runs.map((metrics) => metrics[metric]!.value);
      expect(kolmogorovSmirnov(simulated, measured)).toBeLessThan(
        kolmogorovSmirnovLimit(simulated.length, measured.length),
      );
    };
    compare(
      'after_fault_first_candidate',
      REPEATED_KILLS.map(({ candidateMs }) => candidateMs),
    );
    compare(
      'after_fault_terms_to_leader',
      REPEATED_KILLS.map(({ terms }) => terms),
    );
  });
});

describe('the leader after a sudden increase in network delay', () => {
  const stands = (delay: string, replication: number): boolean => {
    const set = Object.fromEntries([0, 1, 2].map((i) => [`faults[${i}].delay`, delay]));
    return metricsOf('stability', set, replication)['after_fault_step_downs']!.value === 0;
  };

  it('never steps down at a one-way delay of 300 ms, but usually does at 750 ms', { tags: 'slow' }, () => {
    const runs = Array.from({ length: 6 }, (_, replication) => replication);
    expect(runs.every((replication) => stands('300ms', replication))).toBe(true);
    expect(runs.filter((replication) => stands('750ms', replication)).length).toBeLessThan(3);
  });
});

describe('the suite for paused members', () => {
  it('matches all measurements except one known miss', { tags: 'slow' }, async () => {
    const { rows, figures } = await runSuite(paused);
    expect(rows.filter(({ status }) => status !== 'ok')).toMatchObject([{ measured: 0.7, status: 'known' }]);
    expect(rows).toHaveLength(22);
    expect(figures).toHaveLength(1);
  });
});
