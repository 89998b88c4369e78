// @module-tag long
import { readdirSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { verdictOf } from '../../../src/explain/verdict/verdict.ts';
import { randomSettings, SMALL } from '../../page/random-runs.ts';
import { recorded } from '../../page/recorded.ts';
import { SEEDS } from '../../seeds.ts';
import { SHIPPED } from '../sentence/shipped.ts';
import { expectVerdict, falseClaims, type Run } from './claims.ts';

/* The verdicts of the built-in scenarios are checked together with their golden files: see test/golden. */

describe('the verdict', () => {
  // Skip the published benchmarks: a second of simulated load from 1000 clients covers nothing that the other scenarios miss.
  const reproduced = readdirSync('scenarios/reproduce').flatMap(
    (file) => file.match(/^(?!published)(.*)\.yaml$/)?.[1] ?? [],
  );

  test.each(reproduced)('is consistent with the run of %s', (name) => {
    expect(falseClaims(recorded(SHIPPED.get(name)!))).toEqual([]);
  });

  test.each(SEEDS)('is consistent with runs that have random faults (seed %i)', async (seed) => {
    const seen = new Set<string>();
    await fc.assert(
      fc.property(randomSettings, (settings) => {
        const run = recordedIfValid(settings);
        if (run === undefined) return;
        seen.add(verdictOf(run).answer.replace(/[\d.,]+/g, '#'));
        expect(falseClaims(run)).toEqual([]);
      }),
      { seed, numRuns: 25 },
    );
    // Sometimes clients notice, and sometimes they do not.
    expect(seen.size).toBeGreaterThan(2);
  });

  test.each([
    ['availsim', {}, /^A new leader is elected after \d+ ms\.$/, 'leads from'],
    [
      'balancers',
      { 'network.members.egress.delay': '600ms' },
      /^No write succeeded|failed|no response/,
      'peer RTT of 1.2 s',
    ],
  ])('summarises %s with %o', (name, settings, answer, reason) => {
    expectVerdict(recorded(SHIPPED.get(name)!, settings), [answer, reason]);
  });
});

/** Random settings may cause a permanent quorum loss, which makes the scenario invalid. */
function recordedIfValid(settings: Readonly<Record<string, string>>): Run | undefined {
  try {
    return recorded(SMALL, settings);
  } catch (error) {
    if (/^faults\[\d+\].*(quorum|majority)/.test((error as Error).message)) return undefined;
    throw error;
  }
}
