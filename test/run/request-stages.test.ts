import { expect, test } from 'vitest';
import type { RequestEvent } from '../../src/model/api/index.ts';
import { type Observation, Observations } from '../../src/model/observations.ts';
import { get, put, TestCluster } from '../model/etcd/cluster-fixture.ts';

/** Returns the events, in order, that occur while `member` handles `request`. */
function observed(member: string, request: ReturnType<typeof put> | ReturnType<typeof get>): Observation[] {
  const observations = new Observations();
  const events: Observation[] = [];
  for (const topic of ['requests', 'steps', 'disks'] as const)
    observations.subscribe(topic, (event) => events.push(event));
  const cluster = TestCluster.settled({ observations, delay: '5ms', costs: { callUs: 100, applyUs: 10 } });
  const client = cluster.client(member);
  events.length = 0;
  cluster.call(client, request);
  return events;
}

const stagesOf = (events: readonly Observation[]): RequestEvent[] =>
  events.filter((event): event is RequestEvent => event.kind.startsWith('request-'));

test.each(['m1', 'm2'])('a write through %s emits an event for every stage, in order', (member) => {
  const events = observed(member, put('a'));
  const stages = stagesOf(events);
  expect(stages.map(({ kind }) => kind)).toEqual([
    'request-issued',
    'request-sent',
    'request-received',
    'request-begun',
    'request-proposed',
    'request-executed',
    'request-ended',
  ]);
  expect(new Set(stages.map(({ id }) => id)).size).toBe(1);
  const proposed = stages.find((stage) => stage.kind === 'request-proposed')!;
  const isOurs = (data: unknown): boolean => {
    const { member: by, sequence } = (data ?? {}) as { member?: number; sequence?: number };
    return `m${by}` === member && sequence === (proposed as { sequence: number }).sequence;
  };
  const stored = events.filter(
    (event) => event.kind === 'entries-stored' && event.entries.some(({ data }) => isOurs(data)),
  );
  const applied = events.find(
    (event) => event.kind === 'applied' && event.member === member && isOurs(event.entry.data),
  );
  const executed = stages.find((stage) => stage.kind === 'request-executed')!;
  const storedByQuorumUs = stored[1]!.atUs;
  const times = [proposed.atUs, storedByQuorumUs, applied!.atUs, executed.atUs];
  expect(times).toEqual([...times].sort((a, b) => a - b));
  expect(events.some((event) => event.kind === 'disk-written' && event.atUs > event.begunUs)).toBe(true);
});

test('a read is executed without being proposed to Raft', () => {
  const kinds = stagesOf(observed('m2', get('a'))).map(({ kind }) => kind);
  expect(kinds).toContain('request-executed');
  expect(kinds).not.toContain('request-proposed');
});
