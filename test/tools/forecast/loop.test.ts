import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { runScenario } from '../../../src/run/index.ts';
import { emptyFolder } from '../../cli/invoke.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

const MODELS = fileURLToPath(new URL('../../../models/', import.meta.url));

/** A minute of writes; m1's egress is delayed from 10 s to 40 s unless `faults` say otherwise. */
function scenario(options: string, more: Readonly<Record<string, string>> = {}): string {
  const { faults, network = '{ members: { egress: { delay: 2ms } } }', seconds = '60' } = more;
  return `
name: loop
description: the loop against one delay
seed: 1
cluster: { members: 3, leader: m1, disk: ssd }
network: ${network}
client: { balancer: { name: pick-leader-forecast, ${options} }, request-timeout: 5s }
workload: { kind: open-loop, operations: put, rate: 10/s }
faults: ${faults ?? '[{ at: 10s, action: egress-delay, target: m1, delay: 300ms, for: 30s }]'}
stop: { after: ${seconds}s }
`;
}

function run(options: string, more: Readonly<Record<string, string>> = {}) {
  const { result } = runScenario(resolved(scenario(options, more)), OPTIONS);
  const value = (metric: string): number => result.metrics[metric]?.value ?? 0;
  const texts = result.timeline.map(({ text }) => text);
  return { value, texts, times: result.timeline };
}

describe('the forecaster with the oracle model', () => {
  const calm = run('model: oracle', { faults: '[]' });
  const delayed = run('model: oracle');

  test('keeps a healthy leader and sends it almost all requests', () => {
    expect(calm.value('forecast_moves')).toBe(0);
    expect(calm.value('leader_changes')).toBe(0);
    expect(calm.value('request_share_m1')).toBeGreaterThan(0.95);
  });

  test('replaces a delayed leader within one scrape interval and redirects requests', () => {
    expect(delayed.value('forecast_moves')).toBe(1);
    expect(delayed.value('leader_changes')).toBe(1);
    const moved = delayed.times.find(({ text }) =>
      text.startsWith('forecast: m1 is in trouble, leadership goes to m2'),
    )!;
    expect(moved.timeMs).toBeGreaterThanOrEqual(10_000);
    expect(moved.timeMs).toBeLessThan(16_000);
    expect(delayed.value('request_share_m2')).toBeGreaterThan(0.6);
    expect(delayed.value('forecast_right')).toBe(1);
  });

  test('more than halves mean put latency compared with keeping the delayed leader', () => {
    const left = run('model: oracle, cooldown: 1h, hysteresis: 1000');
    expect(left.value('forecast_moves')).toBe(0);
    expect(delayed.value('put_latency_mean')).toBeLessThan(left.value('put_latency_mean') / 2);
  });

  test('ignores a delayed follower', () => {
    const faults = '[{ at: 10s, action: egress-delay, target: m2, delay: 300ms, for: 30s }]';
    expect(run('model: oracle', { faults }).value('forecast_moves')).toBe(0);
  });

  test('keeps the leader if all members are delayed', () => {
    const delay = (member: string) => `{ at: 10s, action: egress-delay, target: ${member}, delay: 300ms, for: 30s }`;
    const faults = `[${['m1', 'm2', 'm3'].map(delay).join(', ')}]`;
    expect(run('model: oracle', { faults }).value('forecast_moves')).toBe(0);
  });

  test('replaces an overloaded leader only with `move-on: trouble`', () => {
    const faults = '[{ at: 10s, action: overload, target: m1, clients: 5, for: 10s }]';
    const more = { faults, seconds: '25' };
    expect(run('model: oracle', more).value('forecast_moves')).toBe(0);
    expect(run('model: oracle, move-on: trouble', more).value('forecast_moves')).toBe(1);
  });
});

/** Writes a rule that classifies every state as delayed, so that leadership keeps rotating. */
function alarmist(): string {
  const file = join(emptyFolder(), 'alarmist.json');
  writeFileSync(file, '{"thresholds":{"loadBytes":1,"slowApplies":1,"delayedBytes":1e15}}');
  return file;
}

describe('thrashing with move: always', () => {
  test('every false alarm causes a leadership transfer, which the metrics count', () => {
    const { value } = run(`model: ${alarmist()}, move: always`, { faults: '[]' });
    expect(value('forecast_moves')).toBeGreaterThanOrEqual(5);
    expect(value('forecast_moves')).toBe(value('forecast_false_alarms'));
    expect(value('leader_changes')).toBe(value('forecast_moves') - value('forecast_moves_failed'));
    expect(value('forecast_right')).toBe(0);
  });

  test('hysteresis and a cooldown each cut the number of transfers by more than half', () => {
    const model = `model: ${alarmist()}, move: always`;
    const free = run(model, { faults: '[]' }).value('forecast_moves');
    const slow = run(`${model}, hysteresis: 3`, { faults: '[]' }).value('forecast_moves');
    const cool = run(`${model}, cooldown: 40s`, { faults: '[]' }).value('forecast_moves');
    expect(slow).toBeGreaterThan(0);
    expect(slow).toBeLessThan(free / 2);
    expect(cool).toBeGreaterThan(0);
    expect(cool).toBeLessThan(free / 2);
  });
});

