import { describe, expect, test } from 'vitest';
import type { Simulator } from '../../../src/engine/index.ts';
import { choicesWith, description, PlugInUse, recognise } from '../../../src/host/plug-ins/index.ts';
import { workload } from '../../../src/model/workload/workload.ts';
import { RequestLog } from '../../../src/run/impact/request-log.ts';
import { runScenario } from '../../../src/run/index.ts';
import { headlinesOf } from '../../../src/run/measuring/metrics.ts';
import { isUnanswered, RequestTracker } from '../../../src/run/measuring/request-tracker.ts';
import { OPTIONS, resolved } from '../scenarios.ts';

/** m2 hangs from `at` on, and round robin keeps sending to it. */
const hanging = (load: string, { at = '500ms', after = '3s', more = '' } = {}) => `
name: hanging
cluster: { leader: m1 }
workload: ${load}
faults: [{ at: ${at}, action: pause, target: m2 }]
stop: { after: ${after} }
${more}`;

const metricsOf = (text: string, set = {}) => runScenario(resolved(text, set), OPTIONS).result.metrics;
const OPEN_LOOP = '{ kind: open-loop, operations: put, rate: 100/s }';

test('an open request counts as unanswered once it has waited both 1 s and three times the median for its kind', () => {
  expect([isUnanswered(999_999, 10), isUnanswered(1e6, 10), isUnanswered(1e6, undefined)]).toEqual([false, true, true]);
  expect([isUnanswered(2_999_999, 1e6), isUnanswered(3e6, 1e6)]).toEqual([false, true]);
});

test('unanswered requests are judged per request kind, and stopped callers are ignored', () => {
  const clock = { nowUs: 0 };
  const tracker = new RequestTracker();
  tracker.cluster = { simulator: clock as Simulator, members: [] };
  const kind = (name: string, caller = { isUp: true }) =>
    ({ name, type: 'etcd-request', latencies: [], errors: [], caller }) as const;
  const list = tracker.sent(kind('list'));
  clock.nowUs = 2e6;
  tracker.ended(list, true);
  for (const each of [kind('list'), kind('put'), kind('put', { isUp: false })]) tracker.sent(each);
  clock.nowUs = 4e6;
  expect(tracker.unanswered().map(({ kind, waitedUs }) => [kind.name, waitedUs])).toEqual([['put', 2e6]]);
});

test('a call that begins between the registration of a request and its sending gets an entry of its own', () => {
  const tracker = new RequestTracker();
  tracker.cluster = { simulator: { nowUs: 0 } as Simulator, members: [] };
  const ticket = tracker.sent({ name: 'get', type: 'etcd-request', latencies: [], errors: [] });
  tracker.issued('balancer', { kind: 'status' }, undefined);
  tracker.issued('client', { kind: 'range', key: 'a' }, ticket);
  expect(tracker.open().map(({ kind, request }) => [kind?.name, request?.kind])).toEqual([
    ['get', 'range'],
    [undefined, 'status'],
  ]);
});

