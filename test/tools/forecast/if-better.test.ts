// The default loop of `pick-leader-forecast`, which transfers leadership only to a member that would be a faster leader.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { runScenario } from '../../../src/run/index.ts';
import { emptyFolder, invoke } from '../../cli/invoke.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

const START = 'thesis-init-time';
const STEADY = 'forecast-value';

interface Variation {
  /** The one-way delay of all members. */
  readonly delayMs: number;
  /** Further settings of the members' egress. */
  readonly egress?: object;
  readonly balancer?: string;
  readonly options?: object;
  readonly cluster?: object;
  readonly workload?: object;
  readonly faults?: readonly object[];
  readonly seconds?: number;
  readonly seed?: number;
}

/** Runs a variation of a built-in scenario. */
function run(name: string, variation: Variation) {
  const { delayMs, egress, options, cluster, workload, faults = [], seconds = 30, seed = 1 } = variation;
  const { sweep: _, ...file } = parse(
    readFileSync(new URL(`../../../scenarios/${name}.yaml`, import.meta.url), 'utf8'),
  );
  const scenario = {
    ...file,
    seed,
    cluster: { ...file.cluster, ...cluster },
    network: { ...file.network, members: { ...file.network.members, egress: { delay: `${delayMs}ms`, ...egress } } },
    client: { ...file.client, balancer: { name: variation.balancer ?? 'pick-leader-forecast', ...options } },
    workload: workload ?? file.workload,
    faults,
    stop: { after: `${seconds}s` },
  };
  const { metrics, timeline } = runScenario(resolved(JSON.stringify(scenario)), OPTIONS).result;
  const eventsLike = (pattern: RegExp) =>
    timeline.flatMap(({ text, timeMs }) => {
      const member = pattern.exec(text)?.[1];
      return member === undefined ? [] : [{ member, atSec: timeMs / 1000 }];
    });
  const transfers = eventsLike(/leadership goes to (\w+)/);
  return {
    value: (metric: string) => metrics[metric]!.value,
    transfers,
    successors: transfers.map(({ member }) => member),
    newLeaders: eventsLike(/^(\w+) leads in term/),
  };
}

function delayOf(target: string, { atSec = 6, toMs = 345 } = {}) {
  return { at: `${atSec}s`, action: 'egress-delay', target, delay: `${toMs}ms` };
}

describe('the forecaster without faults', () => {
  test.each([0, 25, 45, 100])(
    'start-up at a one-way delay of %s ms takes at most 3 percent longer than with pick leader',
    { tags: 'long' },
    (delayMs) => {
      const forecast = run(START, { delayMs, seconds: 900 });
      const plain = run(START, { delayMs, seconds: 900, balancer: 'pick-leader' });
      expect(forecast.transfers).toEqual([]);
      expect(forecast.value('total')).toBeLessThanOrEqual(1.03 * plain.value('total'));
    },
  );

  // With loss, about one run in four has a transfer.
  test.each([
    [0, { jitter: '45ms' }],
    [1, { loss: '1%' }],
  ])(
    'false alarms at a one-way delay of 45 ms cause at most %i leadership transfers: %j',
    { tags: 'long' },
    (atMost, egress) => {
      const { value, transfers } = run(STEADY, { delayMs: 45, egress, seconds: 450 });
      expect(value('forecast_false_alarms')).toBeGreaterThan(20);
      expect(transfers.length).toBeLessThanOrEqual(atMost);
    },
  );

  test('false alarms transfer leadership with `move: always`, but not by default', () => {
    expect(run(STEADY, { delayMs: 45 }).transfers).toEqual([]);
    const { value } = run(STEADY, { delayMs: 45, options: { move: 'always' } });
    expect(value('forecast_moves')).toBeGreaterThan(3);
    expect(value('forecast_moves')).toBe(value('forecast_false_alarms'));
  });
});

describe.each([
  { name: STEADY, tags: [] },
  { name: START, tags: ['long'] },
])('the forecaster with 300 ms of extra delay in $name', ({ name, tags }) => {
  test.each([5, 45])('replaces a delayed leader within 15 s (base one-way delay: %s ms)', { tags }, (delayMs) => {
    // The fault is injected either just after a scrape or just before the next scrape.
    for (const [seed, atSec] of [5.1, 9.9].entries()) {
      const faults = [delayOf('m1', { atSec, toMs: delayMs + 300 })];
      const { newLeaders } = run(name, { delayMs, faults, seed, seconds: 25 });
      expect(newLeaders).toHaveLength(1);
      expect(newLeaders[0]!.atSec - atSec).toBeLessThanOrEqual(15);
    }
  });

  test.each([5, 45])('keeps the leader if a follower is delayed (base one-way delay: %s ms)', { tags }, (delayMs) => {
    expect(run(name, { delayMs, faults: [delayOf('m2', { toMs: delayMs + 300 })] }).transfers).toEqual([]);
  });
});

test('with recurring 20 s leader delays, the forecaster cuts mean put latency by over 70 % compared with pick leader', {
  tags: 'long',
}, () => {
  const fault = { ...delayOf('leader', { atSec: 10, toMs: 300 }), for: '20s', every: '62s' };
  const meanMs = (balancer: string) =>
    run(STEADY, { delayMs: 0, faults: [fault], seconds: 195, balancer }).value('put_latency_mean');
  expect(meanMs('pick-leader-forecast')).toBeLessThan(0.3 * meanMs('pick-leader'));
});

