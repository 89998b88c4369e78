// @module-tag long
import { describe, expect, it } from 'vitest';
import { PARTIAL_PARTITION, rowOf } from '../../../src/tools/atlas/atlas.ts';
import { ableToLead, connectedDigraphs, describeEdges, undirected } from '../../../src/tools/atlas/digraphs.ts';

const RUNS = { seed: 'test', replications: 1 };
const ETCD = { preVote: true, checkQuorum: true };

describe('connected directed graphs', () => {
  it.each([
    [2, 2],
    [3, 13],
    [4, 199],
  ])('with %i members, there are %i distinct graphs', (members, count) => {
    expect(connectedDigraphs(members)).toHaveLength(count);
  });

  it('the graphs of three members are unique and include both sparse and complete graphs', () => {
    const edges = connectedDigraphs(3).map(describeEdges);
    expect(new Set(edges).size).toBe(13);
    expect(edges).toContain('1-2 1-3 2-3');
    expect(edges).toContain('1>2 1>3');
  });

  it('a member can lead only if it exchanges messages with a majority', () => {
    expect(
      ableToLead(
        undirected('star', 5, [
          [1, 2],
          [1, 3],
          [1, 4],
        ]),
      ),
    ).toEqual([1]);
    expect(connectedDigraphs(3).filter((graph) => ableToLead(graph).length > 0)).toHaveLength(8);
  });
});

describe('the atlas', () => {
  it('reports a stable leader for a fully connected cluster', () => {
    const whole = connectedDigraphs(3).at(-1)!;
    expect(rowOf(whole, ETCD, RUNS)).toMatchObject({ stableRuns: 3, settledMaxSec: 0, availability: 1 });
  });

  it('reports no stable leader if all links are one-way', () => {
    const [oneWay] = connectedDigraphs(3);
    expect(rowOf(oneWay!, ETCD, RUNS)).toMatchObject({ ableToLead: [], stableRuns: 0, availability: 0 });
  });

  it('reports that five partially partitioned members need PreVote or CheckQuorum for a stable leader', () => {
    const settles = (preVote: boolean, checkQuorum: boolean) =>
      rowOf(PARTIAL_PARTITION, { preVote, checkQuorum }, RUNS);
    const never = settles(false, false);
    expect(never.stableRuns).toBe(0);
    expect(never.termsPerMin).toBeGreaterThan(10);
    for (const [preVote, checkQuorum] of [
      [true, false],
      [false, true],
      [true, true],
    ] as const) {
      expect(settles(preVote, checkQuorum).stableRuns).toBe(3);
    }
  });
});
