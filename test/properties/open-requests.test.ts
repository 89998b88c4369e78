// @module-tag long
/*
 * A bound on a latency counts the requests that are open at the end of the run, with the time that they have waited. The oracle is a
 * longer run of the same scenario, which shows how long each of those requests really took.
 */
import { max, mean, quantile } from 'd3-array';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { failedRuns } from '../../src/analysis/judging/judgement.ts';
import { runScenario } from '../../src/run/index.ts';
import { RequestTracker } from '../../src/run/measuring/request-tracker.ts';
import { OPTIONS, resolved } from '../run/scenarios.ts';
import { property } from './property.ts';

const oneOf = fc.constantFrom;
const [SHORT_SEC, LONG_SEC] = [3, 12];
/** Allows for rounding errors in a mean. */
const MARGIN_MS = 1e-6;

const stream = fc
  .tuple(
    oneOf('put', 'create', 'update', 'delete', 'get'),
    oneOf<object>({ 'think-time': '50ms' }, { rate: '5/s' }, { rate: '20/s' }),
    oneOf(undefined, 1, 3),
  )
  .map(([operation, pace, callers]) => ({ operation, ...pace, callers, for: `${SHORT_SEC + 0.5}s` }));

const workload = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('mixed'), streams: fc.record({ a: stream, b: stream }) }) },
  { weight: 1, arbitrary: fc.constant({ kind: 'open-loop', operations: { put: 1, lget: 1 }, rate: '20/s' }) },
  { weight: 1, arbitrary: fc.constant({ kind: 'kubernetes', nodes: 3, probe: { updates: '10/s', objects: 10 } }) },
);

/** These faults slow requests down near the end of the short run, and rarely make one fail. */
const fault = fc
  .tuple(
    fc.record({ at: oneOf('1s', '2200ms', '2700ms'), target: oneOf('m1', 'm2'), for: oneOf('500ms', '2s') }),
    oneOf<object>(
      { action: 'pause', for: '900ms' },
      { action: 'slow-disk', extra: '300ms' },
      { action: 'egress-delay', delay: '150ms' },
    ),
  )
  .map(([when, what]) => ({ ...when, ...what }));

const drawn = fc.record({
  name: fc.constant('drawn'),
  seed: fc.integer({ min: 1, max: 1000 }),
  cluster: fc.constant({ leader: 'm1', raft: { 'election-timeout': '2s' } }),
  network: oneOf('1ms', '30ms').map((delay) => ({ members: { egress: { delay } } })),
  client: fc.record({ balancer: oneOf('round-robin', 'pick-leader') }),
  workload,
  faults: fc.array(fault, { maxLength: 1 }),
});

/** A request, an API call or a stream's whole operation. */
interface Timed {
  readonly latencies: readonly string[];
  readonly sentUs: number;
  readonly endedUs: number;
  readonly hasSucceeded: boolean;
}

function run(scenario: object, seconds: number) {
  const requests = new RequestTracker();
  const ended: Timed[] = [];
  requests.onEnded.push(({ kind, sentUs, endedUs, hasSucceeded }) => {
    if (kind === undefined) return;
    // A stream's latency times its operations, and not their single requests.
    const latencies = kind.latencies.filter((name) => name !== `latency_${kind.stream}`);
    ended.push({ latencies, sentUs, endedUs, hasSucceeded });
  });
  const text = JSON.stringify({ ...scenario, stop: { after: `${seconds}s`, 'when-done': false } });
  const { result, startUs, endUs } = runScenario(resolved(text), { ...OPTIONS, requests });
  const isAllDone = (untilUs: number): boolean => requests.inFlight().every(({ sinceUs }) => sinceUs > untilUs);
  return { result, endUs, isAllDone, ended: ended.filter(({ endedUs }) => endedUs >= startUs) };
}

const STATISTICS: Readonly<Record<string, (values: readonly number[]) => number | undefined>> = {
  mean,
  median: (values) => quantile(values, 0.5),
  p99: (values) => quantile(values, 0.99),
  max,
};

property('open requests fail a bound only if a longer run confirms it', {
  of: drawn,
  cases: 12,
  sometimes: ['a request latency', "a stream's latency", 'an API latency'],
  async holds(scenario, _bench, saw) {
    const [short, long] = [run(scenario, SHORT_SEC), run(scenario, LONG_SEC)];
    const sent = long.ended.filter(({ sentUs }) => sentUs <= short.endUs);
    if (!long.isAllDone(short.endUs) || sent.some(({ hasSucceeded }) => !hasSucceeded)) return;
    const failureOf = (metric: string, limit: number) =>
      failedRuns({ text: metric, metric, comparison: '<=', limit }, [short.result])[0]?.finding.kind;

    for (const latency of new Set(short.ended.flatMap(({ latencies }) => latencies))) {
      const own = sent.filter(({ latencies }) => latencies.includes(latency));
      const isOfStream = latency.startsWith('latency_');
      for (const [statistic, statisticOf] of Object.entries(STATISTICS)) {
        const metric = `${latency}_${statistic}`;
        const untilMs = (endUs: number): number =>
          statisticOf(own.map(({ sentUs, endedUs }) => (Math.min(endedUs, endUs) - sentUs) / 1000))!;
        expect(failureOf(metric, untilMs(long.endUs) + MARGIN_MS), metric).not.toBe('open');

        // The requests had already exceeded this bound when the short run ended. An operation of several requests may go unnoticed.
        const failure = failureOf(metric, untilMs(short.endUs) - MARGIN_MS);
        if (!isOfStream) expect(failure, metric).toBeDefined();
        const kind = isOfStream
          ? "a stream's latency"
          : /^(api|user)_/.test(latency)
            ? 'an API latency'
            : 'a request latency';
        saw(kind, failure === 'open');
      }
    }
  },
});
