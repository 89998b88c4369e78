import { expect, test } from 'vitest';
import { Stream } from '../../src/engine/index.ts';
import { type CallTemplate, callShape, describeCalls, fillIn } from '../../src/search/members/call.ts';
import { CHECKED_FAULTS } from '../../src/search/members/drawn-faults.ts';
import { drawSchedule } from '../../src/search/members/random-schedule.ts';
import { runSchedule } from '../../src/search/members/run.ts';
import { PLAIN_SETTINGS, scheduleShape } from '../../src/search/members/schedule.ts';
import { varySchedule } from '../../src/search/members/vary.ts';

test('random schedules serialize to valid JSON and cover every call, option and fault', () => {
  const schedules = Array.from({ length: 150 }, (_, i) => drawSchedule(new Stream(`drawn/${i}`), {}));
  const stored = JSON.stringify(schedules);
  expect(JSON.parse(stored).flatMap((each: unknown) => scheduleShape(each, ''))).toEqual([]);
  const calls = schedules.flatMap(({ steps }) =>
    steps.flatMap((step) => (step.kind === 'client' ? (step.calls ?? []) : [])),
  );
  expect(new Set(calls.map(({ kind }) => kind)).size).toBe(14);
  const options = [
    'limit',
    'countOnly',
    'keysOnly',
    'serializable',
    'streamed',
    'previousKv',
    'progressNotify',
    'requiresLeader',
  ];
  expect([...CHECKED_FAULTS, ...options].filter((name) => !stored.includes(`"${name}"`))).toEqual([]);
});

test('placeholders in a call are filled in, and a misspelt placeholder is reported with its path', () => {
  expect(fillIn({ kind: 'compact', revision: '$current-2' }, () => 9)).toEqual({ kind: 'compact', revision: 7 });
  expect(callShape({ kind: 'compact', revision: '$curent' }, 'call')).toEqual([
    expect.stringMatching(/^call.revision: expected/),
  ]);
});

test('a progress notification is not sent to a watch that the member has not yet created', () => {
  const put = { kind: 'put', key: 'k0', value: { text: '$newValue', sizeBytes: 8 } } as const;
  const watch = { kind: 'watch-create', key: 'k0' } as const;
  const calls: CallTemplate[] = [watch, put, put, { kind: 'watch-progress' }, { ...watch, startRevision: 2 }];
  const steps = [{ kind: 'client', atMs: 0, client: 0, ask: 'calls', key: 0, calls }] as const;
  const { violation, history } = runSchedule({ seed: 1, settings: PLAIN_SETTINGS, runMs: 500, steps });
  expect(violation).toBeUndefined();
  expect(history!.watches.map(({ observations }) => observations.some(({ kind }) => kind === 'progress'))).toEqual([
    true,
    false,
  ]);
});

test('a step gives the size of each large value, next to its put', () => {
  const put = (key: string, sizeBytes: number) =>
    ({ kind: 'put', key, value: { text: '$newValue', sizeBytes } }) as const;
  const txn = { kind: 'txn', compares: [], success: [put('k1', 8)], failure: [put('k2', 2_000_000)] } as const;
  expect(describeCalls([{ ...put('k0', 600_000), previousKv: true }, txn])).toBe(
    'put k0 (previousKv, size 600 kB), then txn put k1 else put k2 (size 2 MB)',
  );
});

test.each([
  [undefined, true],
  [20, true],
  [21, false],
  [250, false],
])('with a fixed one-way delay of %s ms, whether large values are drawn is %s', (delayMs, areDrawn) => {
  const constraints = { settings: delayMs === undefined ? {} : { delayMs } };
  const drawsLargeValue = (_: unknown, i: number): boolean => {
    const draws = new Stream(`large/${i}`);
    const run = drawSchedule(draws, constraints);
    const variation = varySchedule(draws, { run, moment: { atMs: 100, member: 1 } } as never, constraints);
    return JSON.stringify([run, variation]).includes('"sizeBytes":600000');
  };
  expect(Array.from({ length: 40 }).some(drawsLargeValue)).toBe(areDrawn);
});
