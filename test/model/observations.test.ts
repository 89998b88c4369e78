import { describe, expect, test } from 'vitest';
import type { MessageEvent, RoleEvent } from '../../src/model/etcd/index.ts';
import { Observations } from '../../src/model/observations.ts';
import { put, TestCluster } from './etcd/cluster-fixture.ts';

describe('observations', () => {
  test("reject a subscription after the model has requested the topic's publisher", () => {
    const observations = new Observations();
    expect(observations.publisher('roles')).toBeUndefined();
    expect(() => observations.subscribe('roles', () => {})).toThrow(/before the run begins/);
    observations.subscribe('disks', () => {});
    expect(observations.publisher('disks')).toBeDefined();
  });

  test('report why a member campaigns, and why a leader steps down', () => {
    const roles: RoleEvent[] = [];
    const observations = new Observations();
    observations.subscribe('roles', (event) => roles.push(event));
    const cluster = TestCluster.settled({ observations });
    roles.length = 0;
    const heal = cluster.inject('partition', cluster.member('m1'));
    cluster.runFor(5_000_000);
    heal();
    cluster.runFor(2_000_000);
    const campaign = roles.find((event) => event.kind === 'campaigned' && event.member !== 'm1');
    expect(campaign).toMatchObject({ cause: { kind: 'leader-silent', leader: 'm1' } });
    const { cause } = campaign as Extract<RoleEvent, { kind: 'campaigned' }>;
    expect(cause.kind === 'leader-silent' && cause.silentUs).toBeGreaterThanOrEqual(900_000);
    // m1 was the leader itself, so the event names no previous leader.
    expect(roles.find((event) => event.kind === 'campaigned' && event.member === 'm1')).toMatchObject({
      cause: { kind: 'leader-silent', leader: undefined },
    });
    expect(roles.find((event) => event.kind === 'stepped-down')).toMatchObject({
      member: 'm1',
      cause: { kind: 'no-quorum' },
    });
  });

  test("report every campaign, including a candidate's retries", () => {
    const campaigns: RoleEvent[] = [];
    const observations = new Observations();
    observations.subscribe('roles', (event) => {
      if (event.kind === 'campaigned') campaigns.push(event);
    });
    const cluster = TestCluster.settled({ observations, version: '3.4' });
    for (const name of ['m1', 'm2']) cluster.member(name).crash();
    campaigns.length = 0;
    cluster.runFor(10_000_000);
    expect(campaigns.length).toBeGreaterThan(3);
    const terms = campaigns.map((event) => event.kind === 'campaigned' && event.term);
    expect(new Set(terms).size).toBe(campaigns.length);
  });

  test('account for every peer message as received, dropped with a reason, or in flight', () => {
    const events: MessageEvent[] = [];
    const observations = new Observations();
    observations.subscribe('messages', (event) => events.push(event));
    const cluster = TestCluster.settled({ observations, delay: '2ms' });
    const client = cluster.client('m1');
    const heal = cluster.inject('message-loss', cluster.member('m1'), { ratio: 0.2 });
    for (let i = 0; i < 20; i++) cluster.send(client, put(`key${i}`));
    cluster.runFor(3_000_000);
    heal();
    cluster.member('m3').crash();
    cluster.runFor(3_000_000);
    const fates = new Map<number, string>();
    for (const event of events) {
      if (event.kind === 'message-sent') expect(fates.has(event.id)).toBe(false);
      fates.set(event.id, event.kind === 'message-dropped' ? event.reason : event.kind);
    }
    const counts = new Map<string, number>();
    for (const fate of fates.values()) counts.set(fate, (counts.get(fate) ?? 0) + 1);
    for (const fate of ['message-received', 'fault', 'not-connected'])
      expect(counts.get(fate), fate).toBeGreaterThan(0);
    // Only the messages of the last few milliseconds are still in flight.
    expect(counts.get('message-sent') ?? 0).toBeLessThan(10);
  });
});
