// @module-tag long
import { expect, test } from 'vitest';
import { Streams } from '../../../src/engine/index.ts';
import { SEEDS, Sometimes } from '../../seeds.ts';
import { TestCluster } from '../etcd/cluster-fixture.ts';
import { injectAll, randomSchedule, SCHEDULE_US, stateOf, stateUnder } from './schedules.ts';

/** Schedules per seed. 10,000 take a few minutes: ETCDSIM_TEST_SCHEDULES=10000 npx vitest run test/model/faults/overlap.test.ts */
const SCHEDULES = Number(process.env['ETCDSIM_TEST_SCHEDULES'] ?? 60);
const POLL_INTERVAL_US = 250_000;

test.each(SEEDS)('the worse of two overlapping faults applies, and no effect remains afterwards (seed %i)', (seed) => {
  const sometimes = new Sometimes(
    'two of a kind overlapped',
    'a member restarted while disturbed',
    'a leader was a target',
  );
  const draws = new Streams(String(seed)).stream('test/schedules');
  for (let i = 0; i < SCHEDULES; i++) {
    const cluster = TestCluster.settled({ seed: `${seed}/${i}`, delay: '10ms' });
    const quiet = stateOf(cluster);
    const schedule = randomSchedule(draws);
    const said = `schedule ${i}: ${JSON.stringify(schedule)}`;
    const injections = injectAll(cluster, schedule);
    const untilUs = cluster.nowUs + SCHEDULE_US;
    while (cluster.nowUs < untilUs) {
      cluster.runFor(POLL_INTERVAL_US);
      expect(stateOf(cluster), said).toEqual(stateUnder(injections, cluster, quiet));
      const kinds = [...injections].map(({ action, target }) => `${action} ${target.name}`);
      sometimes.saw('two of a kind overlapped', new Set(kinds).size < kinds.length);
      sometimes.saw(
        'a member restarted while disturbed',
        [...injections].some(({ target }) => target.up && target.incarnations.length > 1),
      );
      sometimes.saw(
        'a leader was a target',
        [...injections].some(({ target }) => target.role === 'leader'),
      );
    }
    expect(injections.size, said).toBe(0);
    cluster.runFor(POLL_INTERVAL_US);
    expect(stateOf(cluster), said).toEqual(quiet);
    expect(
      cluster.runUntil(() => cluster.converged, 60_000_000, 100_000),
      `works again after ${said}`,
    ).toBe(true);
  }
  expect(sometimes.missing()).toEqual([]);
});
