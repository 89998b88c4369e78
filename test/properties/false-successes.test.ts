// @module-tag long
/*
 * A failure must never look like a success, whichever command reports it. Each property holds an assertion, a drill, the metric
 * `recovery` or a verdict against what the clients of the same run went through.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { max, sum } from 'd3-array';
import type { Arbitrary } from 'fast-check';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { INJECTION_US } from '../../src/analysis/drills/plan.ts';
import { amountOf, WHOLE_RUN } from '../../src/analysis/judging/experiments/damage.ts';
import { verdictOf } from '../../src/explain/verdict/verdict.ts';
import { Observations } from '../../src/model/observations.ts';
import { runScenario } from '../../src/run/run.ts';
import { emptyFolder } from '../cli/invoke.ts';
import { OPTIONS, resolved } from '../run/scenarios.ts';
import { inspectedRun } from './inspected-run.ts';
import { property } from './property.ts';
import { ALL_WORKLOADS, faultOf, isValid, scenarios, type Written } from './scenarios.ts';

const oneOf = fc.constantFrom;
const MEMBERS = ['m1', 'm2', 'm3'];

/** The settings for a one-way delay, with timeouts that let a leader stay in office. */
function distant(delayMs: number, cluster: Written = {}): Written {
  const raft = delayMs >= 100 ? { raft: { 'heartbeat-interval': '500ms', 'election-timeout': '5s' } } : {};
  return {
    name: 'drawn',
    'allow-quorum-loss': true,
    cluster: { leader: 'm1', ...cluster, ...raft },
    network: { members: { egress: { delay: `${delayMs}ms` } } },
    stop: { after: '8s' },
  };
}

/** Any small scenario. A recording is left out, since some of these runs have no folder. */
const anyScenario = (faults: { readonly minLength?: number; readonly maxLength: number }): Arbitrary<Written> =>
  scenarios({ workloads: ALL_WORKLOADS.filter((kind) => kind !== 'trace-replay'), faults });

/** A stream whose operations queue for one caller. It uses a part of that caller's capacity, or more than all of it. */
const queueing: Arbitrary<Written> = fc
  .record({
    delayMs: oneOf(5, 20, 150, 500),
    operation: oneOf('put', 'get', 'update'),
    load: oneOf(0.3, 0.7, 0.9, 1.5),
  })
  .map(({ delayMs, operation, load }) => {
    const serviceMs = (operation === 'update' ? 9 : 4.5) * delayMs + 2;
    const rate = `${((1000 * load) / serviceMs).toFixed(2)}/s`;
    return { ...distant(delayMs), workload: { kind: 'mixed', streams: { only: { operation, rate, callers: 1 } } } };
  });

/** A busy stream, beside a quiet one that depends on a single member. */
const PINNED: Written = {
  ...distant(1),
  workload: {
    kind: 'mixed',
    streams: {
      busy: { operation: 'put', rate: '200/s', to: 'm1' },
      quiet: { operation: 'get', rate: '1/s', arrivals: 'even', to: 'm3' },
    },
  },
};

const outage = fc.record(
  {
    at: oneOf('2s', '5s'),
    action: oneOf('pause', 'crash', 'power-off'),
    target: oneOf('leader', 'm3'),
    for: oneOf('2s', '6s'),
  },
  { requiredKeys: ['at', 'action', 'target'] },
);

const behindLoadBalancer = (delayMs: number, more: Written = {}): Written => ({
  ...distant(delayMs, { apiservers: 3 }),
  workload: { kind: 'kubernetes', nodes: 2, probe: { updates: '2/s' } },
  ...more,
});

property('a bound on user_latency does not pass if the load balancer refused every call', {
  of: fc
    .tuple(oneOf(0, 150, 250, 400, 500), fc.array(faultOf(MEMBERS), { maxLength: 1 }))
    .map(([delayMs, faults]) => behindLoadBalancer(delayMs, { faults }))
    .filter(isValid),
  cases: 3,
  examples: [behindLoadBalancer(400), behindLoadBalancer(0)],
  sometimes: ['every call was refused', 'the bound passed'],
  async holds(scenario, bench, saw) {
    const args = ['--expect', 'user_latency_p99 < 1s', '--format', 'json'];
    const { exitCode, stdout } = await bench.etcdsim('run', bench.save(scenario), ...args);
    const { metrics, timeline } = JSON.parse(stdout);
    const refused = metrics['user_calls_failed: update unreachable']?.value;
    saw('the bound passed', exitCode === 0);
    // Only the refused calls are missing from user_latency, and none is missing from api_latency.
    const count = (metric: string): number => metrics[metric]?.value ?? 0;
    expect(count('user_calls') - count('user_latency_count')).toBeLessThanOrEqual(count('api_calls_refused'));
    expect(count('api_latency_count')).toBe(count('api_calls'));
    if (refused === undefined || refused < metrics['user_calls'].value) return;

    saw('every call was refused');
    expect(exitCode).toBe(1);
    expect(metrics['user_calls_failed'].value).toBe(refused);
    expect(JSON.stringify(timeline)).toContain('load balancer');
  },
});

