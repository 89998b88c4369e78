import { expect, it } from 'vitest';
import { usualTimeouts } from '../../../src/tools/advise/choose-timeouts.ts';

const ruleOfThumb = (roundTripMs: number) =>
  usualTimeouts({ roundTripMs, today: { heartbeatMs: 100, electionMs: 1000 }, kinds: ['m1'] }).find(
    ({ whose }) => whose === '1 and 10 round trips',
  );

it("advise omits the rule-of-thumb timeouts if the election timeout exceeds etcd's maximum of 50 s", () => {
  expect(ruleOfThumb(5000)).toMatchObject({ heartbeatMs: 5000, electionMs: 50_000 });
  expect(ruleOfThumb(5001)).toBeUndefined();
});
