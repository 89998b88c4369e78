// CPU time of `etcdsim check --history` on the tests' real histories, both unchanged and with a wrong count in a late delete.

import { readdirSync, readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { judgeHistory, readHistory } from '../src/checking/index.ts';
import type { Round, Settings } from './benchmark.ts';
import type { Figure } from './figures.ts';

const RECORDINGS = new URL('../test/checking/history/recordings/', import.meta.url);

export const rounds = 3;

export const hasTrial = true;

export function prepare({ isTrial }: Settings): Round {
  const names = readdirSync(RECORDINGS).slice(0, isTrial ? 1 : undefined);
  const legal = names.map((name) => gunzipSync(readFileSync(new URL(name, RECORDINGS))).toString());
  const damaged = legal.map((text) => text.replace(/^(.*"deleted":)1/s, (_, start) => `${start}2`));

  const measure = (texts: readonly string[], expected: string): Figure => {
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
