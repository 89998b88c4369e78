import { describe, expect, test } from 'vitest';
import { type ErrorResponse, ETCD_ERRORS } from '../../../src/model/api/index.ts';
import { ReadIndexLoop } from '../../../src/model/etcd/read-index.ts';
import type { RawNode } from '../../../src/model/raft/raw-node.ts';
import { processContext } from './process-fixture.ts';

const MS = 1000;

/** Runs a read loop in isolation. `asked` collects its ReadIndex rounds, and `ends` the results of the reads. */
function loop() {
  const context = processContext();
  const applier = { appliedIndex: 0 };
  const asked: unknown[] = [];
  const ends: [string, ErrorResponse | undefined][] = [];
  const reads = new ReadIndexLoop({
    ...context,
    applier,
    driver: { kick: () => {} },
    raft: { state: 'StateFollower', readIndex: (round: unknown) => asked.push(round) } as unknown as RawNode,
  });
  const read = (name: string): void => reads.read((error) => ends.push([name, error]));
  const confirm = (index: number, round = asked.at(-1)): void => reads.confirmed([{ index, context: round }]);
  return { ...context, applier, asked, ends, reads, read, confirm };
}

describe('the read loop', () => {
  test('defers reads that arrive during a round to the next round', () => {
    const { asked, ends, read, confirm } = loop();
    for (const name of ['a', 'b', 'c']) read(name);
    expect(asked).toHaveLength(1);
    confirm(0);
    expect(ends).toEqual([['a', undefined]]);
    expect(asked).toHaveLength(2);
    confirm(0, asked[0]);
    expect(ends).toHaveLength(1);
    confirm(0);
    expect(ends.map(([name]) => name)).toEqual(['a', 'b', 'c']);
  });

  test('waits until the confirmed index is applied', () => {
    const { applier, ends, reads, read, confirm } = loop();
    read('a');
    confirm(5);
    applier.appliedIndex = 4;
    reads.applied();
    expect(ends).toEqual([]);
    applier.appliedIndex = 5;
    reads.applied();
    expect(ends).toEqual([['a', undefined]]);
  });

  test('retries every 500 ms until it times out', () => {
    const { simulator, asked, ends, read, metrics } = loop();
    read('a');
    simulator.run(1600 * MS);
    expect(asked).toEqual([asked[0], asked[0], asked[0], asked[0]]);
    simulator.run(7001 * MS);
    expect(ends).toEqual([['a', ETCD_ERRORS.timeout]]);
    expect(metrics.slowReadIndexes.value).toBe(1);
  });

  test('fails an unconfirmed round when the leader changes, but not a confirmed round', () => {
    const { ends, reads, read, confirm } = loop();
    read('a');
    read('b');
    reads.leaderChanged();
    expect(ends).toEqual([['a', ETCD_ERRORS.leaderChanged]]);
    confirm(5);
    reads.leaderChanged();
    expect(ends).toHaveLength(1);
  });
});
