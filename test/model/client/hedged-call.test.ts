import { describe, expect, test } from 'vitest';
import { balancers, type CallEnd } from '../../../src/model/client/index.ts';
import { get, put, TestCluster } from '../etcd/cluster-fixture.ts';

const DELAY_US = 50_000;

/** Creates a client whose policy always picks m3 and records how each call ends. */
function pinnedToM3(hedging: object = {}) {
  const cluster = TestCluster.settled({ members: 3, delay: '1ms', client: { hedging: { delay: '50ms', ...hedging } } });
  const ends: CallEnd[] = [];
  let picks = 0;
  const client = cluster.clientWith({
    name: 'm3',
    summary: 'm3, if it is ready',
    newPicker: (ready) => ({
      pick() {
        picks++;
        return { kind: 'complete', subconnection: ready.at(-1)! };
      },
      ended: (end) => void ends.push(end),
    }),
  });
  cluster.runFor(100_000);
  picks = 0;
  ends.length = 0;
  /** @returns how long the request took, and which member responded */
  const ask = (request = get('k') as Parameters<typeof client.request>[0], timeoutUs = 1_000_000) => {
    const startUs = cluster.nowUs;
    const answers: { tookUs: number; from: string }[] = [];
    client.request(
      request,
      (outcome) =>
        answers.push({
          tookUs: cluster.nowUs - startUs,
          from: outcome.kind === 'error' ? outcome.code : outcome.header.member,
        }),
      timeoutUs,
    );
    cluster.runFor(2 * timeoutUs);
    expect(answers).toHaveLength(1);
    // Every pick must be reported as ended, because balancers count their calls in flight.
    expect(ends).toHaveLength(picks);
    return { ...answers[0]!, copies: picks };
  };
  return { cluster, ask, ends };
}

describe('a hedged read', () => {
  test('is sent once if the response comes in time', () => {
    expect(pinnedToM3().ask()).toMatchObject({ from: 'm3', copies: 1 });
  });

  test('goes to another member after the delay, and the first copy is cancelled', () => {
    const { cluster, ask, ends } = pinnedToM3();
    cluster.inject('pause', cluster.member('m3'));
    const { from, tookUs, copies } = ask();
    expect([from, copies, Math.floor(tookUs / DELAY_US)]).toEqual(['m1', 2, 1]);
    expect(ends.at(-1)).toMatchObject({ endpoint: 'm3', outcome: { code: 'Canceled' } });
  });

  test.each([2, 3, 5])('is sent at most %i times, all under one deadline', (attempts) => {
    const { cluster, ask } = pinnedToM3({ attempts });
    for (const member of cluster.members) cluster.inject('pause', member);
    expect(ask()).toEqual({ from: 'DeadlineExceeded', tookUs: 1_000_000, copies: attempts });
  });

  test('is not sent again after its deadline', () => {
    const { cluster, ask } = pinnedToM3();
    cluster.inject('pause', cluster.member('m3'));
    expect(ask(get('k'), 40_000)).toMatchObject({ from: 'DeadlineExceeded', copies: 1 });
  });

  test('skips the hedging delay after an Unavailable error', () => {
    const { cluster, ask } = pinnedToM3();
    cluster.inject('pause', cluster.member('m3'));
    cluster.cluster.simulator.schedule(5000, () => cluster.member('m3').crash(), undefined);
    const { from, tookUs } = ask();
    expect([from, tookUs < DELAY_US]).toEqual(['m2', true]);
  });
});

test('a write is never hedged', () => {
  const { cluster, ask } = pinnedToM3();
  cluster.inject('pause', cluster.member('m3'));
  expect(ask(put('k'))).toMatchObject({ from: 'DeadlineExceeded', copies: 1 });
});

/** These policies connect to only one member, or need a forecaster. */
const WITHOUT_SECOND_MEMBER = ['grpc-1.0', 'grpc-1.7', 'pick-first', 'service', 'fixed', 'pick-leader-forecast'];

test.each(balancers.map(({ name }) => name).filter((name) => !WITHOUT_SECOND_MEMBER.includes(name)))(
  'with %s, hedged reads succeed promptly while a follower hangs',
  (name) => {
    const cluster = TestCluster.settled({ members: 3, delay: '1ms', client: { hedging: { delay: '50ms' } } });
    const client = cluster.client({ name, options: {} });
    cluster.runFor(100_000);
    cluster.inject('pause', cluster.member('m3'));
    const reads = Array.from({ length: 12 }, () => cluster.send(client, get('k')));
    cluster.runFor(2 * DELAY_US);
    expect(reads.map(({ outcome }) => outcome?.kind)).toEqual(reads.map(() => 'range'));
  },
);
