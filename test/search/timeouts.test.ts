import { describe, expect, test } from 'vitest';
import { withRules } from '../../src/checking/mutants/mutant.ts';
import { Stream } from '../../src/engine/index.ts';
import { mutantNamed } from '../../src/search/counterexample.ts';
import { drawSchedule } from '../../src/search/members/random-schedule.ts';
import { runSchedule } from '../../src/search/members/run.ts';
import { type CheckSettings, PLAIN_SETTINGS, type Schedule } from '../../src/search/members/schedule.ts';
import { shortTimeoutWarnings } from '../../src/search/members/timeouts.ts';
import { Shrinker } from '../../src/search/shrinker.ts';
import { emptyFolder, typed } from '../cli/invoke.ts';

const drawn = (settings: Partial<CheckSettings>): CheckSettings[] =>
  Array.from({ length: 30 }, (_, i) => drawSchedule(new Stream(`${i}`), { settings }).settings);

const valuesOf = (name: keyof CheckSettings, fixed: Partial<CheckSettings>) =>
  new Set(drawn(fixed).map((settings) => settings[name]));

const idle = (settings: Partial<CheckSettings>): Schedule => ({
  seed: 1,
  settings: { ...PLAIN_SETTINGS, ...settings },
  runMs: 0,
  steps: [],
});

test('a fixed slow disk gets no lease checkpoint every second, which would keep the leader from renewing leases', () => {
  expect(valuesOf('leaseCheckpointMs', { fsyncMs: 60 })).toContain(1000);
  expect(valuesOf('leaseCheckpointMs', { fsyncMs: 1200 })).toEqual(new Set([undefined]));
});

describe('with a fixed delay', () => {
  test.each([
    [60, [800, 2000], [5, 10]],
    [150, [1804, 2000], [7, 10]],
    [500, [6004], [21]],
  ])(
    'of %i ms and an fsync of 1 ms, the drawn request timeouts are %j and the election ticks %j',
    (delayMs, timeouts, ticks) => {
      expect(valuesOf('requestTimeoutMs', { delayMs, fsyncMs: 1 })).toEqual(new Set(timeouts));
      expect(valuesOf('electionTicks', { delayMs, fsyncMs: 1 })).toEqual(new Set(ticks));
    },
  );

  test('the election timeout is counted in fixed ticks', () => {
    expect(valuesOf('electionTicks', { delayMs: 500, fsyncMs: 1, tickMs: 50 })).toEqual(new Set([41]));
  });

  test.each([150, 500])('of %i ms, a cluster without faults meets the drawn timeouts', (delayMs) => {
    const [settings] = drawn({ delayMs, voters: 3, fsyncMs: 60 }).toSorted(
      (a, b) => a.requestTimeoutMs - b.requestTimeoutMs,
    );
    expect(runSchedule(idle(settings!)).violation).toBeUndefined();
  });

  test('fixed timeouts stay, and get a warning only if they are too short', () => {
    const fixed = { delayMs: 150, electionTicks: 5, requestTimeoutMs: 800 };
    for (const settings of drawn(fixed)) expect(settings).toMatchObject(fixed);
    expect(shortTimeoutWarnings(fixed)).toEqual([
      expect.stringMatching(/^the election timeout of 500 ms .* raise it to 600 ms$/),
      expect.stringMatching(/^the request timeout of 800 ms .* raise it to 1800 ms$/),
    ]);
    expect(shortTimeoutWarnings({ delayMs: 150, electionTicks: 6, requestTimeoutMs: 1800 })).toEqual([]);
    expect(shortTimeoutWarnings({ delayMs: 150, requestTimeoutMs: 0 })).toEqual([]);
  });

  test('the command warns of a short election timeout', { tags: 'long' }, async () => {
    const command = 'etcdsim check --runs 0 --core-runs 1 --seed 1 --set delay=300ms';
    expect((await typed(command, emptyFolder())).stderr).not.toContain('warning');
    const { stderr } = await typed(`${command} --set cluster.raft.election-timeout=1s`, emptyFolder());
    expect(stderr).toContain('warning: the election timeout of 1000 ms');
  });

  test('a pass says that large values were left out, unless the delay is short', { tags: 'long' }, async () => {
    const outputAt = async (delay: string) =>
      (await typed(`etcdsim check --runs 1 --core-runs 0 --seed 1 --set delay=${delay}`, emptyFolder())).stdout;
    expect(await outputAt('250ms')).toContain('large values, since the one-way delay is over 20 ms');
    expect(await outputAt('20ms')).not.toContain('large values');
  });

  test('shrinking does not trade a real violation for one that a short timeout causes', async () => {
    const mutant = mutantNamed('forwarded-renewals-ignored');
    const schedule = idle({ delayMs: 150, requestTimeoutMs: 1804 });
    const violation = runSchedule(schedule, { mutant }).violation!;
    const shrinker = new Shrinker({ level: 'members', run: 1, schedule, violation }, { mutant });
    const hasty = idle({ delayMs: 150, requestTimeoutMs: 600 });
    expect(runSchedule(hasty).violation?.property).toBe(violation.property);
    await shrinker.attempt(hasty);
    expect(shrinker.current).toBe(schedule);
  });
});

describe('the limit for recovery', () => {
  test.each([
    [{ tickMs: 100, electionTicks: 5 }, 30],
    [{ tickMs: 1000, electionTicks: 2 }, 60],
  ])('with %j is %i s', (settings, seconds) => {
    const { violation } = runSchedule(idle(settings), { mutant: mutantNamed('forwarded-renewals-ignored') });
    expect(violation?.text).toContain(`in ${seconds} s`);
  });

  test('is waited out without a false livelock, although heartbeats go on', { tags: 'slow' }, () => {
    const overrides = withRules({ confirmedReads: () => 0 });
    const mutant = { name: 'no-reads', source: '', property: '', overrides };
    const { violation, events } = runSchedule(idle({ voters: 7, tickMs: 50, electionTicks: 200 }), { mutant });
    expect(events).toBeGreaterThan(400_000);
    expect(violation?.property).toBe('Every Client Gets Through');
  });
});

test.each([
  { fsyncMs: 200 },
  { delayMs: 100 },
  { delayMs: 300 },
  { electionTicks: 2 },
  { requestTimeoutMs: 50 },
  { delayMs: 240, electionTicks: 10 },
  { delayMs: 160, requestTimeoutMs: 2000 },
])('with %j fixed, no drawn schedule has a timeout that is too short', (fixed) => {
  expect(drawn(fixed).flatMap((settings) => shortTimeoutWarnings(settings))).toEqual([]);
});