const oneWriter = (rate: string): Written => ({
  ...distant(5),
  workload: { kind: 'mixed', streams: { writes: { operation: 'put', rate, callers: 1 } } },
});

/** Up to this length, a queue may be the one that a run without faults has too. It is sampled only once a second, hence the margin. */
function usualQueueLength(scenario: Written, after: string): number {
  if ((scenario['workload'] as Written)['kind'] !== 'mixed') return 0;
  let longest = 0;
  inspectedRun({ ...scenario, faults: [], stop: { after } }, (run) => {
    longest = Math.max(longest, run.openRequests().filter(({ kind }) => kind.isQueued).length);
    return false;
  });
  return 2 * longest;
}

property('a drill does not say "no impact" if its failure adds unanswered requests', {
  isSlow: true,
  of: fc.record({
    scenario: fc.oneof(
      queueing,
      scenarios({ workloads: ['open-loop', 'closed-loop', 'sequential', 'mixed', 'kubernetes'] }),
    ),
    failure: oneOf('twice-the-load', 'twice-the-load', 'slow-disk', 'member-restarts'),
  }),
  cases: 4,
  examples: ['30/s', '3/s'].map((rate) => ({ scenario: oneWriter(rate), failure: 'twice-the-load' as const })),
  sometimes: ['the failure added unanswered requests', 'there was no impact'],
  async holds({ scenario, failure }, bench, saw) {
    const out = emptyFolder();
    await bench.etcdsim('drill', bench.save(scenario), '--failures', failure, '--replications', '1', '--out', out);
    const read = (file: string): string => readFileSync(join(out, file), 'utf8');
    const [row] = JSON.parse(read('drill.json'));
    if (row === undefined) return;

    // Repeat the drill's run as `run` would, and then the same time without the failure.
    const planned: readonly { path: string; value: string }[] = JSON.parse(read('manifest.json')).failures[0].set;
    const after = `${Math.round(INJECTION_US / 1e6 + row.watchedSec)}s`;
    const unansweredWith = (settings: typeof planned): number => {
      const set = Object.fromEntries(settings.map(({ path, value }) => [path, value]));
      const { metrics } = runScenario(
        resolved(JSON.stringify(scenario), { ...set, 'stop.after': after }),
        OPTIONS,
      ).result;
      return (metrics['api_calls_unanswered'] ?? metrics['unanswered']!).value;
    };
    const unanswered = unansweredWith(planned);
    const isLoad = ({ path }: { path: string }): boolean => /^workload\.(?!streams|count)/.test(path);
    const withoutFailure = [...planned.filter((each) => !isLoad(each)), { path: 'faults', value: '[]' }];
    const addsUnanswered =
      unanswered > 0 && unanswered > Math.max(unansweredWith(withoutFailure), usualQueueLength(scenario, after));
    const hasNoImpact = read('drill.txt').includes('no impact');

    saw('the failure added unanswered requests', addsUnanswered);
    saw('there was no impact', hasNoImpact);
    expect(addsUnanswered && hasNoImpact).toBe(false);
  },
});

const measuringRecovery = (scenario: Written, faults: unknown = scenario['faults']): Written => ({
  ...scenario,
  faults,
  measure: ['recovery'],
  stop: { after: '20s' },
});

/** The leader loses its power. Pick leader moves on after 5 s, and the requests until then hang for good. */
const HANGING = measuringRecovery({
  ...distant(15, { disk: 'ssd' }),
  client: { balancer: 'pick-leader' },
  workload: { kind: 'open-loop', operations: { put: 1, lget: 1 }, rate: '40/s' },
  faults: [{ at: '5s', action: 'power-off', target: 'leader' }],
});