describe('the new leader with move: always', () => {
  const faults =
    '[{ at: 1s, action: egress-delay, target: m2, delay: 200ms, for: 50s }, { at: 20s, action: egress-delay, target: m1, delay: 300ms, for: 30s }]';
  const slowDisk =
    '[{ at: 1s, action: slow-disk, target: m2, extra: 200ms, for: 50s }, { at: 20s, action: egress-delay, target: m1, delay: 300ms, for: 30s }]';
  const goesTo = (options: string, of: string) =>
    run(options, { faults: of }).texts.find((text) => text.startsWith('forecast: m1'));
  // A delay of 300 ms causes the slow applies that this rule checks. Writes alone cause none, so the rule then uses client bytes.
  const rule = () => {
    const file = join(emptyFolder(), 'rule.json');
    writeFileSync(file, '{"thresholds":{"loadBytes":1,"slowApplies":1,"delayedBytes":1e15}}');
    return `model: ${file}, hysteresis: 4, move: always`;
  };

  test('is the next member by id, or the member with the lowest network latency if `choose: best` is set', () => {
    expect(goesTo(rule(), faults)).toMatch(/goes to m2$/);
    expect(goesTo(`${rule()}, choose: best`, faults)).toMatch(/goes to m3$/);
  });

  test('is the member with the lowest disk latency if `choose: best` is set', () => {
    expect(goesTo(`${rule()}, choose: best`, slowDisk)).toMatch(/goes to m3$/);
  });
});

describe('the datagram that announces the leader', () => {
  const lost = '{ members: { egress: { delay: 2ms } }, links: [{ from: monitor, to: client1, loss: 100% }] }';
  const late = '{ members: { egress: { delay: 2ms } }, links: [{ from: monitor, to: client1, delay: 20s }] }';

  test('if it is lost, the client finds the leader by polling', () => {
    const { value } = run('model: oracle', { network: lost });
    expect(value('request_share_m2')).toBeGreaterThan(0.6);
    expect(value('request_share_m3')).toBeLessThan(0.05);
  });

  test('if it is lost with `move: always`, the client keeps using round robin', () => {
    const { value } = run('model: oracle, move: always', { network: lost });
    expect(value('forecast_moves')).toBe(1);
    for (const member of ['m1', 'm2', 'm3']) expect(value(`request_share_${member}`)).toBeCloseTo(1 / 3, 1);
  });

  test("bypasses the network if the monitor runs on the API server's machine", () => {
    const { value } = run('model: oracle, monitor: apiserver', { network: lost });
    expect(value('forecast_moves')).toBe(1);
    expect(value('request_share_m2')).toBeGreaterThan(0.6);
  });

  test('if it is delayed, the client switches to the new leader that much later', () => {
    const { value } = run('model: oracle', { network: late });
    const inTime = run('model: oracle');
    expect(value('forecast_moves')).toBe(1);
    expect(value('request_share_m2')).toBeGreaterThan(0.05);
    // The delay is 20 s of the run's 60 s.
    expect(inTime.value('request_share_m2') - value('request_share_m2')).toBeCloseTo(20 / 60, 1);
  });
});

describe('failed scrapes', () => {
  test('cause no leadership transfer when the monitor cannot reach the leader', () => {
    const cut = '{ links: [{ from: m1, to: monitor, loss: 100% }] }';
    const { value } = run('model: oracle', { network: cut });
    expect(value('forecast_scrapes_failed')).toBeGreaterThan(5);
    expect(value('forecast_moves')).toBe(0);
  });
});

describe("the forecaster's model option", () => {
  test('loads a built-in model that classifies scrapes during a run', () => {
    expect(readFileSync(`${MODELS}recorded-xgboost.json`, 'utf8')).toContain('multi:softprob');
    const { value } = run('model: recorded-xgboost', { faults: '[]' });
    expect(value('forecast_scrapes')).toBeGreaterThan(30);
    expect(value('forecast_right')).toBeGreaterThan(0);
  });

  test.each([
    ['nobody', /no model "nobody"; expected recorded-ann, .*thesis-xgboost or a file\.json/],
    ['nowhere.json', /nowhere\.json: expected a model, found no such file/],
  ])('rejects the unknown model %s', (name, message) => {
    expect(() => run(`model: ${name}`)).toThrow(message);
  });
});
