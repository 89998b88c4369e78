import { describe, expect, it } from 'vitest';
import { LINK_HEARTBEAT_US } from '../../../src/model/etcd/peer-streams.ts';
import { put, type Setting, TestCluster } from './cluster-fixture.ts';

interface Outage {
  /** Defaults to a release that is slow to reconnect after an outage. */
  readonly version?: Setting['version'];
  readonly action?: string;
  readonly options?: Record<string, unknown>;
  readonly sec: number;
  /** The value size of the puts. The leader and m2 each receive ten puts per second. */
  readonly valueBytes?: number;
}

/** Seconds from the end of an outage of the follower m2 until a put through it succeeds. */
function returnSec({ version = '3.5.36', action = 'partition', options, sec, valueBytes = 10 }: Outage): number {
  const test = TestCluster.settled({ version, delay: '2.5ms', raft: { 'pre-vote': true } });
  const clients = [test.client('m1'), test.client('m2')] as const;
  let endUs = Number.POSITIVE_INFINITY;
  let backUs: number | undefined;
  const done = ({ kind }: { kind: string }): void => {
    if (kind === 'put' && test.nowUs > endUs) backUs ??= test.nowUs;
  };
  const write = (): void => {
    if (valueBytes > 10) test.send(clients[0], put('load', 'v', valueBytes));
    clients[1].request(put('k', 'v', valueBytes), done, 1e6);
    test.runFor(100_000);
  };
  const heal = test.inject(action, test.member('m2'), options);
  for (let i = 0; i < 10 * sec; i++) write();
  heal();
  endUs = test.nowUs;
  // Use a new client, so that the old client's back-off does not affect the result.
  const fresh = test.client('m2');
  while (backUs === undefined && test.nowUs < endUs + 130e6) {
    fresh.request(put('fresh'), done, 1e6);
    write();
  }
  return ((backUs ?? Number.POSITIVE_INFINITY) - endUs) / 1e6;
}

describe('a member that returns from an outage', () => {
  it.each([10, 30, 60])('serves within about a second in etcd 3.4, after a partition of %d s', (sec) => {
    expect(returnSec({ version: '3.4', sec })).toBeLessThan(1.5);
  });

  it.each(['3.5.37', '3.6.18', '3.7.5', '3.5', '3.6', '3.7'] as const)(
    'serves within about a second in etcd %s, which restores the read timeout',
    (version) => {
      expect(returnSec({ version, sec: 30 })).toBeLessThan(1.5);
    },
  );

  it('recovers within 5 s from a cut link or one-way partition if etcd has the read timeout', () => {
    const outage = { version: '3.6', sec: 30 } as const;
    expect(returnSec({ ...outage, action: 'cut-link', options: { peer: 'm1' } })).toBeLessThan(5);
    expect(returnSec({ ...outage, options: { direction: 'in' } })).toBeLessThan(5);
    expect(returnSec({ ...outage, options: { direction: 'out' } })).toBeLessThan(5);
  });

  // Linux retransmitted after 13.4, 26.7 and 53.8 s. Real members were back after 3.7 s, and after 25 to 27 s.
  it.each([
    ['3.5.30', 10, 13.4],
    ['3.5.30', 20, 26.7],
    ['3.5.36', 30, 53.8],
    ['3.6.17', 30, 53.8],
    ['3.7.4', 30, 53.8],
  ] as const)(
    'waits for the next TCP retransmission in etcd %s, after a partition of %d s',
    (version, sec, retransmittedSec) => {
      // The append stream is idle here, so its timeouts begin with its next link heartbeat.
      const backSec = sec + returnSec({ version, sec });
      expect(backSec).toBeGreaterThan(0.95 * retransmittedSec);
      expect(backSec).toBeLessThan(1.05 * retransmittedSec + LINK_HEARTBEAT_US / 1e6);
    },
  );

  it('needs over 20 s to recover from a cut link or one-way partition without the read timeout', () => {
    expect(returnSec({ action: 'cut-link', options: { peer: 'm1' }, sec: 30 })).toBeGreaterThan(20);
    expect(returnSec({ options: { direction: 'in' }, sec: 30 })).toBeGreaterThan(20);
    expect(returnSec({ options: { direction: 'out' }, sec: 30 })).toBeGreaterThan(20);
  });

  it('recovers before the next retransmission if full send buffers made the stream writers give up', () => {
    // The next retransmission would come 48 s after the return.
    const sec = returnSec({ sec: 60, valueBytes: 1000 });
    expect(sec).toBeGreaterThan(5);
    expect(sec).toBeLessThan(10);
  });

  it('recovers within 8 s if the backlog of appends has filled both peer streams', () => {
    // Real etcd closed the append stream first, and the other stream 5 s later. The returning member closed its own after another 5 s.
    expect(returnSec({ action: 'cut-link', options: { peer: 'm1' }, sec: 15, valueBytes: 1000 })).toBeLessThan(8);
  });

  it('serves within about a second if TCP keepalive has closed the old connections', () => {
    expect(returnSec({ sec: 170 })).toBeLessThan(1.5);
  });

  it.each(['power-off', 'pause', 'crash'])('serves within about a second after a %s of 30 s', (action) => {
    // A client that dials while the process starts is refused, and waits a second.
    expect(returnSec({ action, sec: 30 })).toBeLessThan(1.1);
  });
});

// Real etcd 3.4.23 and 3.6.18 showed no active peer for a follower that had been stopped for 9 s, and removed it on request.
it.each(['3.4', '3.6'] as const)(
  'a paused member counts as disconnected after the read timeout of etcd %s',
  (version) => {
    const test = TestCluster.settled({ version });
    const leader = test.member('m1');
    const activeAfter = (us: number): number => {
      test.runFor(us);
      leader.measure();
      return leader.metrics.activePeers.of('m3').value;
    };
    const wake = test.inject('pause', test.member('m3'));
    expect([3e6, 3e6, 3e6, 3e6].map(activeAfter)).toEqual([1, 0, 0, 0]);
    wake();
    expect(activeAfter(200_000)).toBe(1);
  },
);

describe('a leader that resumes after a pause', () => {
  it.each([
    ['3.6.17', 20, 'forwards', 'put'],
    ['3.6.18', 5, 'forwards', 'put'],
    ['3.6.18', 20, 'loses', undefined],
  ] as const)('with etcd %s and a pause of %d s, %s its pending writes', (version, seconds, _, kind) => {
    const test = TestCluster.settled({ version, delay: '2.5ms', costs: { receiveUs: 50 } });
    const client = test.client('m1');
    const wake = test.inject('pause', test.member('m1'));
    const writes = [1, 2, 3].map((i) => test.send(client, put(`k${i}`)));
    test.runFor(seconds * 1e6);
    wake();
    test.runFor(600_000);
    expect(writes.map(({ outcome }) => outcome?.kind)).toEqual([kind, kind, kind]);
  });
});
