import { describe, expect, it } from 'vitest';
import { runScenario } from '../../../src/run/index.ts';
import { invoke } from '../../cli/invoke.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

const READS = 40;

/** How many values of 10 kB the members sent per read, and the share of reads that is reported as empty. */
function reading(workload: object) {
  const all = { count: READS, 'value-size': '10kB', 'key-space': 50, operations: 'lget', ...workload };
  const { members, metrics } = runScenario(resolved(JSON.stringify({ name: 'reads', workload: all })), OPTIONS).result;
  const sentBytes = members.reduce((sum, { clientSentBytes }) => sum + clientSentBytes, 0);
  return { values: Math.round(sentBytes / READS / 10_000), empty: metrics['reads_without_key']?.value };
}

describe.each([{ kind: 'sequential' }, { kind: 'open-loop', rate: '100/s' }, { kind: 'closed-loop', clients: 2 }])(
  '$kind',
  (kind) => {
    it('finds values of the configured size in a read-only run', () => {
      expect(reading(kind)).toEqual({ values: 1, empty: undefined });
      expect(reading({ ...kind, operations: 'sget', 'key-size': '1B' })).toEqual({ values: 1, empty: undefined });
    });

    it('does not report empty reads if the values are small anyway', () => {
      expect(reading({ ...kind, 'existing-keys': false, 'value-size': '256B' }).empty).toBeUndefined();
    });

    it('reports reads that find nothing', () => {
      expect(reading({ ...kind, 'existing-keys': false })).toEqual({ values: 0, empty: 1 });
      expect(reading({ ...kind, 'key-space': 1e9 }).empty).toBe(1);
      const seldomWriting = { ...kind, operations: { lget: 100, put: 1 } };
      expect(reading(seldomWriting).empty).toBeGreaterThan(0.9);
      expect(reading({ ...seldomWriting, 'existing-keys': true })).toEqual({ values: 1, empty: undefined });
    });
  },
);

it('declared keys exist even if their values exceed max-request-bytes', () => {
  expect(reading({ kind: 'sequential', 'value-size': '2MB', 'key-space': 3 }).empty).toBeUndefined();
});

it('a sweep warns if the reads of its runs found nothing', { tags: 'long' }, async () => {
  const workload = '{kind: sequential, operations: lget, count: 20, value-size: 10kB}';
  const vary = 'workload.existing-keys=true,false';
  const { stderr } = await invoke('sweep', 'hello', '--set', `workload=${workload}`, '--vary', vary, '--jobs', '1');
  expect(stderr).toMatch(/warning: in 1 of 2 runs, reads found no key/);
});
