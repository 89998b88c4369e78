// @module-tag long
/* Adding a stream or a setting to a scenario must leave the rest of the scenario intact, or produce a warning. */
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { parseScenario, runScenario } from '../../src/index.ts';
import { property } from './property.ts';

const oneOf = fc.constantFrom;
const parsed = (scenario: object) => parseScenario(JSON.stringify({ name: 'drawn', ...scenario }));

const finiteWriter = fc.record({
  operation: oneOf('put', 'update'),
  end: oneOf<object>({ for: '6s' }, { count: 40 }, { at: '3s', for: '2s' }, { at: '2s', count: 10 }),
  size: oneOf<object>({}, {}, { 'value-size': '1kB' }),
});

const addedStream = fc.oneof(
  fc.record({
    operation: oneOf('put', 'update', 'get', 'list'),
    prefix: oneOf('/app/', '/other/'),
    keys: oneOf(2, 50),
    count: oneOf(0, 1, 3),
    rate: oneOf('10/s'),
    'value-size': oneOf(undefined, '20kB'),
  }),
  fc.record({
    operation: oneOf('lease'),
    ttl: oneOf('2s'),
    count: oneOf(1),
    to: oneOf('m3'),
    lifetime: oneOf(undefined, '1s', '5s'),
  }),
);

property("adding a stream never shortens another stream, and warns if it changes that stream's value size", {
  isSlow: true,
  of: fc.record({ writer: finiteWriter, added: addedStream }),
  cases: 30,
  sometimes: ['a size was inherited', 'a lease was lost', 'the run ended early'],
  async holds({ writer: { operation, end, size }, added }, _bench, saw) {
    const writes = {
      operation,
      prefix: '/app/',
      keys: 10,
      rate: '10/s',
      arrivals: 'even',
      to: 'm1',
      ...end,
      ...size,
    };
    const [alone, both] = [{ writes }, { writes, added }].map((streams) => {
      const scenario = parsed({
        cluster: { leader: 'm1' },
        workload: { kind: 'mixed', streams },
        faults: [{ at: '200ms', action: 'pause', target: 'm3' }],
        stop: { after: '8s' },
      });
      const { history, result, startUs, endUs } = runScenario(scenario, { history: true });
      saw('a lease was lost', (result.metrics['leases_lost_added']?.value ?? 0) > 0);
      saw('the run ended early', 'added' in streams && endUs - startUs < 7e6);
      const sizes = history.flatMap(({ client, request }) => {
        const [put] = request.kind === 'txn' ? request.success : [request];
        return client.includes('mixed/writes/') && put?.kind === 'put' ? put.value.sizeBytes : [];
      });
      return { sizes, count: result.metrics['latency_writes_count']?.value, warnings: scenario.warnings };
    });
    expect(both!.count).toBe(alone!.count);
    const isWarned = both!.warnings.some((warning) => warning.includes('workload.streams.writes'));
    saw('a size was inherited', isWarned);
    expect(String([...new Set(both!.sizes)]) !== String([...new Set(alone!.sizes)])).toBe(isWarned);
  },
});

const EGRESS = { delay: '30ms', loss: '1%', duplicate: '1%', rate: '1Gbit', limit: 500, profile: 'wifi' };
const DISK = { fsync: '2ms', 'sync-cpu': '50us', 'write-rate': '100MB/s' };

/** Draws a subset of the settings. */
const someOf = (settings: object) => fc.subarray(Object.entries(settings)).map(Object.fromEntries);

/**
 * Each function builds a scenario from a group's settings and one host's override. The test overrides one key with the
 * value that the group already has.
 */
const SETTINGS = {
  'member egress': (group: object, own?: object) => ({
    network: { members: { egress: group, 'line-rate': '10Gbit' }, hosts: { m2: { egress: own } } },
  }),
  'client egress': (group: object, own?: object) => ({
    network: { clients: { egress: group }, hosts: { client1: { egress: own } } },
  }),
  disk: (group: object, own?: object) => ({ cluster: { disk: group, members: ['m1', { name: 'm2', disk: own }] } }),
  raft: (group: object, own?: object) => ({ cluster: { raft: group, members: ['m1', { name: 'm2', raft: own }] } }),
  cpu: (group: object, own?: object) => ({ cluster: { cpu: group, members: ['m1', { name: 'm2', cpu: own }] } }),
};

const groups = fc.oneof(
  fc.tuple(oneOf('member egress' as const, 'client egress' as const), someOf(EGRESS)),
  fc.tuple(
    oneOf('disk' as const),
    someOf(DISK).map((disk) => ({ fsync: DISK.fsync, ...disk })),
  ),
  fc.tuple(oneOf('raft' as const), someOf({ 'election-timeout': '2s', 'pre-vote': false, 'snapshot-count': 50 })),
  fc.tuple(oneOf('cpu' as const), someOf({ cores: 2, speed: 0.5, costs: { wake: '1us' } })),
);

property('overriding one key for one host either leaves all other settings unchanged or produces a warning', {
  of: groups.filter(([, group]) => Object.keys(group).length > 0),
  cases: 60,
  sometimes: ['a value was dropped', 'nothing changed'],
  async holds([kind, group], _bench, saw) {
    const resolve = (own?: object) =>
      parsed({ workload: { kind: 'idle' }, stop: { after: '1s' }, ...SETTINGS[kind](group, own) });
    const [key, value] = Object.entries(group)[0]!;
    const [before, after] = [resolve(), resolve({ [key]: value })];
    if (JSON.stringify(after.settings) === JSON.stringify(before.settings)) saw('nothing changed');
    else {
      saw('a value was dropped');
      expect(after.warnings).toEqual([expect.stringContaining('loses its')]);
    }
    expect(resolve(group).warnings).toEqual([]);
  },
});