describe('the forecaster keeps the leader', () => {
  test.each([
    ['all members are slow', [345, 345, 345]],
    ['the others are only somewhat closer', [60, 45, 30]],
  ])('if %s', (_, delaysMs) => {
    const faults = delaysMs.map((toMs, i) => delayOf(`m${i + 1}`, { toMs }));
    const { value, transfers } = run(STEADY, { delayMs: 5, faults });
    expect(value('forecast_missed')).toBeLessThan(2);
    expect(transfers).toEqual([]);
  });

  test('if the gain is below min-gain', () => {
    expect(run(STEADY, { delayMs: 45, faults: [delayOf('m1')], options: { 'min-gain': '400ms' } }).transfers).toEqual(
      [],
    );
  });

  test('if the cluster is idle, because nothing raises an alarm', () => {
    expect(run(STEADY, { delayMs: 45, faults: [delayOf('m1')], workload: { kind: 'idle' } }).transfers).toEqual([]);
  });
});

describe("the forecaster's choice of a new leader", () => {
  test("picks the member with a fast disk when the leader's disk is slow", () => {
    const faults = ['m1', 'm2'].map((target) => ({ at: '6s', action: 'slow-disk', target, extra: '150ms' }));
    expect(run(STEADY, { delayMs: 5, faults }).successors).toEqual(['m3']);
  });

  test.each([
    ['is delayed too', delayOf('m2')],
    ['has just crashed', { at: '9s', action: 'crash', target: 'm2' }],
    ['has just begun to hang', { at: '9s', action: 'pause', target: 'm2' }],
    ['is cut off from its peers', { at: '2s', action: 'partition', target: 'm2' }],
  ])('in a five-member cluster, skips a member that %s', (_, fault) => {
    const faults = [delayOf('m1'), fault];
    expect(run(STEADY, { delayMs: 45, cluster: { members: 5 }, faults }).successors).toEqual(['m3']);
  });

  test('tries another member after a failed transfer', () => {
    // At the scrape, m2 has not yet noticed that it is cut off.
    const faults = [delayOf('m1'), { at: '9.9s', action: 'partition', target: 'm2' }];
    const { value, successors } = run(STEADY, { delayMs: 45, cluster: { members: 5 }, faults });
    expect(successors).toEqual(['m2', 'm3']);
    expect(value('forecast_moves_failed')).toBe(1);
  });

  test('skips learners', () => {
    const members = [{ name: 'm1' }, { name: 'm2', spare: true }, { name: 'm3' }, { name: 'm4' }];
    const faults = [{ at: '1s', action: 'add-learner', target: 'm2' }, delayOf('m1', { atSec: 26 })];
    expect(run(STEADY, { delayMs: 45, cluster: { members }, faults, seconds: 40 }).successors).toEqual(['m3']);
  });

  test('picks the next faster member with `choose: next` and the fastest with `choose: best`', () => {
    const faults = [delayOf('m1'), delayOf('m2', { toMs: 20 })];
    expect(run(STEADY, { delayMs: 5, faults, options: { choose: 'next' } }).successors).toEqual(['m2']);
    expect(run(STEADY, { delayMs: 5, faults, options: { choose: 'best' } }).successors).toEqual(['m3']);
  });
});

describe('the forecaster after a leadership transfer', () => {
  test('replaces a delayed new leader within 15 s despite the back-off', () => {
    const { newLeaders } = run(STEADY, { delayMs: 45, faults: [delayOf('m1'), delayOf('m2', { atSec: 12 })] });
    expect(newLeaders.map(({ member }) => member)).toEqual(['m2', 'm3']);
    expect(newLeaders[1]!.atSec).toBeLessThanOrEqual(12 + 15);
  });

  test('backs off exponentially if every new leader is delayed', () => {
    const faults = [{ ...delayOf('leader', { atSec: 11 }), every: '7s', for: '7s' }];
    const { transfers } = run(STEADY, { delayMs: 45, faults, seconds: 100 });
    expect(transfers.map(({ atSec }) => Math.floor(atSec))).toEqual([15, 25, 45, 85]);
  });
});

test.each([
  ['45ms', 'if-better', /raised six false alarms in two runs, but did not transfer leadership in those runs\./],
  ['45ms', 'always', /raised six false alarms in two runs, and started six leadership transfers in those runs\./],
  ['5ms', 'if-better', /^(?!.*false alarm)/],
])("a sweep's summary mentions false alarms if there were any: %s, move: %s", async (delay, move, sentence) => {
  const balancers = ['pick-leader', { name: 'pick-leader-forecast', move }];
  const settings = [
    `delay=${delay}`,
    'stop.after=16s',
    `sweep.axes=${JSON.stringify({ 'client.balancer': balancers })}`,
  ];
  const flags = settings.flatMap((setting) => ['--set', setting]);
  const { stdout } = await invoke('sweep', STEADY, ...flags, '--replications', '2', '--jobs', '1');
  expect(stdout).toContain('compared with pick-leader');
  expect(stdout.replace(/\s+/g, ' ')).toMatch(sentence);
});

test('members send no extra peer probes when both the forecaster and --openmetrics scrape them', async () => {
  const probeCountsWith = async (balancer: string) => {
    const file = join(emptyFolder(), 'metrics.txt');
    await invoke('run', STEADY, '--balancer', balancer, '--set', 'stop.after=12s', '--openmetrics', file);
    return readFileSync(file, 'utf8').match(/^etcd_network_peer_round_trip_time_seconds_count\S+ \d+/gm)!;
  };
  expect(new Set(await probeCountsWith('pick-leader-forecast'))).toEqual(new Set(await probeCountsWith('pick-leader')));
});