describe('requests that hang', () => {
  const CASES: Record<string, [workload: string, affected: string[], times?: object]> = {
    sequential: ['{ kind: sequential, operations: put, count: 0 }', ['errors', 'put_latency_max', 'wait_max']],
    'open-loop': [OPEN_LOOP, ['errors', 'after_fault_errors', 'put_latency_p99', 'put_latency_mean', 'wait_p99']],
    'closed-loop': ['{ kind: closed-loop, operations: lget, clients: 3, think-time: 9ms }', ['lget_latency_max']],
    mixed: [
      '{ kind: mixed, streams: { writes: { operation: put, rate: 50/s } } }',
      ['errors', 'errors_writes', 'latency_writes_p99', 'put_latency_p99'],
    ],
    'benchmark-put': ['{ kind: benchmark-put, conns: 3, clients: 3, total: 100000, rate: 100 }', ['errors']],
    'check-perf': ['{ kind: check-perf }', ['errors', 'put_latency_max'], { at: '1500ms', after: '5s' }],
    'kube-apiserver-init': ['{ kind: kube-apiserver-init }', ['errors'], { at: '7s', after: '12s' }],
  };

  test.each(Object.entries(CASES))('count as unanswered in the %s workload', (_, [load, affected, times]) => {
    const metrics = metricsOf(hanging(load, times));
    expect(metrics['unanswered']!.value).toBeGreaterThan(0);
    expect(metrics['errors']).toMatchObject({ value: 0, withUnanswered: metrics['unanswered']!.value });
    for (const name of affected) expect(metrics[name]!.withUnanswered, name).toBeGreaterThan(metrics[name]!.value);
    expect(headlinesOf([{ metrics }])).toContain('unanswered');
  });

  test('count as unanswered in a trace replay', () => {
    const scenario = resolved(hanging('{ kind: trace-replay, file: reads.jsonl }'));
    const recording = Array.from({ length: 20 }, (_, i) => ({ t0: i / 10, t1: i / 10, c: 1, m: 'Range', key: `${i}` }));
    const { metrics } = runScenario({ ...scenario, workload: { ...scenario.workload, recording } }, OPTIONS).result;
    expect(metrics['unanswered']!.value).toBeGreaterThan(0);
    expect(metrics['get_latency_max']!.withUnanswered).toBeGreaterThan(1000);
    expect(metrics['total']).toEqual({ value: 3, unit: 's', isLowerBound: true });
  });

  test('count as unanswered in a plug-in workload', () => {
    const own = workload({
      kind: 'own',
      summary: 'a put every 100 ms',
      start({ simulator, programs, observe, report }) {
        const client = programs[0].newClient('own');
        report('failures', 'count', 0);
        const put = () => {
          const sentUs = simulator.nowUs;
          const value = { text: 'v', sizeBytes: 1 };
          client.request({ kind: 'put', key: 'k', value }, () =>
            observe('took', 's', (simulator.nowUs - sentUs) / 1e6),
          );
          simulator.schedule(100_000, put, undefined);
        };
        client.dial(put);
      },
    });
    const plugIn = recognise('own.js', own);
    const scenario = resolved(hanging('{ kind: own }'), {}, { choices: choicesWith([description(plugIn)]) });
    const { metrics } = runScenario(scenario, { ...OPTIONS, plugIns: new PlugInUse([plugIn]) }).result;
    expect(metrics['unanswered']!.value).toBe(5);
    expect(metrics['failures']!.withUnanswered).toBe(5);
    expect(metrics['took_max']!.withUnanswered).toBeGreaterThan(2);
  });

  test('count towards the API call and pod start metrics in a Kubernetes cluster', { tags: 'long' }, () => {
    const metrics = metricsOf(`
name: no-majority
allow-quorum-loss: true
cluster: { leader: m1 }
workload: { kind: kubernetes, nodes: 3, pods: 2/s, replicas: 0, pod-lifetime: 30s }
faults: [{ at: 8s, action: pause, target: m1 }, { at: 8s, action: pause, target: m2 }, { at: 8s, action: pause, target: m3 }]
stop: { after: 18s }`);
    const open = metrics['api_calls_unanswered']!.value;
    expect(open).toBeGreaterThan(10);
    for (const name of ['api_calls_failed', 'api_calls_over_1s']) {
      expect(metrics[name]!.withUnanswered).toBe(metrics[name]!.value + open);
    }
    expect(metrics['api_latency_p99']!.withUnanswered).toBeGreaterThan(8000);
    expect(metrics['pod_start_max']!.value).toBeLessThan(5);
    expect(metrics['pod_start_max']!.withUnanswered).toBeGreaterThan(10);
  });

  test("are counted identically by a run and by a drill's request log", () => {
    const requests = new RequestTracker();
    const log = new RequestLog(requests, 'open-loop');
    const { result, startUs } = runScenario(resolved(hanging(OPEN_LOOP)), { ...OPTIONS, requests });
    const inDrill = log.requests(startUs).filter(({ outcome }) => outcome === 'unanswered');
    expect(inDrill).toHaveLength(result.metrics['unanswered']!.value);
  });

  test('count as unanswered even if they were sent during the warm-up', () => {
    const metrics = metricsOf(hanging('{ kind: sequential, operations: put, count: 0 }', { more: 'warm-up: 1s' }));
    expect([metrics['ended_requests']!.value, metrics['unanswered']!.value]).toEqual([0, 1]);
  });
});

describe('requests in flight at the end of a healthy run', () => {
  test.each(['5ms', '400ms'])('do not count as unanswered with a one-way delay of %s', (delay) => {
    const metrics = metricsOf(hanging(OPEN_LOOP, { after: '8s' }), {
      faults: '[]',
      'network.members.egress.delay': delay,
      'cluster.raft.election-timeout': '5s',
    });
    expect(metrics['ended_requests']!.value).toBe(metrics['operations']!.value);
    expect(metrics['unanswered']!.value).toBe(0);
    expect(Object.values(metrics).filter((metric) => 'withUnanswered' in metric)).toEqual([]);
    expect(headlinesOf([{ metrics }])).not.toContain('unanswered');
  });
});

test('an idle workload reports 0 unanswered requests', () => {
  expect(metricsOf(hanging('{ kind: idle }'))['unanswered']).toEqual({ value: 0, unit: 'count' });
});
