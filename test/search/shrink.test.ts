// @module-tag long
import { expect, test } from 'vitest';
import { withMethod } from '../../src/checking/mutants/mutant.ts';
import { mutantNamed, replaySchedule } from '../../src/search/counterexample.ts';
import { keyEventTexts } from '../../src/search/diagram-folding.ts';
import { explore } from '../../src/search/explore.ts';
import { PLAIN_SETTINGS, type ScheduleStep } from '../../src/search/members/schedule.ts';
import { counterexampleOf } from '../../src/search/search.ts';

// When shrinking only removed steps, these counterexamples had 8 to 34 steps and 3 to 7 steps, respectively. A cluster of another size needs
// another number of steps, so the size is fixed.
test.each(['second-change-while-one-is-pending', 'joint-configuration-never-left'])(
  'shrunk counterexamples for %s vary in length by at most a factor of two across seeds',
  { tags: 'slow' },
  async (name) => {
    const mutant = mutantNamed(name);
    const lengths = [];
    for (const seed of ['1', '2', '3', '4']) {
      const { found } = await explore({ seed, mutant, runs: 0, coreSettings: { voters: 3 } });
      lengths.push((await counterexampleOf(found!, { version: 'test', mutant })).counterexample.steps.length);
    }
    expect(Math.max(...lengths)).toBeLessThanOrEqual(2 * Math.min(...lengths));
  },
);

const call = (atMs: number, ...calls: object[]) =>
  ({ kind: 'client', atMs, client: 0, ask: 'calls', key: 0, calls }) as ScheduleStep;
const put = (options = {}) => ({ kind: 'put', key: 'k0', value: { text: '$newValue', sizeBytes: 8 }, ...options });
const replay = (steps: ScheduleStep[], mutant: ReturnType<typeof mutantNamed>) =>
  replaySchedule({ seed: 1, settings: { ...PLAIN_SETTINGS, electionTicks: 5 }, runMs: 4000, steps }, { mutant });

test('the report of a wrong response names the expected result and the unobserved change that caused it', () => {
  // Every expiry deletes k0, whichever lease that key has.
  const overrides = withMethod('store', 'keysOf', () => () => ['k0']);
  const steps = [call(0, { kind: 'lease-grant', ttlSec: 1, leaseId: 7 }, put()), call(3000, put())];
  const { violation, diagnoses } = replay(steps, { name: 'test', source: '', property: '', overrides });
  expect(violation?.text).toMatch(/put k0 = "v2" must give revision 3/);
  expect(diagnoses.join('\n')).toMatch(/entry \d+, lease-revoke 7.*k0/s);
});

test('the key events of a lease violation mention only the affected lease', () => {
  const grant = (leaseId: number) => ({ kind: 'lease-grant', ttlSec: 1, leaseId });
  const renewal = { kind: 'lease-keep-alive', leaseId: 8 };
  const steps = [call(0, grant(7), grant(8)), ...[700, 1400, 2100].map((atMs) => call(atMs, renewal))];
  const { violation, trace } = replay(steps, mutantNamed('followers-renew-leases'));
  expect(violation).toMatchObject({ property: 'Lease Lives Its Time', leaseId: 8 });
  const events = keyEventTexts(trace).join('\n');
  expect(events).toMatch(/the grant of lease 8.*the revocation of lease 8/s);
  expect(events).not.toMatch(/lease 7/);
});

test("the shrunk counterexample for Raft's Figure 8 ends with the leader of the highest term", {
  tags: 'slow',
}, async () => {
  const mutant = mutantNamed('commits-older-terms');
  const { found } = await explore({ seed: '1', mutant, runs: 0 });
  const { counterexample } = await counterexampleOf(found!, { version: 'test', mutant });
  const terms = counterexample.keyEvents!.flatMap((text) => /leads term (\d+)/.exec(text)?.slice(1).map(Number) ?? []);
  expect(counterexample.violation.property).toBe('Leader Completeness');
  expect(terms.at(-1)).toBe(Math.max(...terms));
});
