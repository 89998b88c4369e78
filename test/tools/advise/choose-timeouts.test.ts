import { expect, it } from 'vitest';
import { usualTimeouts } from '../../../src/tools/advise/choose-timeouts.js';

const ruleOfThumb = (roundTripMs: number) =>
  usualTimeouts({ roundTripMs, today: { heartbeatMs: 100, electionMs: 1000 }, kinds: ['m1'] }).find(
    ({ whose }) => whose === '1 and 10 round trips',
  );

it('leaves out the rule of thumb if etcd would refuse its election timeout of more than 50 s', () => {
  expect(ruleOfThumb(5000)).toMatchObject({ heartbeatMs: 5000, electionMs: 50_000 });
  expect(ruleOfThumb(5001)).toBeUndefined();
});
