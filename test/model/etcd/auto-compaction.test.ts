import { describe, expect, test } from 'vitest';
import { Cpu, Program, Simulator } from '../../../src/engine/index.js';
import { ETCD_ERRORS, type Outcome } from '../../../src/model/api/index.js';
import { startAutoCompaction } from '../../../src/model/etcd/auto-compaction.js';
import type { AutoCompaction } from '../../../src/model/etcd/config.js';
import { put, TestCluster } from './cluster-fixture.js';

const SECOND_US = 1_000_000;
const MINUTE_US = 60 * SECOND_US;
const HOUR_US = 60 * MINUTE_US;
const DONE: Outcome = { kind: 'compact', header: { member: 'm1', revision: 1, raftTerm: 1 } };

/** Compactions of a store whose revision is the number of `unitUs` that have passed. */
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

  test('first after a whole period, then once per period, and never closer than a period to the present', () => {
    expect(compactions(tenMinutes, { unitUs: MINUTE_US, hours: 0.7 })).toEqual([
      [10, 0],
      [20, 9],
      [30, 19],
      [40, 29],
    ]);
  });

  test('of more than an hour comes every hour', () => {
    const config: AutoCompaction = { mode: 'periodic', periodUs: 3 * HOUR_US };
    const asked = compactions(config, { unitUs: 6 * MINUTE_US, hours: 5.5 });
    expect(asked).toEqual([
      [30, 0],
      [40, 9],
      [50, 19],
    ]);
  });

  test('that fails is tried again after a tenth of the period; one that others made counts', () => {
    const answer = (now: number): Outcome => (now < 12 ? ETCD_ERRORS.timeout : ETCD_ERRORS.compacted);
    const asked = compactions(tenMinutes, { unitUs: MINUTE_US, hours: 0.4, answer });
    expect(asked.map(([at]) => at)).toEqual([10, 11, 12, 22]);
  });

  test("is the leader's alone; a new leader knows the past", () => {
    const asked = compactions(tenMinutes, { unitUs: MINUTE_US, hours: 0.6, leads: (now) => now >= 25 });
    expect(asked).toEqual([
      [25, 14],
      [35, 24],
    ]);
  });
});

test('compaction by revision looks every five minutes, and only where there is something to forget', () => {
  const config: AutoCompaction = { mode: 'revision', revisions: 8 };
  expect(compactions(config, { unitUs: MINUTE_US, hours: 0.3 })).toEqual([
    [10, 2],
    [15, 7],
  ]);
});

test('all members forget the same, and say so', () => {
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
])('an idle cluster of etcd %s compacts its last revision %i times', (version, times) => {
  const asked = compactions(
    { mode: 'periodic', periodUs: HOUR_US },
    { unitUs: MINUTE_US, hours: 5.5, newest: 30, version },
  );
  expect(asked.filter(([, revision]) => revision === 30)).toHaveLength(times);
});
