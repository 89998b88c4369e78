import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { RULES } from '../../scripts/docs/published-rules.ts';
import { RULE_SWEEPS } from '../../scripts/docs/rule-sweeps.ts';
import { togetherOf, verdictOn } from '../../scripts/docs/rule-verdict.ts';
import { figuresOf, judged } from '../../scripts/docs/rules.ts';
import { runScenario } from '../../src/run/index.ts';
import { suites } from '../../src/tools/reproduce/index.ts';
import { shippedScenario } from '../../src/tools/reproduce/runner.ts';

/* Tests how the verdicts in docs/studies/rules.md are derived, and whether the page's claims match the results. */

const SCENARIOS = fileURLToPath(new URL('../../scenarios/rules/', import.meta.url));

/** Judges a rule that allows at most (or at least) `limit`. `fine` lists the quantities at which the cluster is healthy. */
function verdict(limit: number, fine: readonly number[], isAtLeast = false): ReturnType<typeof verdictOn> {
  const outcomes = [1, 2, 5, 10, 20, 50].map((quantity) => ({
    quantity,
    isAllowed: isAtLeast ? quantity >= limit : quantity <= limit,
    isFine: fine.includes(quantity),
  }));
  return verdictOn(outcomes, { isAtLeast });
}

describe('a verdict on a rule', () => {
  it('is "holds" if problems begin just beyond the limit', () => {
    expect(verdict(10, [1, 2, 5, 10])).toEqual({ verdict: 'holds', fineUpTo: 10 });
    expect(verdict(10, [10, 20, 50], true)).toEqual({ verdict: 'holds', fineUpTo: 10 });
  });

  it('is "too careful" if the cluster is healthy at twice the maximum or half the minimum', () => {
    expect(verdict(10, [1, 2, 5, 10, 20])).toEqual({ verdict: 'too careful', fineUpTo: 20 });
    expect(verdict(10, [5, 10, 20, 50], true)).toEqual({ verdict: 'too careful', fineUpTo: 5 });
  });

  it('is "too loose" if problems occur within the limit', () => {
    expect(verdict(10, [1, 2, 5])).toEqual({ verdict: 'too loose', fineUpTo: 5 });
    expect(verdict(10, [])).toEqual({ verdict: 'too loose', fineUpTo: undefined });
  });

  it('is "too careful" if following the rule causes problems', () => {
    expect(verdict(10, [1, 2, 5], true)).toEqual({ verdict: 'too careful', fineUpTo: 1 });
  });

  it('is "depends" if the conditions lead to different verdicts', () => {
    expect(togetherOf([{ verdict: 'holds' }, { verdict: 'holds' }])).toBe('holds');
    expect(togetherOf([{ verdict: 'holds' }, { verdict: 'too loose' }])).toBe('depends');
  });
});

describe.each(RULES.map((rule) => [rule.says, rule] as const))('the rule "%s"', (_, rule) => {
  it('has an explanation that agrees with results/rules/', () => {
    const at = figuresOf(judged(rule));
    expect(rule.because.length).toBeGreaterThan(0);
    expect(rule.because.filter(([, isTrue]) => !isTrue(at)).map(([sentence]) => sentence)).toEqual([]);
  });

  it('refers only to suites that exist', () => {
    expect(suites.map(({ name }) => name)).toEqual(expect.arrayContaining([...rule.checkedWith]));
  });
});

describe('scenarios/rules/', () => {
  function metricsOf(name: string, set: Readonly<Record<string, string>>) {
    const { metrics } = runScenario(shippedScenario(`rules/${name}`, set), {
      replication: 0,
      document: {},
      version: 'test',
    }).result;
    return (metric: string) => metrics[metric]!.value;
  }

  it('contains exactly the scenarios whose results are stored', () => {
    const files = readdirSync(SCENARIOS)
      .filter((file) => file.endsWith('.yaml'))
      .map((file) => file.replace('.yaml', ''));
    expect(Object.keys(RULE_SWEEPS).sort()).toEqual(files.sort());
  });

  it('shows that network delay slows down API calls without changing the leader', { tags: 'long' }, () => {
    const [near, far] = ['1ms', '100ms'].map((delay) =>
      metricsOf('round-trip-time', {
        'network.members.egress.delay': delay,
        'workload.nodes': '20',
        'stop.after': '10s',
      }),
    );
    expect(far!('api_latency_median')).toBeGreaterThan(10 * near!('api_latency_median'));
    expect(far!('leader_changes')).toBe(0);
  });

  it('shows that disk stalls appear in the commit p99, but not in the fsync p99', { tags: 'long' }, () => {
    const disk = '{ fsync: 1ms, slow-phases: { fsync: 900ms, between: 5s, lasting: 3s } }';
    const metric = metricsOf('slow-disk', { 'cluster.disk': disk });
    expect(metric('fsync_p99_m2')).toBeLessThan(25);
    expect(metric('commit_p99_m2')).toBeGreaterThan(250);
  });
});
