// CPU time of `etcdsim check --history` on the tests' real histories, both unchanged and with a wrong count in a late delete.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';

const RECORDINGS = new URL('../test/checking/history/recordings/', import.meta.url);

export const rounds = 3;

export async function prepare({ dist }) {
  // Releases up to 1.2.0 cannot judge these histories.
  if (!existsSync(new URL('checking/history/sightings.js', dist))) return () => [];
  const { judgeHistory, readHistory } = await import(`${dist}checking/index.js`);
  const legal = readdirSync(RECORDINGS).map((name) => gunzipSync(readFileSync(new URL(name, RECORDINGS))).toString());
  const damaged = legal.map((text) => text.replace(/^(.*"deleted":)1/s, (_, start) => `${start}2`));

  const measure = (texts, expected) => {
    const before = process.cpuUsage();
    const verdicts = texts.map((text) => judgeHistory(readHistory(text)));
    const cpuMs = process.cpuUsage(before).user / 1000;
    if (verdicts.some(({ verdict }) => verdict !== expected))
      throw new Error(`expected every history to be ${expected}`);
    const operations = verdicts.reduce((sum, verdict) => sum + verdict.operations, 0);
    return { figure: `1,000 operations, ${expected}`, unit: 'ms', value: (1000 * cpuMs) / operations };
  };
  return () => [measure(legal, 'linearizable'), measure(damaged, 'not-linearizable')];
}
