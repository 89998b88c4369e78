// @module-tag long
/* Runs every workload with and without a fault and a cold start. Its metrics, time series and CDF must count the same requests. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { extent, sum } from 'd3-array';
import { describe, expect, test } from 'vitest';
import { parseScenario } from '../../src/index.ts';
import { workloads } from '../../src/model/workload/index.ts';
import { OPERATIONS } from '../../src/model/workload/mixed/operations.ts';
import { runScenario } from '../../src/run/index.ts';
import { headlinesOf } from '../../src/run/measuring/metrics.ts';
import { emptyFolder } from '../empty-folder.ts';
import { OPTIONS } from '../run/scenarios.ts';

const [RATE, SECONDS] = [20, 6];
const PACE = { rate: `${RATE}/s`, arrivals: 'even', timeout: '1s' };
const MIX = { operations: { put: 1, lget: 1 } };
const stream = (operation: string, more = {}) => ({
  streams: { own: { operation, ...PACE, ...(operation === 'list' && { keys: 20 }), ...more } },
});

/** Option sets for the workloads that need options. All other workloads run with their defaults. */
const FORMS: Record<string, readonly object[]> = {
  idle: [],
  sequential: [{ ...MIX, 'think-time': '30ms', timeout: '1s' }],
  'open-loop': [{ ...MIX, ...PACE }],
  'closed-loop': [{ ...MIX, clients: 2, 'think-time': '50ms', timeout: '1s' }],
  kubernetes: [{ nodes: 3 }],
  'trace-replay': [{ file: 'trace.jsonl' }],
  // A watch sends no request.
  mixed: [
    ...OPERATIONS.filter(({ name }) => name !== 'watch').map(({ name }) => stream(name)),
    stream('put', { callers: 1 }),
  ],
};

const CONDITIONS = {
  plain: {},
  crash: { faults: [{ at: '400ms', action: 'crash', target: 'm1', for: '3s' }] },
  cold: {},
  'cold, with the first endpoint off': {
    faults: [{ at: '0s', action: 'power-off', target: 'm3', for: '2s' }],
    client: { balancer: 'pick-first', endpoints: ['m3', 'm1'] },
  },
};

function run(workload: object, more: object) {
  const folder = emptyFolder();
  const records = Array.from({ length: 100 }, (_, i) => ({
    t0: i * 50,
    t1: i * 50 + 2,
    c: 1,
    m: i % 2 ? 'Range' : 'Put',
    key: '/k',
    rb: 50,
  }));
  writeFileSync(join(folder, 'trace.jsonl'), records.map((record) => JSON.stringify(record)).join('\n'));
  const network = { members: { egress: { delay: '5ms' } } };
  const text = JSON.stringify({
    name: 'counting',
    cluster: { leader: 'm1' },
    network,
    workload,
    stop: { after: `${SECONDS}s` },
    ...more,
  });
  return runScenario(parseScenario(text, { folder }).settings, {
    ...OPTIONS,
    keeps: { outcomes: true, latencies: true },
  });
}

for (const { kind, options = {} } of workloads) {
  for (const form of FORMS[kind] ?? ['total' in options ? { total: 100 } : {}]) {
    const title = `${kind} ${JSON.stringify(form)}`;
    const conditions = Object.entries(CONDITIONS).filter(
      ([name]) => 'cold-start' in options || !name.startsWith('cold'),
    );
    describe(title, () => {
      test.each(conditions)('metrics, time series and CDF count the same requests (%s)', (name, more) => {
        const { result, outcomes, latencies } = run(
          { kind, ...form, ...(name.startsWith('cold') && { 'cold-start': true }) },
          more,
        );
        const value = (metric: string) => result.metrics[metric]?.value;
        const { series, stepSec, endSec } = outcomes!;

        // The metrics agree with each other. Only a workload that counts its operations has `wait` among its main metrics.
        expect(value('wait_count') ?? 0).toBe(value('ended_requests'));
        if (name === 'plain') {
          expect(value('wait_mean')).toBeGreaterThan(0);
          expect(headlinesOf([result]).includes('wait_mean')).toBe(value('operations') !== undefined);
        }
        if (value('operations') !== undefined)
          expect(value('operations')! + value('errors')!).toBe(value('ended_requests'));

        // Every request that was due has ended, apart from the last few. An update or a lease takes several requests, and a queue holds some back.
        if (title.includes('"rate"') && !/update|lease|callers/.test(title)) {
          expect(Math.abs(value('ended_requests')! + value('unanswered')! - RATE * SECONDS)).toBeLessThanOrEqual(3);
        }

        // The series add up to the metrics. Their values are rounded to four digits.
        for (const count of ['errors', 'unanswered', 'api_calls_failed', 'api_calls_unanswered']) {
          if (value(count) !== undefined) expect(sum(series[count] ?? []), count).toBe(value(count));
        }
        const responses = sum(series['throughput'] ?? [], (rate, i) => rate! * Math.min(stepSec, endSec - i * stepSec));
        expect(responses + sum(series['errors'] ?? [])).toBeCloseTo(value('ended_requests')!, 0);
        for (const mean of Object.keys(series).filter(
          (metric) => metric.endsWith('_mean') && metric in result.metrics,
        )) {
          const [min, max] = extent(series[mean]!, (ms) => ms);
          expect(value(mean), mean).toBeGreaterThanOrEqual(min! * 0.999);
          expect(value(mean), mean).toBeLessThanOrEqual(max! * 1.001);
        }
        expect('latency_own_mean' in series).toBe('latency_own_mean' in result.metrics);

        // The CDF covers reads and writes, rounded to three digits. Leases and Kubernetes also send other requests.
        const cdf = [...latencies!.reads, ...latencies!.writes];
        const count = sum(cdf, ([, requests]) => requests);
        if (/lease|kube|control-plane/.test(title)) expect(count).toBeLessThanOrEqual(value('ended_requests')!);
        else {
          expect(count).toBe(value('ended_requests'));
          expect(sum(cdf, ([ms, requests]) => ms * requests) / count / value('wait_mean')!).toBeCloseTo(1, 2);
        }
      });
    });
  }
}
