// @module-tag long
import { pairs, sum } from 'd3-array';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { property } from './property.ts';
import { scenarios } from './scenarios.ts';

const WRITES = ['put', 'txn', 'delete-range'];
/** The shortest gap that `no_writes` counts. */
const LEAST_GAP_SEC = 0.2;
/** If a write has been waiting or failing for this long, there is certainly an outage. */
const SURE_SEC = 1.2;
const LONGER_SEC = 12;

const writing = fc
  .tuple(
    scenarios({ workloads: ['open-loop', 'closed-loop', 'sequential'], faults: { minLength: 1, maxLength: 3 } }),
    fc.nat(2),
  )
  .map(([scenario, size]) => ({
    ...scenario,
    // Most faults cause no outage, so a third of the cases get one that does.
    faults: [
      ...scenario.faults,
      ...(size === 0 ? [{ at: '2s', action: 'pause', target: 'leader', for: '1500ms' }] : []),
    ],
    workload: {
      ...scenario.workload,
      operations: 'put',
      count: 0,
      ...('rate' in scenario.workload && { rate: '10/s' }),
    },
  }));

property('an outage that is reported as ended has the same length in a longer run', {
  isSlow: true,
  of: writing,
  cases: 20,
  sometimes: ['an outage had ended', 'an outage had not ended'],
  async holds(scenario, bench, saw) {
    const endSec = Number.parseFloat(scenario.stop.after);
    const short = (await bench.run(scenario)).metrics['no_writes'];
    if (short === undefined) return;
    const hasEnded = !('isLowerBound' in short);
    saw('an outage had not ended', !hasEnded);
    if (!hasEnded) return;
    saw('an outage had ended', short.value > 0);

    const { metrics, requests } = await bench.run({ ...scenario, stop: { after: `${endSec + LONGER_SEC}s` } });
    const writes = requests
      .filter(({ request }) => WRITES.includes(request!))
      .map(({ issued_ms, latency_ms, error }) => {
        const issuedSec = Number(issued_ms) / 1000;
        return { issuedSec, endedSec: issuedSec + Number(latency_ms) / 1000, hasSucceeded: error === '' };
      });
    const successes = writes.flatMap(({ endedSec, hasSucceeded }) => (hasSucceeded ? endedSec : []));
    const gaps = pairs([0, ...successes.sort((a, b) => a - b), endSec + LONGER_SEC]);
    // The longer run may include further outages, which no client could notice before the short run ended.
    const wasFelt = (fromSec: number): boolean =>
      writes.some(({ issuedSec }) => issuedSec >= fromSec && issuedSec <= endSec - SURE_SEC);
    const later = gaps.filter(
      ([fromSec, toSec]) => toSec > endSec && toSec - fromSec >= LEAST_GAP_SEC && !wasFelt(fromSec),
    );
    const added = metrics['no_writes']!.value - short.value;
    expect(added).toBeGreaterThan(-1e-6);
    expect(added).toBeLessThan(sum(later, ([fromSec, toSec]) => toSec - fromSec) + 1e-6);
  },
});

const steady = (perSec: number) => ({ kind: 'open-loop', operations: 'put', rate: `${perSec}/s`, arrivals: 'even' });
const PATIENT = { leader: 'm1', raft: { 'election-timeout': '20s' } };
const harmless = (atSec: number) => [{ at: `${atSec}s`, action: 'clock-drift', rate: 1.001, target: 'm3' }];
const between = (min: number, max: number) => fc.integer({ min, max });

property('an outage is counted in full even if it overlaps the warm-up', {
  of: fc.record({ forSec: between(1, 6), warmUpSec: between(1, 10) }),
  cases: 3,
  examples: [{ forSec: 3, warmUpSec: 9 }],
  sometimes: ['it ended in the warm-up'],
  async holds({ forSec, warmUpSec }, bench, saw) {
    const faults = ['m2', 'm3'].map((target) => ({ at: '2s', action: 'pause', target, for: `${forSec}s` }));
    const scenario = { name: 'warm', cluster: PATIENT, workload: steady(20), faults, stop: { after: '12s' } };
    const { metrics } = await bench.run({ ...scenario, 'warm-up': `${warmUpSec}s` });
    saw('it ended in the warm-up', warmUpSec > 2 + forSec);
    expect(Math.abs(metrics['no_writes']!.value - forSec)).toBeLessThan(0.1);
  },
});

property('disk stalls count towards no_writes with or without an unrelated fault', {
  of: fc.record({ seed: fc.nat(), stallMs: between(1500, 4500), perSec: between(10, 40), atSec: between(0, 20) }),
  // The fault comes just after a stall has begun.
  examples: [{ seed: 2015812944, stallMs: 1500, perSec: 36, atSec: 12 }],
  cases: 4,
  sometimes: ['the disks stalled'],
  async holds({ seed, stallMs, perSec, atSec }, bench, saw) {
    const disk = { fsync: '1ms', 'slow-phases': { fsync: `${stallMs}ms`, between: '6s', lasting: '100ms' } };
    const cluster = { ...PATIENT, 'shared-disk': true, disk };
    for (const faults of [[], harmless(atSec)]) {
      const { metrics, requests } = await bench.run({
        name: 'stalls',
        seed,
        cluster,
        workload: steady(perSec),
        faults,
        stop: { after: '25s' },
      });
      const successes = requests.flatMap((row) =>
        row['error'] === '' ? (Number(row['issued_ms']) + Number(row['latency_ms'])) / 1000 : [],
      );
      const gaps = pairs([0, ...successes.sort((a, b) => a - b), 25], (from, to) => to - from);
      saw(
        'the disks stalled',
        gaps.some((sec) => sec > SURE_SEC),
      );
      // A gap begins up to one arrival before a write waits.
      const { value } = metrics['no_writes']!;
      expect(value).toBeGreaterThanOrEqual(sum(gaps, (sec) => (sec > SURE_SEC ? sec - 1 / perSec : 0)));
      expect(value).toBeLessThan(sum(gaps, (sec) => (sec > 1 ? sec : 0)) + 0.001);
    }
  },
});

property('a slow but working cluster has no outage', {
  of: fc.record({
    delayMs: between(300, 800),
    workload: fc.constantFrom(
      { kind: 'sequential', operations: 'put', count: 0 },
      { kind: 'sequential', operations: { put: 1, sget: 3 }, count: 0 },
      steady(0.5),
    ),
    atSec: between(0, 50),
  }),
  cases: 4,
  sometimes: ['writes took over 2 s'],
  async holds({ delayMs, workload, atSec }, bench, saw) {
    const network = { members: { egress: { delay: `${delayMs}ms` } } };
    for (const faults of [[], harmless(atSec)]) {
      const { metrics } = await bench.run({
        name: 'slow',
        cluster: PATIENT,
        network,
        workload,
        faults,
        stop: { after: '60s' },
      });
      saw('writes took over 2 s', metrics['put_latency_median']!.value > 2000);
      expect(metrics['no_writes']!.value).toBe(0);
    }
  },
});
