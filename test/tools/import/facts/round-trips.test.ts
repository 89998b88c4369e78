import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type ProbedTrips, probedRoundTrips } from '../../../../src/tools/import/facts/round-trips.ts';
import { measuredMembers } from '../../../../src/tools/import/members.ts';
import type { ParsedInput } from '../../../../src/tools/import/parsed-input.ts';
import { readFiles, readText } from '../../../../src/tools/import/sources/files.ts';
import { measured } from '../../../measurements.ts';
import { imported } from '../imported.ts';
import { idOf, type PageOptions, page } from '../pages.ts';
import { type Probing, probedLines } from './probes.ts';

/** The RTTs that import estimates from member a's probes. */
function foundAbout(peers: Readonly<Record<string, Probing>>, of: Partial<PageOptions> = {}) {
  const lines = Object.entries(peers).flatMap(([peer, probing]) => probedLines(idOf(peer), probing));
  const text = page({ member: 'a', ...of, more: [...(of.more ?? []), ...lines] });
  return probedRoundTrips(measuredMembers(readText(text, 'a.txt')!));
}

const found = (probing: Probing, of?: Partial<PageOptions>) => foundAbout({ b: probing }, of);

const msTo = (trips: Pick<ProbedTrips, 'us'> | undefined, peer = 'b') =>
  (trips?.us.get(`${idOf('a')} ${idOf(peer)}`) ?? Number.NaN) / 1000;

/** If the metrics are ambiguous, there are two estimates. */
const answers = (trips: ProbedTrips) => [msTo(trips), msTo(trips.otherwise)];

const near = (ms: number) => (value: number) => Math.abs(value - ms) <= 0.1 * ms;

describe.each([60, 180, 600, 86_400])('`import` with metrics from %d s of peer probes', (ageSec) => {
  it.each([2, 10, 50, 200])('estimates an RTT of %d ms without TLS', (tripMs) => {
    expect(answers(found({ tripMs, connectionMs: 2 * tripMs, ageSec }))).toSatisfy((all) => all.some(near(tripMs)));
  });

  it.each([10, 50, 200])('estimates an RTT of %d ms with TLS 1.3', (tripMs) => {
    const trips = found({ tripMs, connectionMs: 3 * tripMs + 6, ageSec });
    expect(trips.connections.tls).toBe('1.3');
    expect(msTo(trips)).toSatisfy(near(tripMs));
  });

  it('estimates the RTT to a peer that started 40 s late', () => {
    const trips = found({ tripMs: 50, connectionMs: 100, ageSec: ageSec + 40, lateSec: 40 });
    expect(answers(trips)).toSatisfy((all) => all.some(near(50)));
  });

  it('estimates different RTTs to several members', () => {
    const distances = { b: 7, c: 30, d: 80, e: 110 };
    const plain = (tripMs: number): Probing => ({ tripMs, connectionMs: 2 * tripMs, ageSec });
    const trips = foundAbout(Object.fromEntries(Object.entries(distances).map(([peer, ms]) => [peer, plain(ms)])));
    const sure = ageSec > 60 ? trips : trips.otherwise;
    expect(sure?.connections.tls).toBe('off');
    for (const [peer, ms] of Object.entries(distances)) expect(msTo(sure, peer)).toSatisfy(near(ms));
  });

  it('estimates the RTT on etcd 3.7', () => {
    const trips = found({ tripMs: 30, connectionMs: 98, ageSec, startsAtZero: false }, { version: '3.7.1' });
    expect(msTo(trips)).toSatisfy(near(30));
  });
});

it('the RTT estimate assumes TLS 1.2 if etcd was built with an old Go version', () => {
  const more = ['go_info{version="go1.12.17"} 1'];
  const trips = found({ tripMs: 40, connectionMs: 165, ageSec: 3600 }, { version: '3.4.14', more });
  expect(trips.connections.tls).toBe('1.2');
  expect(msTo(trips)).toSatisfy(near(40));
});

