import { describe, expect, it } from 'vitest';
import { ETCD_ERRORS } from '../../../src/model/api/index.ts';
import { put, type Setting, TestCluster } from './cluster-fixture.ts';

/** The leader m1 gets SIGTERM. */
function stopped(setting: Setting, { isWatched }: { readonly isWatched: boolean }) {
  const test = TestCluster.settled({ delay: '2.5ms', ...setting });
  const [member, client] = [test.member('m1'), test.client('m1')];
  const seen: string[] = [];
  if (isWatched)
    client.watch({ key: 'k' }, { events: (events) => seen.push(...events.map(({ kv }) => kv.value.text)) });
  test.runFor(100_000);
  const signalUs = test.nowUs;
  const start = test.inject('stop', member);
  const secUntil = (holds: () => boolean): number =>
    test.runUntil(holds) ? (test.nowUs - signalUs) / 1e6 : Number.NaN;
  return { test, member, client, seen, start, secUntil };
}

describe('a graceful shutdown', () => {
  it('transfers leadership immediately if no stream is open', () => {
    const { test, member, secUntil } = stopped({}, { isWatched: false });
    expect(secUntil(() => test.leader !== undefined && test.leader !== member)).toBeLessThan(0.05);
    expect(secUntil(() => !member.up)).toBeCloseTo(0.11, 1);
  });

  it('waits for the request timeout before transferring leadership if a watch is open', () => {
    const { test, member, client, seen, secUntil } = stopped({}, { isWatched: true });
    test.runFor(100_000);
    expect(test.call(client, put('k', 'refused'), 1e6).outcome).toMatchObject({ code: 'DeadlineExceeded' });
    expect(test.call(test.client('m2'), put('k', 'elsewhere')).tookUs).toBeLessThan(20_000);
    test.runFor(100_000);
    expect(seen).toEqual(['elsewhere']);
    expect(secUntil(() => test.leader !== member)).toBeCloseTo(7, 1);
    expect(secUntil(() => !member.up)).toBeCloseTo(7.1, 1);
  });

  it('waits longer with a longer election timeout', () => {
    const { member, secUntil } = stopped({ raft: { 'election-timeout': '5s' } }, { isWatched: true });
    expect(secUntil(() => !member.up)).toBeCloseTo(15.1, 1);
  });

  it('finishes the calls in flight', () => {
    const test = TestCluster.settled({ delay: '50ms' });
    const write = test.send(test.client('m1'), put('k'));
    test.inject('stop', test.member('m1'));
    test.runUntil(() => !test.member('m1').up);
    expect(write.outcome?.kind).toBe('put');
  });

  it.each([
    ['3.4', 0],
    ['3.5', 1],
  ] as const)('in etcd %s lets the next process start %d s after Raft has stopped', (version, lingersSec) => {
    const { member, start, secUntil } = stopped({ version }, { isWatched: false });
    start();
    const downSec = secUntil(() => !member.up);
    expect(secUntil(() => member.up) - downSec - lingersSec).toBeGreaterThan(0);
    expect(secUntil(() => member.up) - downSec - lingersSec).toBeLessThan(0.3);
  });

  it('keeps the member down until the fault ends, and its watches then resume', () => {
    const { test, member, seen, start } = stopped({}, { isWatched: true });
    test.runFor(20e6);
    expect(member.up).toBe(false);
    test.call(test.client('m2'), put('k', 'meanwhile'));
    start();
    expect(test.runUntil(() => seen.includes('meanwhile'))).toBe(true);
  });
});

describe('a write to a member without a leader', () => {
  function write(setting: Setting) {
    const test = TestCluster.settled(setting);
    const client = test.client('m3');
    const ends = ['m1', 'm2'].map((name) => test.inject('crash', test.member(name)));
    test.runUntil(() => test.member('m3').leader === undefined);
    const pending = test.send(client, put('k'));
    test.runFor(17e6);
    for (const end of ends) end();
    test.runUntil(() => pending.outcome !== undefined);
    return { outcome: pending.outcome, sec: (pending.endUs - pending.startUs) / 1e6, test };
  }

  it('is retried after each request timeout, and applied once', () => {
    const { outcome, sec, test } = write({});
    expect(outcome?.kind).toBe('put');
    expect(sec).toBeGreaterThan(17);
    expect(test.member('m3').store!.revision).toBe(2);
  });

  it('fails after the request timeout without retries', () => {
    const { outcome, sec } = write({ client: { retry: { attempts: 1 } } });
    expect([outcome, Math.round(sec)]).toEqual([ETCD_ERRORS.notProposed, 7]);
  });

  it("is not retried if the member's gRPC version reports the error as Unknown", () => {
    const { outcome, sec } = write({ cluster: { patch: 9 } });
    expect([outcome, Math.round(sec)]).toEqual([ETCD_ERRORS.notProposedWithOldGrpc, 7]);
  });
});
