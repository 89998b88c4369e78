import { describe, expect, test } from 'vitest';
import { MemberLatency } from '../../../src/model/forecast/member-latency.ts';

describe("a member's latency", () => {
  const fsyncs = (count: number, seconds: number) =>
    new Map([
      ['etcd_disk_wal_fsync_duration_seconds_count', count],
      ['etcd_disk_wal_fsync_duration_seconds_sum', seconds],
    ]);

  test("is the round's fastest scrape plus the mean fsync since the previous round", () => {
    const latency = new MemberLatency();
    latency.recordRtt(1, 5000);
    latency.recordCounters(1, fsyncs(100, 1));
    latency.recordRtt(2, 4000);
    latency.recordRtt(2, 200_000);
    latency.recordCounters(2, fsyncs(104, 1.5));
    expect(latency.inRoundUs(2)).toBe(4000 + 125_000);
    expect(latency.inRoundUs(3)).toBe(Number.POSITIVE_INFINITY);
  });

  test('is not lowered by a counter reset after a restart', () => {
    const latency = new MemberLatency();
    latency.recordRtt(1, 5000);
    latency.recordCounters(1, fsyncs(10, 1));
    latency.recordRtt(2, 5000);
    latency.recordCounters(2, fsyncs(20, 0.1));
    expect(latency.inRoundUs(2)).toBe(105_000);
  });

  test('keeps its worst recent value for three rounds', () => {
    const latency = new MemberLatency();
    const worstUs = [300_000, 5000, 5000, 5000].map((rttUs, round) => {
      latency.recordRtt(round, rttUs);
      return latency.recentWorstUs;
    });
    expect(worstUs).toEqual([300_000, 300_000, 300_000, 5000]);
  });
});
