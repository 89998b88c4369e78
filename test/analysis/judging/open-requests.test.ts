/* An upper bound on a latency must also hold if the requests that are open at the end of the run count, however young they are. */

import { describe, expect, test } from 'vitest';
import { drillMetrics } from '../../../src/analysis/drills/metrics.ts';
import { type Assertion, readAssertion } from '../../../src/analysis/judging/assertions.ts';
import { failedRuns } from '../../../src/analysis/judging/judgement.ts';
import { withFailureBounds } from '../../../src/analysis/judging/lost-work.ts';
import { valuesOf } from '../../../src/analysis/verify/observed.ts';
import type { Replication, Study } from '../../../src/host/jobs/study.ts';
import type { RequestKind } from '../../../src/model/workload/index.ts';
import { requestKind } from '../../../src/model/workload/latency-record.ts';
import { impactOf } from '../../../src/run/impact/impact.ts';
import { Measurements } from '../../../src/run/measuring/measurements.ts';
import type { RunResult } from '../../../src/run/result.ts';
import { type VariantPlan, VariantRunner } from '../../../src/tools/limit/variant-runner.ts';
import { checkAssertions } from '../../../src/tools/verify/assertions.ts';
import type { Trial } from '../../../src/tools/verify/real/trial.ts';
import { invokeOn } from '../../cli/invoke-scenario.ts';
import { PUTS, resolved } from '../../run/scenarios.ts';
import { sentAt, steadily, USUAL } from '../drills/requests.ts';

const assertionsOf = (...texts: readonly string[]): readonly Assertion[] =>
  withFailureBounds(texts.map((text) => readAssertion(text, { failures: ['leader-dies'] }) as Assertion));

/** Why the first assertion fails; undefined if it passes. */
function failureOf(metrics: RunResult['metrics'], ...texts: readonly string[]): string | undefined {
  return failedRuns(assertionsOf(...texts)[0]!, [{ metrics }])[0]?.finding.kind;
}

test('an overloaded leader fails its bounds, and the verdict counts its open requests', { tags: 'long' }, async () => {
  const scenario = `name: busy
cluster: { leader: m1, disk: ssd, cpu: { cores: 2, speed: 0.3 } }
network: { members: { egress: { delay: 5ms } } }
client: { balancer: pick-leader }
workload:
  kind: mixed
  load: 5
  streams:
    writes: { operation: put, prefix: /pods/, keys: 500, value-size: 10kB, rate: 20/s }
    lists: { operation: list, prefix: /pods/, keys: 500, value-size: 10kB, rate: 10/s, connections: 30 }
    watchers: { operation: watch, prefix: /pods/, callers: 100, connections: 100, previous-values: true }
stop: { after: 5s }
expect: [errors = 0, wait_p95 < 2500ms, latency_lists_p99 < 3200ms]`;
  const { text } = await invokeOn('run', scenario, '--jobs', '1');
  expect(text).toContain('2 failed | 1 passed');
  expect(text).toMatch(
    /failed: wait_p95 < 2500ms \S+ ms in the run, including the time that open requests have waited/,
  );
  expect(text).toMatch(/ 2\d\d requests took over 500 ms\..* When the run ended, 2\d\d were still open/);
});

test('requests that are about to fail do not count, if failures are accepted', { tags: 'long' }, async () => {
  const scenario = `name: accepted-failures
cluster: { leader: m1 }
client: { balancer: round-robin, request-timeout: 500ms }
workload: { kind: open-loop, operations: put, rate: 50/s }
faults: [{ at: 1s, action: partition, target: m3 }]
stop: { after: 5s }
expect: [put_latency_p99 < 100ms, failed_request_share < 40%]`;
  const { exitCode, stdout } = await invokeOn('run', scenario, '--jobs', '1', '--format', 'json');
  expect(JSON.parse(stdout).metrics.put_latency_p99.withOpen).toBeGreaterThan(100);
  expect(exitCode).toBe(0);
});

