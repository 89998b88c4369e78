// @module-tag long
import { max, min, pairs } from 'd3-array';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { declarationOf, RUN_METRICS } from '../../src/run/measuring/metrics.ts';
import { type Bench, property } from './property.ts';
import { isValid, scenarios, type Wishes, type Written, type WrittenScenario } from './scenarios.ts';

/* The expected values are derived from the scenario and from requests.csv, not from another command. */

const oneOf = fc.constantFrom;
const wide = (wishes: Wishes = {}) => scenarios({ ...wishes, isWide: true }).filter(mayStart);

/** With a request timeout of 20 ms, a control plane may keep trying to start for ten minutes. */
function mayStart({ workload, client }: WrittenScenario): boolean {
  return workload.kind !== 'kubernetes' || (client as Written)['request-timeout'] !== '20ms';
}

function writesOf({ requests }: Awaited<ReturnType<Bench['run']>>) {
  return requests
    .filter(({ request, issued_ms }) => Number(issued_ms) >= 0 && ['put', 'txn', 'delete-range'].includes(request!))
    .map(({ issued_ms, latency_ms, error }) => {
      const [sentSec, tookSec] = [Number(issued_ms) / 1000, Number(latency_ms) / 1000];
      return { sentSec, tookSec, endedSec: sentSec + tookSec, hasSucceeded: error === '' };
    });
}

/** Workloads that write continuously, each with its longest pause between two writes, in seconds. */
const STEADY: readonly (readonly [WrittenScenario['workload'], gapSec: number])[] = [
  [{ kind: 'open-loop', operations: 'put', rate: '20/s' }, 0.6],
  [{ kind: 'open-loop', operations: 'put', rate: '20/s', timeout: '1m' }, 0.6],
  [{ kind: 'closed-loop', operations: { put: 1, lget: 1 }, clients: 3, 'think-time': '100ms', count: 0 }, 0.1],
  [{ kind: 'sequential', operations: 'put', 'think-time': '100ms', count: 0 }, 0.1],
  [{ kind: 'mixed', streams: { writes: { operation: 'put', rate: '1/s', arrivals: 'even' } } }, 1],
  [{ kind: 'kubernetes', nodes: 2, probe: { updates: '4/s' } }, 0.25],
];
const LOST_AT_SEC = 2;

const quorumLosses = fc
  .record({
    scenario: wide({ workloads: ['idle'], faults: { maxLength: 0 } }),
    load: oneOf(...STEADY),
    action: oneOf('pause', 'crash', 'power-off'),
    first: fc.nat(6),
    share: oneOf(0.5, 1),
    lengthSec: fc.integer({ min: 5, max: 30 }),
    afterSec: oneOf(1, 4),
  })
  .map(({ scenario, load: [workload, gapSec], action, first, share, lengthSec, afterSec }) => {
    const voters = scenario.cluster.members.filter(({ spare }) => !spare);
    const faults = Array.from({ length: Math.ceil(voters.length * share) }, (_, i) => ({
      at: `${LOST_AT_SEC}s`,
      action,
      target: voters[(first + i) % voters.length]!.name,
      for: `${lengthSec}s`,
    }));
    const endSec = LOST_AT_SEC + lengthSec + afterSec;
    return {
      scenario: { ...scenario, workload, faults, stop: { after: `${endSec}s` } } as WrittenScenario,
      gapSec,
      lengthSec,
      endSec,
    };
  })
  .filter(({ scenario }) => isValid(scenario) && mayStart(scenario));

property('no_writes covers a quorum loss, but does not exceed the gaps between successful writes', {
  of: quorumLosses,
  cases: 8,
  examples: [
    {
      scenario: {
        name: 'most-writes-wait',
        cluster: { members: [{ name: 'm1' }] },
        workload: STEADY[0]![0],
        faults: [{ at: `${LOST_AT_SEC}s`, action: 'pause', target: 'm1', for: '30s' }],
        stop: { after: '33s' },
      },
      gapSec: 0.6,
      lengthSec: 30,
      endSec: 33,
    },
  ],
  sometimes: ['a write waited it out', 'writes failed', 'it had not ended'],
  async holds({ scenario, gapSec, lengthSec, endSec }, bench, saw) {
    const run = await bench.run(scenario);
    const writes = writesOf(run);
    const successes = writes.filter(({ hasSucceeded }) => hasSucceeded);
    const middleSec = LOST_AT_SEC + lengthSec / 2;
    const lastSec = max(successes, ({ endedSec }) => (endedSec < middleSec ? endedSec : undefined));
    const nextSec = min(successes, ({ endedSec }) => (endedSec > middleSec ? endedSec : undefined));
    // Some generated clusters never work.
    if (lastSec === undefined) return;
    const { value, isLowerBound } = run.metrics['no_writes']!;
    expect(value).toBeGreaterThanOrEqual(lengthSec - gapSec - Math.max(0, lastSec - LOST_AT_SEC) - 0.01);
    // Any further outage needs a gap of its own, in which a request was held up.
    const held = run.requests.filter(({ error, latency_ms }) => error !== '' || Number(latency_ms) >= 200);
    const gaps = pairs([0, ...successes.map(({ endedSec }) => endedSec).sort((a, b) => a - b), endSec]);
    const possible = gaps.filter(
      ([from, to]) =>
        to - from >= 0.2 && (from >= lastSec || held.some(({ issued_ms }) => Number(issued_ms) / 1000 < to)),
    );
    expect(value).toBeLessThanOrEqual(possible.reduce((total, [from, to]) => total + to - from, 1e-6));
    if (nextSec === undefined) expect(isLowerBound).toBe(true);
    saw('it had not ended', nextSec === undefined);
    saw('writes failed', successes.length < writes.length);
    saw(
      'a write waited it out',
      successes.some(({ tookSec }) => tookSec > lengthSec / 2),
    );
  },
});

