// @module-tag slow
/*
 * Legal histories must pass, and must fail once they are damaged in one place, unless that kind of damage can leave them legal.
 * With ETCDSIM_ALL_TESTS, there are 1,000 simulated histories and more damages, and the counts by kind are printed.
 */
import { describe, expect, it } from 'vitest';
import { RUNS_ALL_TESTS } from '../../all-tests.ts';
import { damagesOf } from './damage.ts';
import { realHistories, secondHalf, simulatedHistory, verdictOf } from './legal-histories.ts';

const SIMULATED = RUNS_ALL_TESTS ? 1000 : 40;
const DAMAGED_HISTORIES = 40;
const DAMAGES_PER_KIND = RUNS_ALL_TESTS ? 10 : 3;

/** The fields that are never judged, and why. */
const UNJUDGED: readonly (readonly [RegExp, string])[] = [
  [/\.(member|leader|raftTerm)$|^status\.(?!header)/, 'it describes the member, not the store'],
  [/\.sizeBytes$/, 'the text identifies a value'],
  [/\.responses\.header/, 'the outer header has the revision of a transaction'],
  [/^lease-revoke\.(leaseId|ttlSec)/, "etcd's response has no such field"],
  [/^watch delete\.kv\.(value|createRevision|version|leaseId)/, 'a delete has only a key and a revision'],
  [/^lease-time-to-live\.ttlSec/, 'a new leader extends the time, and a lagging one may not know the lease'],
];

/** The kinds of damage that leave some histories legal, and why. */
const SOMETIMES_LEGAL: readonly (readonly [RegExp, string])[] = [
  [/header\.revision$|^watch [\w ]+\.revision$/, 'a concurrent write may have come first'],
  [/^lease-grant\.(leaseId|ttlSec)/, 'the server may choose any id, and grant more than was asked'],
  [/^lease-keep-alive\.ttlSec/, 'the TTL is known only if the id has exactly one grant'],
  [/^watch last events\.events \(dropped/, 'the watch may have ended before its last event'],
  [/^watch \w+\.previous \(dropped/, 'a compaction may have removed the previous value'],
  [/^watch canceled/, 'the next revision may have been compacted too'],
];

describe.each([
  ['simulated', () => Array.from({ length: SIMULATED }, (_, i) => simulatedHistory(i))],
  ['real', realHistories],
])('%s histories', { timeout: 1_800_000 }, (name, load) => {
  let loaded: ReturnType<typeof load> | undefined;
  const histories = () => (loaded ??= load());

  it('cause no false alarm, even if recorded from halfway, and fewer than a tenth are undecided', () => {
    const verdicts = [...histories(), ...histories().map(secondHalf)].map((history) => verdictOf(history));
    expect(verdicts.filter((verdict) => verdict !== 'linearizable' && verdict !== 'undecided')).toEqual([]);
    expect(verdicts.filter((verdict) => verdict === 'undecided').length).toBeLessThan(verdicts.length / 10);
  });

  it('are rejected if one field is damaged', () => {
    const options = { startsEmpty: true };
    const fromEmpty = histories()
      .slice(0, DAMAGED_HISTORIES)
      .filter((each) => verdictOf(each, options) === 'linearizable');
    const rows = [];
    for (const [kind, damages] of Map.groupBy(fromEmpty.flatMap(damagesOf), (damage) => damage.kind)) {
      if (UNJUDGED.some(([pattern]) => pattern.test(kind))) continue;
      const stride = Math.ceil(damages.length / DAMAGES_PER_KIND);
      const verdicts = damages
        .filter((_, i) => i % stride === stride >> 1)
        .map(({ apply }) => verdictOf(apply(), options));
      const [passed = 0, undecided = 0] = ['linearizable', 'undecided'].map(
        (word) => verdicts.filter((each) => each === word).length,
      );
      const reason = SOMETIMES_LEGAL.find(([pattern]) => pattern.test(kind))?.[1];
      rows.push({ kind, rejected: verdicts.length - passed - undecided, undecided, passed, reason });
    }
    if (RUNS_ALL_TESTS)
      console.log(`damage to ${name} histories\n${rows.map((row) => JSON.stringify(row)).join('\n')}`);
    expect(rows.filter(({ passed, reason }) => passed > 0 && reason === undefined)).toEqual([]);
    expect(rows.filter(({ rejected }) => rejected > 0).length).toBeGreaterThan(70);
  });
});
