import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { startProgress } from '../../src/cli/progress.ts';
import { invoke } from './invoke.ts';

const { isTTY } = process.stderr;

beforeEach(() => {
  process.stderr.isTTY = true;
});

afterEach(() => {
  process.stderr.isTTY = isTTY;
  vi.useRealTimers();
  vi.restoreAllMocks();
});

async function watchedProgress() {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] });
  return { progress: await startProgress('runs'), written: () => write.mock.calls.map(([text]) => text).join('') };
}

test('the progress bar is redrawn below an interim result, with its count and elapsed time', async () => {
  const { progress, written } = await watchedProgress();
  progress.update(1, 4);
  vi.advanceTimersByTime(7000);
  progress.preview('first row');
  progress.stop();
  const [before, after] = written().split('first row\n');
  expect(before!.endsWith('\u001b[2K')).toBe(true);
  expect(after).toContain('1/4 runs, 7s');
});

test.each([
  [100, false],
  [600, true],
])('whether work that takes %i ms shows an interim result: %s', async (ms, isShown) => {
  const { progress, written } = await watchedProgress();
  progress.preview('first row');
  vi.advanceTimersByTime(ms);
  progress.stop();
  vi.runAllTimers();
  expect(written().includes('first row')).toBe(isShown);
});

test('the latest result shares the line of the bar, and is erased with it', async () => {
  const { progress, written } = await watchedProgress();
  progress.update(1, 4);
  progress.showLatest('first row');
  progress.stop();
  expect(written()).toContain('1/4, 0s  first row');
  expect(written()).not.toContain('\n');
  expect(written().endsWith('\u001b[2K')).toBe(true);
});

const SHORT = ['hello', '--set', 'workload.count=30', '--jobs', '1'];

test.each([
  ['compare', '--vary balancer=round-robin,pick-leader --replications 2', /pick-leader: .* ms, from two runs/],
  [
    'compare',
    '--vary cluster.members=3,5 --replications 1 --drills leader-dies',
    /5 members, leader crash: time without writes [\d.]+ s, from one run/,
  ],
  ['advise', '--goal outage --set cluster.members=1', /as it is, in 3 runs of .*: stable leader, 0 of 90 requests/],
])(
  '%s %s shows interim results only on a terminal, without changing stdout',
  { tags: 'long' },
  async (command, flags, line) => {
    const args = [command, ...SHORT, ...flags.split(' ')];
    // Speed up the clock, so that the work lasts long enough even on a fast machine.
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const clock = setInterval(() => vi.advanceTimersByTime(1000), 1);
    const onTerminal = await invoke(...args).finally(() => clearInterval(clock));
    vi.useRealTimers();
    process.stderr.isTTY = false;
    const piped = await invoke(...args);
    expect(onTerminal.stderr).toMatch(line);
    expect(piped).toEqual({ exitCode: 0, stdout: onTerminal.stdout, stderr: '' });
  },
);