const healthy = fc
  .tuple(
    fc.oneof(
      wide({ faults: { maxLength: 0 } }),
      wide({ workloads: ['open-loop', 'closed-loop', 'sequential'], faults: { maxLength: 0 } }),
    ),
    oneOf('0ms', '150ms', '250ms'),
  )
  .map(([scenario, delay]) => {
    // One member has an egress delay, and there is no packet loss.
    const { zones } = scenario['network'] as Written;
    const hosts = { [scenario.cluster.members.at(-1)!.name]: { egress: { delay } } };
    return { ...scenario, network: { zones, hosts } };
  })
  .filter(isValid);

property('a run without faults, errors or elections reports no outage', {
  of: healthy,
  cases: 15,
  sometimes: ['writes were slow'],
  async holds(scenario, bench, saw) {
    const run = await bench.run(scenario);
    const { no_writes, leader_changes, unanswered } = run.metrics;
    if (!no_writes || leader_changes!.value + unanswered!.value > 0 || run.requests.some(({ error }) => error !== ''))
      return;
    expect(no_writes).toEqual({ value: 0, unit: 's' });
    saw(
      'writes were slow',
      writesOf(run).some(({ tookSec }) => tookSec > 0.2),
    );
  },
});

it('every duration metric is declared as an interval, except for sums, extremes, statistics and projections', () => {
  const others =
    /^(without_|no_writes|cpu_|time_to_|benchmark_(?!total))|_(ready_time|gap|p99_\*|lag_\*|overdue_\*)$|^(recorded_total|virtual_time|warm_up|slow_raft_message|saturated_time)$/;
  const durations = RUN_METRICS.filter(({ unit, sampled }) => !sampled && (unit === 's' || unit === 'ms'));
  expect(durations.filter(({ name, interval }) => !interval && !others.test(name))).toEqual([]);
});

const cutShort = fc
  .record({
    scenario: fc.oneof(wide(), wide({ workloads: ['kube-apiserver-init', 'kubernetes', 'open-loop'] })),
    share: fc.integer({ min: 2, max: 98 }),
  })
  .map(({ scenario, share }) => {
    const rollout = scenario.workload.kind === 'kubernetes' && { deployments: 2, 'roll-out-at': '1s' };
    const whole = { ...scenario, workload: { ...scenario.workload, ...rollout }, measure: ['recovery'] };
    const cutMs = 10 * share * Number.parseFloat(scenario.stop.after) + 1;
    return { whole, cut: { ...whole, stop: { after: `${cutMs}ms` } } };
  })
  .filter(({ whole, cut }) => isValid(whole) && isValid(cut));

property('stopping a run early leaves each interval metric unchanged, a lower bound, or absent if not yet begun', {
  isSlow: true,
  of: cutShort,
  cases: 6,
  sometimes: ['the same', 'a lower bound'],
  async holds(given, bench, saw) {
    const [whole, cut] = [(await bench.run(given.whole)).metrics, (await bench.run(given.cut)).metrics];
    const restSec = whole['virtual_time']!.value - cut['virtual_time']!.value;
    const hasLaterFault = Object.keys(cut).some((name) => name.startsWith('not_injected') && !(name in whole));
    for (const name of Object.keys({ ...whole, ...cut }).filter((each) => declarationOf(each)?.interval)) {
      // These metrics restart with each fault.
      if (hasLaterFault && /^(after_fault|operation_time)_/.test(name)) continue;
      const [long, short] = [whole[name], cut[name]];
      if (short === undefined) {
        // These metrics are measured from the fault, but appear only once the leader is lost or a request is sent.
        if (!/^(after_fault_|recovery)/.test(name)) expect(long!.value, name).toBeLessThanOrEqual(restSec + 1e-6);
      } else if (short.isLowerBound)
        expect(short.value, name).toBeLessThanOrEqual(long?.value ?? Number.POSITIVE_INFINITY);
      else expect(short, name).toEqual(long);
      if (short !== undefined) saw(short.isLowerBound ? 'a lower bound' : 'the same');
    }
  },
});

property('text, CSV and JSON output mark the same metrics as lower bounds', {
  of: fc.tuple(cutShort, oneOf('run', 'sweep')),
  cases: 4,
  sometimes: ['a lower bound'],
  async holds([{ cut }, command], bench, saw) {
    const names = RUN_METRICS.filter(({ unit, sampled }) => !sampled && (unit === 's' || unit === 'ms')).map(
      ({ name }) => name,
    );
    const printed = async (format: string): Promise<string> =>
      (await bench.etcdsim(command, bench.save(cut), '--metrics', names.join(), '--format', format)).stdout;
    const json = JSON.parse(await printed('json'));
    const rows: { metric: string; isLowerBound?: true }[] =
      command === 'sweep' ? json : Object.keys(json.metrics).map((metric) => ({ metric, ...json.metrics[metric] }));
    const bounds = rows.flatMap(({ metric, isLowerBound }) => (isLowerBound ? metric : [])).sort();
    const [head, ...lines] = (await printed('csv'))
      .trimEnd()
      .split('\n')
      .map((line) => line.split(','));
    expect(lines.flatMap((line) => (line[head!.indexOf('lower_bound')] === 'true' ? line[0]! : [])).sort()).toEqual(
      bounds,
    );
    const inText = [...(await printed('table')).matchAll(/^(\S+(?: total)?)(?: \(m?s\))? {2,}over \d/gm)];
    expect(inText.map(([, metric]) => metric).sort()).toEqual(bounds);
    saw('a lower bound', bounds.length > 0);
  },
});
