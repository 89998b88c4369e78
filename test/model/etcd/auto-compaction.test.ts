import { describe, expect, test } from 'vitest';
import { Cpu, Program, Simulator } from '../../../src/engine/index.ts';
import { ETCD_ERRORS, type Outcome } from '../../../src/model/api/index.ts';
import { startAutoCompaction } from '../../../src/model/etcd/auto-compaction.ts';
import type { AutoCompaction } from '../../../src/model/etcd/config.ts';
import { put, TestCluster } from './cluster-fixture.ts';

const SECOND_US = 1_000_000;
const MINUTE_US = 60 * SECOND_US;
const HOUR_US = 60 * MINUTE_US;
const DONE: Outcome = { kind: 'compact', header: { member: 'm1', revision: 1, raftTerm: 1 } };

/** Lists the compactions of a store whose revision increases by one every `unitUs`. */
function compactions(
  config: AutoCompaction,
  { unitUs, hours, answer = () => DONE, leads = () => true, version = '3.5', newest = Infinity }: Setting,
): (readonly [at: number, revision: number])[] {
  const simulator = new Simulator('1');
  const asked: [number, number][] = [];
  const now = (): number => Math.round(simulator.nowUs / unitUs);
  startAutoCompaction(config, {
    simulator,
    config: { version } as never,
    program: new Program(new Cpu(simulator, 1)),
    store: {
      get revision() {
        return Math.min(now(), newest);
      },
    },
    leadership: {
      get leads() {
        return leads(now());
      },
    },
    proposals: {
      propose: (command, _bytes, _deadlineUs, done) => {
        if (command.kind === 'compact') asked.push([now(), command.revision]);
        done(answer(now()));
        return asked.length;
      },
    },
  });
  simulator.run(hours * HOUR_US);
  return asked;
}

interface Setting {
  readonly unitUs: number;
  readonly hours: number;
  readonly version?: string;
  /** The revision at which writes end. */
  readonly newest?: number;
  readonly answer?: (now: number) => Outcome;
  readonly leads?: (now: number) => boolean;
}

describe('periodic compaction', () => {
  const tenMinutes: AutoCompaction = { mode: 'periodic', periodUs: 10 * MINUTE_US };

  test('runs after each full period, and retains at least one period of history', () => {
    expect(compactions(tenMinutes, { unitUs: MINUTE_US, hours: 0.7 })).toEqual([
      [10, 0],
      [20, 9],
      [30, 19],
      [40, 29],
    ]);
  });

  test('runs every hour if the period is longer than an hour', () => {
    const config: AutoCompaction = { mode: 'periodic', periodUs: 3 * HOUR_US };
    const asked = compactions(config, { unitUs: 6 * MINUTE_US, hours: 5.5 });
    expect(asked).toEqual([
      [30, 0],
      [40, 9],
      [50, 19],
    ]);
  });

  test('retries a failure after a tenth of the period, and treats "already compacted" as success', () => {
    const answer = (now: number): Outcome => (now < 12 ? ETCD_ERRORS.timeout : ETCD_ERRORS.compacted);
    const asked = compactions(tenMinutes, { unitUs: MINUTE_US, hours: 0.4, answer });
    expect(asked.map(([at]) => at)).toEqual([10, 11, 12, 22]);
  });

  test('runs only on the leader, which uses the revisions that it recorded as a follower', () => {
    const asked = compactions(tenMinutes, { unitUs: MINUTE_US, hours: 0.6, leads: (now) => now >= 25 });
    expect(asked).toEqual([
      [25, 14],
      [35, 24],
    ]);
  });
});

test('revision compaction runs every five minutes if there are revisions to discard', () => {
  const config: AutoCompaction = { mode: 'revision', revisions: 8 };
  expect(compactions(config, { unitUs: MINUTE_US, hours: 0.3 })).toEqual([
    [10, 2],
    [15, 7],
  ]);
});

test('auto-compaction compacts all members to the same revision, and older reads fail', () => {
  const cluster = TestCluster.settled({ raft: { 'auto-compaction-retention': '5s' } });
  const client = cluster.client('m2');
  for (let i = 0; i < 120; i++) {
    cluster.call(client, put('a', String(i)));
    cluster.runFor(100_000);
  }
  const compacted = cluster.members.map(({ store }) => store!.compactRevision);
  expect(new Set(compacted).size).toBe(1);
  expect(compacted[0]).toBeGreaterThan(10);
  expect(compacted[0]).toBeLessThan(cluster.leader!.store!.revision - 50);
  const old = cluster.call(client, { kind: 'range', key: 'a', revision: 5 });
  expect(old.outcome).toEqual(ETCD_ERRORS.compacted);
});

test.each([
  ['3.5', 4],
  ['3.6', 1],
])('an idle etcd %s cluster compacts its last revision %i times', (version, times) => {
  const asked = compactions(
    { mode: 'periodic', periodUs: HOUR_US },
    { unitUs: MINUTE_US, hours: 5.5, newest: 30, version },
  );
  expect(asked.filter(([, revision]) => revision === 30)).toHaveLength(times);
});
