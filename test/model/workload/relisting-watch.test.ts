/* Tests the watches of `mixed` that list their prefix first, and again after a compaction. */

import { describe, expect, test } from 'vitest';
import { parseScenario } from '../../../src/index.ts';
import { runScenario } from '../../../src/run/index.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

const OUTAGE = { at: '1s', action: 'crash', target: 'm3', for: '3s' };
const COMPACT = { at: '3s', action: 'compact', target: 'm1' };

/** Three watches at m3 follow 20 keys, which are written at m1. */
function run(watch: object, faults: readonly object[]) {
  const writes = { operation: 'update', prefix: '/app/', keys: 20, rate: '10/s', to: 'm1' };
  const informers = { operation: 'watch', prefix: '/app/', callers: 3, to: 'm3', ...watch };
  const workload = { kind: 'mixed', streams: { writes, informers } };
  const scenario = { name: 'relist', cluster: { leader: 'm1' }, workload, faults, stop: { after: '10s' } };
  const { metrics } = runScenario(resolved(JSON.stringify(scenario)), OPTIONS).result;
  return (metric: string): number | undefined => metrics[metric]?.value;
}

describe('a watch with list', () => {
  test('lists again after a compaction, and so gets the skipped writes late instead of missing them', () => {
    const listing = run({ list: true }, [OUTAGE, COMPACT]);
    const plain = run({}, [OUTAGE, COMPACT]);

    expect([listing('relists_informers'), listing('list_latency_count')]).toEqual([3, 3]);
    expect(listing('watch_events_missing_informers')).toBe(0);
    expect(listing('watch_events_late_informers')).toBeGreaterThan(40);
    expect([plain('relists_informers'), plain('list_latency_count')]).toEqual([undefined, undefined]);
    expect(plain('watch_events_missing_informers')).toBeGreaterThan(40);
  });

  test('gets events again after the list', () => {
    const [healthy, relisted] = [[], [OUTAGE, COMPACT]].map((faults) =>
      run({ list: true }, faults)('watch_event_latency_informers_count'),
    );
    expect(relisted! / healthy!).toBeGreaterThan(0.4);
  });

  test('resumes without a list if nothing was compacted, and needs no first list if it is open at 0 s', () => {
    const value = run({ list: true }, [OUTAGE]);
    expect([value('relists_informers'), value('list_latency_count')]).toEqual([0, undefined]);
    expect(value('watch_events_missing_informers')).toBe(0);
  });

  test('adds no storm of lists before 0 s to the results', () => {
    const [listing, plain] = [true, false].map((list) => run({ list, timeout: '1us' }, []));
    expect([listing!('errors_informers'), listing!('peak_memory_m3')]).toEqual([0, plain!('peak_memory_m3')]);
  });

  test('that begins during the run lists first, page by page', () => {
    const value = run({ list: true, 'list-limit': 8, at: '2s' }, []);
    expect([value('relists_informers'), value('list_latency_count')]).toEqual([0, 3 * 3]);
    expect(value('watch_event_latency_informers_count')).toBeGreaterThan(150);
  });

  test('repeats a failed list after a second, until its stream ends', () => {
    const hang = { at: '1s', action: 'pause', target: 'm3', for: '4500ms' };
    const watch = { list: true, at: '2s', timeout: '400ms' };
    // The lists at 2, 3.4 and 4.8 s time out.
    const repeated = run(watch, [hang]);
    expect([repeated('errors_informers'), repeated('list_latency_count')]).toEqual([3 * 3, 3]);
    const ended = run({ ...watch, for: '1s' }, [hang]);
    expect([ended('errors_informers'), ended('list_latency_count')]).toEqual([3, undefined]);
  });
});

test('list-limit without list gets a warning', () => {
  const workload = { kind: 'mixed', streams: { w: { operation: 'watch', 'list-limit': 5 } } };
  const { warnings } = parseScenario(JSON.stringify({ name: 'w', workload, stop: { after: '1s' } }));
  expect(warnings.join()).toMatch(/streams\.w\.list-limit.*without list: true/);
});
