import { describe, expect, test } from 'vitest';
import { ETCD_ERRORS } from '../../../src/model/api/index.ts';
import { etcdDecisions } from '../../../src/model/etcd/decisions.ts';
import { LeadershipCheck } from '../../../src/model/etcd/leadership-check.ts';
import type { ReadDone } from '../../../src/model/etcd/read-index.ts';
import type { RaftState } from '../../../src/model/raft/types.ts';
import { processContext } from './process-fixture.ts';

/** Checks a leader that has not ticked for `silentMs`. `told` collects the results, and `asked` the ReadIndex requests. */
function check({ silentMs = 0, version = '3.6' as const, patch }: Setting = {}) {
  const context = processContext({ version, patch });
  const raft: { state: RaftState; term: number } = { state: 'StateLeader', term: 2 };
  const asked: ReadDone[] = [];
  const told: boolean[] = [];
  const part = new LeadershipCheck({
    ...context,
    decisions: etcdDecisions,
    raft,
    driver: { tickedUs: -1000 * silentMs },
    reads: { read: (done) => asked.push(done) },
  });
  part.confirm((leads) => told.push(leads));
  return { raft, asked, told };
}

interface Setting {
  readonly silentMs?: number;
  readonly version?: '3.4' | '3.5' | '3.6' | '3.7';
  readonly patch?: number;
}

describe('the leadership check', () => {
  test('uses ReadIndex if the leader has not ticked for three heartbeat intervals', () => {
    expect(check({ silentMs: 299 })).toMatchObject({ asked: [], told: [true] });
    const { asked, told } = check({ silentMs: 301 });
    expect([asked.length, told]).toEqual([1, []]);
    asked[0]!(undefined);
    expect(told).toEqual([true]);
  });

  test('fails if ReadIndex times out or the term has changed', () => {
    const alone = check({ silentMs: 1000 });
    alone.asked[0]!(ETCD_ERRORS.timeout);
    const replaced = check({ silentMs: 1000 });
    replaced.raft.term = 3;
    replaced.asked[0]!(undefined);
    expect([alone.told, replaced.told]).toEqual([[false], [false]]);
  });

  test.each<[Setting, number, number]>([
    [{ version: '3.4', patch: 30 }, 0, 0],
    [{ version: '3.4', patch: 31 }, 1, 1],
    [{ version: '3.4', patch: 34 }, 0, 1],
    [{ version: '3.4' }, 0, 1],
    [{ version: '3.5', patch: 12 }, 0, 0],
    [{ version: '3.5', patch: 13 }, 1, 1],
    [{ version: '3.5' }, 0, 1],
    [{ version: '3.7' }, 0, 1],
  ])('in release %o sends %i ReadIndex requests normally, and %i after a pause', (release, usually, afterPause) => {
    const asked = [0, 1000].map((silentMs) => check({ ...release, silentMs }).asked.length);
    expect(asked).toEqual([usually, afterPause]);
  });
});
