// @module-tag long
import { expect, test } from 'vitest';
import { packForReport, packRecording, unpackRecording } from '../../../src/explain/recording/packed.ts';
import { thinnedRecording } from '../../../src/explain/recording/thinned.ts';
import { requestRates } from '../../../src/page/charts/request-rates.ts';
import type { Recording } from '../../../src/run/recording/recording.ts';
import { recorded } from '../../page/recorded.ts';

const CRASH = `
name: crash
workload: { kind: open-loop, operations: put, rate: 50/s }
faults: [{ at: 5s, action: crash, target: leader, for: 12s }]
stop: { after: 20s }
`;

const { recording } = recorded(CRASH);

test('packing a recording is lossless and makes it much smaller', async () => {
  const packed = await packRecording(recording);
  expect(await unpackRecording(packed)).toEqual(recording);
  const { columns } = recording.messages;
  expect(packed.length).toBeLessThan((columns.sentUs.byteLength * Object.keys(columns).length) / 4);
});

test('a recording is thinned and packed even if it cannot meet the size limit', async () => {
  const unpacked = await unpackRecording(await packForReport(recording, 10));
  expect(unpacked.isThinned).toBe(true);
  expect(unpacked.moments).toEqual(recording.moments);
});

test('a thinned recording keeps the elections, failed requests and approximate request rates', () => {
  const thinned = thinnedRecording(recording, 4);
  const failed = ({ requests }: Recording) => requests.columns.error.filter((error) => error >= 0).length;
  expect(failed(recording)).toBeGreaterThan(0);
  expect(failed(thinned)).toBe(failed(recording));
  expect(thinned.requests.columns.issuedUs.length).toBeLessThan(recording.requests.columns.issuedUs.length / 2);
  expect(thinned.moments).toEqual(recording.moments);
  expect(thinned.states.map(({ role }) => role)).toEqual(recording.states.map(({ role }) => role));

  const votes = ({ messages }: Recording) =>
    messages.columns.type.filter((type) => messages.types[type]!.startsWith('MsgVote')).length;
  expect(votes(recording)).toBeGreaterThan(0);
  expect(votes(thinned)).toBe(votes(recording));
  expect(thinned.messages.columns.sentUs.length).toBeLessThan(recording.messages.columns.sentUs.length);

  // Two members alternate while the third is down, so sampling at a fixed stride would miss one of them.
  const rates = (each: Recording) => requestRates(each, 20).perSec.map(([rate]) => rate!);
  const before = rates(recording);
  for (const [member, rate] of rates(thinned).entries()) {
    expect(rate / before[member]!).toBeGreaterThan(0.8);
    expect(rate / before[member]!).toBeLessThan(1.2);
  }
});