it('the RTT estimate stays low on a LAN, where the TLS handshake dominates the probe time', () => {
  expect(msTo(found({ tripMs: 0.6, connectionMs: 14, ageSec: 86_400 }))).toBeLessThan(1.3);
});

it('the RTT estimate reflects a network that has slowed down since start-up', () => {
  const before = readText(
    page({ member: 'a', more: probedLines(idOf('b'), { tripMs: 1, connectionMs: 2, ageSec: 3600 }) }),
    'a1',
  )!;
  const slower = probedLines(idOf('b'), {
    tripMs: 1,
    connectionMs: 2,
    ageSec: 3600,
    later: { tripMs: 80, connectionMs: 160, forSec: 600 },
  });
  const after = readText(page({ member: 'a', more: [...slower, 'process_cpu_seconds_total 1'] }), 'a2')!;
  const trips = probedRoundTrips(measuredMembers([...before, ...after], { betweenSec: 600 }));
  expect(answers(trips)).toSatisfy((all) => all.some((ms: number) => ms > 50 && ms < 90));
});

it('`import` estimates the RTT both with and without TLS if the histogram fits both', () => {
  const { connections, otherwise } = found({ tripMs: 60, connectionMs: 180, ageSec: 1500 });
  expect([connections.tls, otherwise?.connections.tls]).toEqual(['1.3', 'off']);
  expect(msTo(otherwise)).toSatisfy(near(80));
});

describe('scrapes of real members with an RTT of 60 ms', () => {
  it.each(['plain', 'tls'])('yield the correct RTT and TLS mode (%s)', (kind) => {
    const folder = measured('tls');
    const pages = readdirSync(folder).filter((name) => name.startsWith(`${kind}-member`));
    const parsedInputs: readonly ParsedInput[] = readFiles(
      pages.map((name) => join(folder, name)),
      () => {},
    );
    const { us, connections } = probedRoundTrips(measuredMembers(parsedInputs));
    expect(connections.tls).toBe(kind === 'tls' ? '1.3' : 'off');
    expect(us.size).toBe(6);
    for (const trip of us.values()) expect(trip / 1000).toSatisfy((ms: number) => ms > 57 && ms < 69);
  });
});

describe('a paste of only the histogram of peer RTTs', () => {
  const probing = { tripMs: 20, connectionMs: 3 * 20 + 6, ageSec: 7200 };
  const pasteOf = (...peers: string[]): string => `${peers.flatMap((peer) => probedLines(peer, probing)).join('\n')}\n`;
  const list = ['a1', 'b2', 'c3']
    .map((id) => `${id}, started, n-${id}, https://${id}:2380, https://${id}:2379, false\n`)
    .join('');
  const paste = pasteOf('b2', 'c3');

  it.each<[string, Record<string, string>]>([
    ['alone', { paste }],
    ['with its heading', { paste: `# TYPE etcd_network_peer_round_trip_time_seconds histogram\n${paste}` }],
    ['beside the member list', { paste, list }],
    ['from each member', { x: paste, y: pasteOf('a1', 'c3'), z: pasteOf('a1', 'b2') }],
  ])('gives three members and their RTTs, %s', (_, files) => {
    const { members, knowledge } = imported(files);
    expect(members).toHaveLength(3);
    const trip = knowledge.find(({ setting, basis }) => setting.startsWith('RTT') && basis === 'derived')!;
    expect(Number.parseFloat(trip.value)).toSatisfy(near(20));
  });

  it.each<[string, Record<string, string>]>([
    ['may be that of two members', { paste: pasteOf('c3'), list }],
    ['is that of a member with a whole scrape', { paste, list, scrape: page({ member: 'a' }) }],
  ])('is reported as unused if it %s', (_, files) => {
    const { members, accounts } = imported(files);
    expect(members).toHaveLength(3);
    expect(accounts[0]).toMatchObject({ told: [], unused: [expect.stringContaining('RTTs of a member')] });
  });
});
