// @module-tag slow
import { appendFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Study } from '../../../src/host/jobs/study.ts';
import { SHIPPED_CHOICES } from '../../../src/scenario/index.ts';
import { advise, advisedDocument } from '../../../src/tools/advise/advise.ts';
import { Runner } from '../../../src/tools/advise/runner.ts';
import { calmDocument } from '../../../src/tools/advise/variant.ts';
import { generatedCluster } from './generated-cluster.ts';
import { judge } from './judge.ts';

/**
 * Tests one cluster by default, because more clusters take several minutes:
 *
 *     ADVISED_CLUSTERS=20 ADVICE_TABLE=table.txt npx vitest run test/tools/advise/advice-holds.test.ts
 */
const CLUSTERS = Number(process.env['ADVISED_CLUSTERS'] ?? 1);
const TABLE = process.env['ADVICE_TABLE'];

describe('advice for generated clusters', () => {
  let study: Study;
  beforeAll(async () => {
    study = Study.open({ threads: CLUSTERS > 1 ? 2 : 1 });
  });
  afterAll(() => study.close());

  it(
    'improves on the current settings in independent runs',
    async () => {
      const misses: string[] = [];
      for (let seed = 1; seed <= CLUSTERS; seed++) {
        const { holds, words } = await checkAdvice(seed, study);
        if (TABLE) appendFileSync(TABLE, `${holds ? 'ok  ' : 'MISS'} ${words}\n`);
        if (!holds) misses.push(words);
      }
      // One in 20 may fail.
      expect(misses.slice(Math.floor(CLUSTERS / 20))).toEqual([]);
    },
    CLUSTERS * 300_000,
  );
});

async function checkAdvice(seed: number, study: Study) {
  const document = generatedCluster(seed);
  const runner = new Runner(study, { fileName: 'cluster', folder: undefined, plugIns: [] });
  const { changes, runs } = await advise({ runner, document, choices: SHIPPED_CHOICES, goal: 'mix' });
  const today = calmDocument(document);
  const { outage, wait, needless, worse } = await judge(today, advisedDocument(today, changes));
  const improves = {
    outage: outage.ciHigh < 0,
    latency: wait.ciHigh < 0,
    leaderless: needless.advised < needless.today,
  };
  expect(worse, `cluster ${seed}`).toEqual([]);
  const holds = changes.every(({ measure }) => improves[measure]) && needless.advised <= needless.today;
  const advised = changes.map(({ kind, to }) => `${kind} ${to}`).join(', ') || 'nothing to gain';
  const seen = `no leader ${text(outage)}, wait ${text(wait)}, needless elections ${needless.today} -> ${needless.advised}`;
  return { holds, words: `cluster ${seed}: ${advised}; ${seen}; ${runs} runs` };
}

function text({ mean, ciLow, ciHigh }: { mean: number; ciLow: number; ciHigh: number }): string {
  return `${mean.toFixed(1)} ± ${((ciHigh - ciLow) / 2).toFixed(1)} ms`;
}