describe('a latency that open requests would raise', () => {
  const latency = { value: 10, unit: 'ms', withOpen: 400 };
  const withErrors = (count: number) => ({
    ...Object.fromEntries(['put_latency_p99', 'wait_p99', 'api_latency_p99'].map((name) => [name, latency])),
    errors: { value: count, unit: 'count' },
    failed_request_share: { value: count / 1000, unit: 'ratio' },
    failed_api_call_share: { value: count / 1000, unit: 'ratio' },
  });

  test.each([
    ['put_latency_p99 < 100ms', 'errors = 0', 0, 'open'],
    ['put_latency_p99 < 100ms', 'errors < 500', 0, 'open'],
    ['put_latency_p99 < 100ms', 'errors < 500', 200, undefined],
    ['put_latency_p99 < 100ms', 'leader_changes = 0', 1, 'open'],
    // These latencies include the requests that fail.
    ['wait_p99 < 100ms', 'errors < 500', 200, 'open'],
    ['api_latency_p99 < 100ms', 'failed_api_call_share < 50%', 200, 'open'],
    ['put_latency_p99 < 500ms', 'errors = 0', 0, undefined],
    ['put_latency_p99 > 100ms', 'errors = 0', 0, 'value'],
  ])('%s, beside %s and with %i errors, has the failure %s', (bound, other, errors, expected) => {
    expect(failureOf(withErrors(errors), bound, other)).toBe(expected);
  });

  test.each([
    ['put_latency_p99 < 100ms', 0, 400],
    ['put_latency_p99 < 500ms', 0, 400],
    ['put_latency_p99 < 500ms', 200, 10],
    ['put_latency_p99 > 1ms', 0, 10],
  ])('limit reads %s, with %i accepted errors, as %i ms', (bound, errors, expected) => {
    const plan = { assertions: assertionsOf(bound, 'errors < 500') } as VariantPlan;
    const runs = [{ metrics: withErrors(errors) }] as unknown as Replication[];
    expect(new VariantRunner({} as Study, plan).judgeRuns([], runs).readings[0]!.worst).toBe(expected);
  });
});

const PUT = requestKind('put', 'w');

test.each<[string, RequestKind, readonly string[]]>([
  ['a request that was sent', PUT, ['latency_w', 'put_latency', 'wait']],
  ["an operation in its stream's queue", { ...PUT, isQueued: true }, ['latency_w']],
  ["a plug-in's request", { name: 'own', type: 'operation', latencies: ['*'], errors: [] }, []],
  ['a pod', { name: 'pod', type: 'pod-start', latencies: ['pod_start'], errors: [] }, []],
])('%s raises only the latencies that will include its wait', (_, kind, expected) => {
  const measurements = new Measurements();
  const latencies = ['latency_w', 'pod_start', 'put_latency', 'wait'];
  for (const latency of latencies) measurements.observe(latency, 'ms', 1);
  const metrics = measurements.metrics([], [{ kind, sinceUs: 0, waitedUs: 500_000 }]);
  expect(latencies.filter((latency) => metrics[`${latency}_max`]!.withOpen === 500)).toEqual(expected);
});

test("a drill's p99 counts the open requests", () => {
  // From 11.2 s on, no request ends. None has waited long enough to be unanswered.
  const inFlight = steadily(11_200, 12_000).map(({ sentUs }) =>
    sentAt(sentUs / 1000, { tookMs: 12_000 - sentUs / 1000, outcome: 'unanswered' }),
  );
  const run = { requests: steadily(0, 11_200), inFlight, electedUs: [], injectionUs: 11_000_000, endUs: 12_000_000 };
  const metrics = drillMetrics({ drill: 'leader-dies' }, impactOf(run, USUAL));
  expect(failureOf(metrics, 'drill.leader-dies.p99 < 700ms')).toBe('open');
  expect(failureOf(metrics, 'drill.leader-dies.p99 < 800ms')).toBeUndefined();
});

test("a trial's latency counts the open requests", () => {
  const put = { kind: 'put', isWrite: true, error: undefined };
  const trial = {
    requests: [
      { ...put, sentUs: 0, endedUs: 2000 },
      { ...put, sentUs: 500_000, endedUs: undefined },
    ],
    history: [],
    electedUs: [],
    injectionsUs: [],
    endUs: 1_000_000,
  } as unknown as Trial;
  const plan = { scenario: resolved(PUTS), expect: ['put_latency_max < 400ms', 'put_latency_max < 600ms'] };
  expect(checkAssertions(plan, [{ trial, values: valuesOf(trial, undefined), bounds: {} }])).toMatchObject([
    { status: 'failed', detail: 'measured 500 ms, with the open requests' },
    { status: 'passed' },
  ]);
});
