import { expect, test } from 'vitest';
import { Simulator, sleep, spawn } from '../../../../src/engine/index.ts';
import {
  ERROR_HANDLING,
  type FallibleRequest,
  Passes,
  RequestFailed,
} from '../../../../src/model/workload/apiserver/error-handling.ts';

/** Runs passes of two 5.1 s steps. The first step fails `failures` times. @returns the events with their times in seconds */
function timeline(name: keyof typeof ERROR_HANDLING, request: FallibleRequest, failures: number) {
  const simulator = new Simulator('1');
  const events: string[] = [];
  const note = (what: string) => void events.push(`${simulator.nowUs / 1e6} ${what}`);
  const passes = new Passes(ERROR_HANDLING[name], simulator, () => note('exit'));
  let count = 0;
  function* step(fails: boolean) {
    passes.begin(request);
    yield* sleep(simulator, 5_100_000);
    if (fails) throw new RequestFailed();
  }
  function* pass() {
    note('pass');
    yield* passes.step(step(count++ < failures));
    yield* passes.step(step(false));
  }
  spawn(passes.run(pass), () => note('done'));
  simulator.run(1e9);
  return events.join(', ');
}

test.each([
  ['roles', 'write', 0, '0 pass, 10.2 done'],
  ['roles', 'write', 1, '0 pass, 11 pass, 21.2 done'],
  ['roles', 'list', 1, '0 pass, 6 pass, 16.2 done'],
  ['roles', 'write', 3, '0 pass, 11 pass, 22 pass, 32.2 pass, 42.4 done'],
  ['roles', 'write', 4, '0 pass, 11 pass, 22 pass, 32.2 pass, 42.4 exit'],
  ['priority-classes', 'ensure', 1, '0 pass, 6 pass, 16.2 done'],
  ['priority-classes', 'write', 1, '0 pass, 5.1 exit'],
  ['single-repair', 'write', 1, '0 pass, 5.1 exit'],
  ['periodic-repair', 'write', 1, '0 pass, 185.1 pass, 195.3 done'],
] as const)(
  'with the error handling for %s, if the %s request fails %i times, the timeline is: %s',
  (name, request, failures, expected) => {
    expect(timeline(name, request, failures)).toBe(expected);
  },
);
