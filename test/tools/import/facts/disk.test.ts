import { expect, test } from 'vitest';
import { imported } from '../imported.ts';

const FSYNC = 'etcd_disk_wal_fsync_duration_seconds';
const BUCKETS = `${FSYNC}_bucket{le="0.001"} 0\n${FSYNC}_bucket{le="0.002"} 1000\n${FSYNC}_bucket{le="+Inf"} 1000\n`;

test("a twin's comment gives the mean fsync latency only if the scrape has the histogram's sum", () => {
  expect(imported({ scrape: `${BUCKETS}${FSYNC}_sum 1.6\n` }).text).toContain('1000 fsyncs, 1.6 ms on average');
  expect(imported({ scrape: BUCKETS }).text).toMatch(/1000 fsyncs$/m);
});
