import { expect, test } from 'vitest';
import { PeerRtts } from '../../../src/model/forecast/peer-rtts.ts';
import { peerSamples } from './peer-samples.ts';

/** The RTT in ms, estimated from scrapes of member 1. Each scrape lists all reports about member 2 since the start. */
function rttAfter(release: string, scrapes: readonly (readonly number[])[]): number {
  const [own, peer] = [new PeerRtts(), new PeerRtts()];
  peer.record(peerSamples({ id: 2, release, reportsMs: {} }));
  for (const reports of scrapes) own.record(peerSamples({ id: 1, release, reportsMs: { 2: reports } }));
  return own.toUs(peer) / 1000;
}

/** One scrape after each report. */
const oneByOne = (...reports: readonly number[]) => reports.map((_, i) => reports.slice(0, i + 1));

test.each([
  ['the first report of 3.7', '3.7.5', [[80]]],
  ['the first report of 3.6, whose average begins at 0', '3.6.18', [[10]]],
  ['several reports in the first scrape', '3.5.37', [[10, 52.5, 70.6]]],
  ['a delay that has come and gone', '3.6.18', oneByOne(10, 250, 150, 100)],
  ['a delay at the first probe', '3.6.18', oneByOne(50, 68, 77, 79.6, 80)],
  ['probes that failed while the average was rising', '3.6.18', oneByOne(10, 18.8, 18.8, 18.8, 26.4, 60)],
  ['a peer that started late', '3.6.18', oneByOne(0, 0, 10, 52, 70, 77, 79.6)],
  ['a restart', '3.6.18', [...oneByOne(10, 52.5), ...oneByOne(10, 52.5)]],
])('an RTT of 80 ms is estimated correctly given %s', (_, release, scrapes) => {
  expect(rttAfter(release, scrapes)).toBeCloseTo(80, 0);
});

test('the RTT to a peer that has never responded is unknown', () => {
  expect(rttAfter('3.6.18', oneByOne(0, 0))).toBe(Number.POSITIVE_INFINITY);
});