property('recovery does not end while newly due requests still queue or go unanswered', {
  of: fc
    .oneof(
      fc
        .tuple(fc.oneof(queueing, fc.constant(PINNED)), outage)
        .map(([each, fault]) => measuringRecovery(each, [fault])),
      anyScenario({ minLength: 1, maxLength: 2 }).map((each) => measuringRecovery(each)),
    )
    .filter(isValid),
  cases: 8,
  examples: [
    HANGING,
    measuringRecovery(oneWriter('38/s'), [{ at: '5s', action: 'pause', target: 'm2', for: '6s' }]),
    measuringRecovery(PINNED, [{ at: '5s', action: 'pause', target: 'm3' }]),
  ],
  sometimes: ['requests still queued at the end', 'it recovered although earlier requests hung'],
  async holds(scenario, _bench, saw) {
    let injectionUs: number | undefined;
    const observations = new Observations();
    observations.subscribe('faults', ({ kind, atUs }) => {
      if (kind === 'fault-struck') injectionUs ??= atUs;
    });
    const { metrics, inspected, value } = inspectedRun(scenario, undefined, observations);

    // The unanswered requests are the oldest of those that are open.
    const [type, counter] =
      'api_calls' in metrics ? ['api-call', 'api_calls_unanswered'] : ['etcd-request', 'unanswered'];
    const open = inspected.openRequests().filter(({ kind }) => kind.type === type);
    const unanswered = open.toSorted((a, b) => a.sinceUs - b.sinceUs).slice(0, value(counter));
    saw(
      'requests still queued at the end',
      unanswered.some(({ kind }) => kind.isQueued),
    );
    const recovery = metrics['recovery'];
    if (recovery === undefined || recovery.isLowerBound || unanswered.length === 0) return;

    const sent = unanswered.filter(({ kind }) => !kind.isQueued);
    const charged = unanswered.length - sent.length > usualQueueLength(scenario, '20s') ? unanswered : sent;
    if (charged.length === 0) return;

    saw('it recovered although earlier requests hung');
    expect(max(charged, ({ sinceUs }) => sinceUs)).toBeLessThanOrEqual(injectionUs! + 1e6 * recovery.value + 1);
    if (scenario === HANGING) expect(recovery.value).toBeCloseTo(5, 1);
  },
});

const withJobs = (duration: string, delayMs: number, fault: Written): Written => ({
  ...distant(delayMs),
  workload: { kind: 'kubernetes', nodes: 1, jobs: '1/min', 'job-duration': duration },
  faults: [fault],
  stop: { after: '100s' },
});
const quorumLoss = { at: '10s', action: 'partition', target: 'leader', for: '30s' };

property('the failed calls and the lost leases in a verdict are those of the metrics', {
  isSlow: true,
  of: fc
    .oneof(
      { weight: 6, arbitrary: anyScenario({ maxLength: 2 }) },
      fc.tuple(oneOf(250, 500), outage).map(([delayMs, fault]) => behindLoadBalancer(delayMs, { faults: [fault] })),
      fc.tuple(oneOf('1m', '10m', '15m'), oneOf(0, 100), outage).map((drawn) => withJobs(...drawn)),
    )
    .filter(isValid),
  cases: 8,
  examples: [withJobs('11m', 0, { ...quorumLoss, action: 'pause' })],
  sometimes: ['calls failed', 'a lease was lost'],
  async holds(scenario, _bench, saw) {
    const settings = resolved(JSON.stringify(scenario));
    const { summary, result } = runScenario(settings, { ...OPTIONS, summary: {} });
    const { answer, reason } = verdictOf({ settings, summary: summary! });
    const verdict = `${answer} ${reason}`;
    const total = (pattern: RegExp): number =>
      sum(Object.entries(result.metrics), ([name, { value }]) => (pattern.test(name) ? value : 0));

    // The verdict takes its counts from the summary.
    const failed = total('api_calls' in result.metrics ? /^api_calls_failed$/ : /^errors$/);
    saw('calls failed', failed > 0);
    expect(amountOf(summary!, { kind: 'failed', window: WHOLE_RUN }), verdict).toBe(failed);
    expect(/(?<!No (?:API )?)(?:request|call)s? failed\./.test(verdict), verdict).toBe(failed > 0);

    const losses = summary!.moments.filter(({ kind, atUs }) => kind === 'component-lost-lease' && atUs >= 0).length;
    saw('a lease was lost', losses > 0);
    if ('api_calls' in result.metrics) expect(losses, verdict).toBe(total(/^leases_lost$/));
    if (/could not renew its lease|leases? w(?:as|ere) lost/.test(verdict)) {
      expect(total(/^leases_lost/), verdict).toBeGreaterThan(0);
    }
  },
});
