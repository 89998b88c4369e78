import { expect, test } from 'vitest';
import { StreamRecord } from '../../../src/model/workload/mixed/stream-record.ts';

test("a stream's counts and maximum durations are reset after the warm-up, but are still reported", () => {
  const reported = new Map<string, number>();
  const whenWarm: (() => void)[] = [];
  const env = {
    simulator: { nowUs: 0 },
    whenWarm: (reset: () => void) => whenWarm.push(reset),
    report: (metric: string, _: string, value: number) => reported.set(metric, value),
  };
  const record = new StreamRecord(env as never, 'a');
  record.count('leases_lost');
  record.observeDuration('watch_lag', 5e6);
  for (const reset of whenWarm) reset();
  record.observeDuration('watch_lag', 1e6);
  record.report();
  expect(Object.fromEntries(reported)).toEqual({ errors_a: 0, leases_lost_a: 0, watch_lag_a: 1 });
});
