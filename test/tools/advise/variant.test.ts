import { describe, expect, it } from 'vitest';
import type { Document } from '../../../src/scenario/change.ts';
import { situationOf } from '../../../src/tools/advise/situation.ts';
import { calmDocument, withLeaderKills, withSteadyDisks, withTimeouts } from '../../../src/tools/advise/variant.ts';
import { resolved } from '../../run/scenarios.ts';

const SLOW = { fsync: '1ms', 'slow-phases': { fsync: '500ms', between: '1h', lasting: '1m' } };
const ZONES: Document = calmDocument({
  name: 'zones',
  cluster: {
    members: ['m1', { name: 'm2', disk: SLOW }, { name: 'm3', raft: { 'election-timeout': '2s' } }],
    disk: 'ssd',
    leader: 'm1',
  },
  network: {
    zones: { rtt: { a: { b: '4ms' } }, of: { m3: 'b', m1: 'a', m2: 'a' } },
    links: [{ from: 'm3', to: 'm1', delay: '7ms' }],
  },
  workload: { kind: 'idle' },
  faults: [{ at: '1s', action: 'crash', target: 'leader' }],
  stop: { after: '9s' },
});
const read = (document: Document) => resolved(JSON.stringify(document));

describe('variants of a scenario', () => {
  it("drop the faults and keep each member's disk", () => {
    const { faults, cluster } = read(ZONES);
    expect(faults).toEqual([]);
    expect(cluster.members.map(({ disk }) => disk.slowPhases !== undefined)).toEqual([false, true, false]);
    expect(read(calmDocument({ ...ZONES, cluster: { members: 5 } })).cluster.members).toHaveLength(5);
  });

  it('set the timeouts of every member, including a member with its own flags', () => {
    const { cluster } = read(withTimeouts(ZONES, { heartbeatMs: 50, electionMs: 500 }));
    expect(cluster.members.map(({ raft }) => raft.electionTimeoutUs)).toEqual([500_000, 500_000, 500_000]);
  });

  it('can have steady disks, or one that is always slow', () => {
    const phasesOf = (document: Document) => read(document).cluster.members[1]!.disk.slowPhases;
    expect(phasesOf(withSteadyDisks(ZONES))).toBeUndefined();
    expect(phasesOf(withSteadyDisks(ZONES, 'm1'))).toBeUndefined();
    expect(phasesOf(withSteadyDisks(ZONES, 'm2'))!.between).toEqual({ kind: 'constant', valueUs: 0 });
  });

  it('can crash the leader repeatedly, with a restart before each further crash', () => {
    const { faults, stop } = read(withLeaderKills(ZONES, { times: 3, everyMs: 4000 }));
    expect(faults).toMatchObject([{ action: 'crash', target: 'leader', everyUs: 4e6, forUs: 2e6 }]);
    expect(stop.afterUs).toBe(15_600_000);
  });
});

describe('situationOf', () => {
  it('returns the current timeouts, the longest RTT, and one member of each kind', () => {
    const alike = situationOf(read(calmDocument({ ...ZONES, cluster: { members: 3 }, network: {} })));
    expect(alike).toEqual({ today: { heartbeatMs: 100, electionMs: 1000 }, roundTripMs: 0.2, kinds: ['m1'] });
    const { kinds, roundTripMs } = situationOf(read(ZONES));
    expect(kinds).toEqual(['m1', 'm2', 'm3']);
    expect(roundTripMs).toBeCloseTo(11.2, 5);
  });
});
