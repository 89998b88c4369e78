import { utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { importCluster } from '../../../src/tools/import/imported.ts';
import { readFiles, readText } from '../../../src/tools/import/sources/files.ts';
import { emptyFolder } from '../../cli/invoke.ts';
import { page } from './pages.ts';

const PROBE = 'etcd_network_peer_round_trip_time_seconds';
const COMMIT = 'etcd_disk_backend_commit_duration_seconds';

interface Moment {
  readonly puts: number;
  /** The number of observations of the two probes to the other member. They are observed every 30 s. */
  readonly observed?: number;
  readonly commits?: number;
}

/** A scrape of a member that runs no garbage collection. */
const at = ({ puts, observed = 10, commits = 0 }: Moment) =>
  page({
    member: 'a',
    puts,
    fsyncs: 1000 + puts,
    more: [
      `process_cpu_seconds_total ${puts}`,
      `${PROBE}_count{To="b2"} ${2 * observed}`,
      `${PROBE}_sum{To="b2"} ${2 * observed * 0.001}`,
      `${COMMIT}_count ${commits}`,
      `${COMMIT}_sum ${commits * 0.01}`,
      `etcd_server_proposals_applied_total ${commits * 100}`,
    ],
  });

const withTime = (text: string, sec: number) => text.replace(/^([a-z].*)$/gm, `$1 ${sec}000`);

function imported(start: string, end: string, betweenSec?: number) {
  const { text, warnings } = importCluster([...readText(start, 'a-1')!, ...readText(end, 'a-2')!], { betweenSec });
  return { rate: parse(text).workload.streams.puts.rate, warnings };
}

test('scrapes without timestamps or CPU time are ordered by their counters', () => {
  const [early, late] = [at({ puts: 0 }), at({ puts: 600 })].map((text) => text.replace(/^process_cpu.*\n/m, ''));
  expect(imported(late!, early!, 60).rate).toBe('10/s');
});

describe('the interval between two scrapes', () => {
  test('is read from their timestamps', () => {
    const { rate, warnings } = imported(
      withTime(at({ puts: 0 }), 1_700_003_600),
      withTime(at({ puts: 600 }), 1_700_003_660),
    );
    expect({ rate, warnings }).toEqual({ rate: '10/s', warnings: [] });
  });

  test('falls back to the modification times of the files', () => {
    const folder = emptyFolder();
    const files = [at({ puts: 0 }), at({ puts: 600, observed: 12, commits: 60 })].map((text, i) => {
      const path = join(folder, `a-${i}.txt`);
      writeFileSync(path, text);
      utimesSync(path, 1_700_000_000, 1_700_000_000 + 60 * i);
      return path;
    });
    const { text, warnings } = importCluster(readFiles(files, () => {}));
    expect(parse(text).workload.streams.puts.rate).toBe('10/s');
    expect(warnings).toEqual([]);
  });

  test("triggers a warning if the estimate conflicts with the members' periodic counters", () => {
    // Commits paused for a while, so their count suggests an interval of 7 s.
    const { rate, warnings } = imported(at({ puts: 0 }), at({ puts: 600, observed: 12, commits: 60 }));
    expect(rate).toBe('20/s');
    expect(warnings).toEqual([
      expect.stringMatching(/^guessed that 30 s passed between the scrapes; it may be 30 to 93 s.*--for/),
    ]);
  });

  test("triggers a warning if the user's value conflicts with the scrapes", () => {
    const { warnings } = imported(at({ puts: 0 }), at({ puts: 600, observed: 12 }), 600);
    expect(warnings).toEqual(['the scrapes seem to cover 30 to 93 s, not 10 min']);
  });
});
