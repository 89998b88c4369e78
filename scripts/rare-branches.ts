// Lists the branches of model/raft and model/etcd that a default search of `etcdsim check` takes fewer than ten times.
//
//   node scripts/rare-branches.ts [--seed TEXT] [--runs N] [--core-runs N]
//
// The counts are V8's, so a *branch* is a block of code. A block inside a rare block is not listed, and neither are logging and
// assertions. Functions that are never called are only counted: most serve other commands. A bug in a rare branch is likely to be
// missed, so a group of such branches calls for a new move in src/search/.

import { readFileSync } from 'node:fs';
import { type Profiler, Session } from 'node:inspector/promises';
import { parseArgs } from 'node:util';

const RARE_BELOW = 10;
const MODEL_FILE = /\/(src\/model\/(raft|etcd)\/.*)$/;
/** A call of an optional hook, such as the logger, or a failed assertion. */
const NO_BRANCH = /^(\?\.\(|\{?\s*(return )?(violated\(|throw ))/;

/**
 * @param ranges the ranges of one function, each listed before its nested ranges
 * @returns the rare ranges that are not nested in another rare range
 */
function outermostRare(ranges: readonly Profiler.CoverageRange[]): Profiler.CoverageRange[] {
  const rare: Profiler.CoverageRange[] = [];
  for (const range of ranges) {
    if (range.count < RARE_BELOW && range.startOffset >= (rare.at(-1)?.endOffset ?? 0)) rare.push(range);
  }
  return rare;
}

const options = { seed: { type: 'string' }, runs: { type: 'string' }, 'core-runs': { type: 'string' } } as const;
const { seed = '1', runs, 'core-runs': coreRuns } = parseArgs({ options }).values;
if ([runs, coreRuns].some((count) => count !== undefined && !/^\d+$/.test(count))) {
  console.error('error: --runs and --core-runs: expected whole numbers');
  process.exit(2);
}

// V8 counts blocks only in code that is loaded after this.
const session = new Session();
session.connect();
await session.post('Profiler.enable');
await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
const { explore } = await import('../src/search/explore.ts');
console.error('searching; the default takes a few minutes');
const { found } = await explore({
  seed,
  runs: runs ? Number(runs) : undefined,
  coreRuns: coreRuns ? Number(coreRuns) : undefined,
});
if (found !== undefined) {
  console.error(`error: the search ended early, in run ${found.run}: ${found.violation.text}`);
  process.exit(1);
}

const { result } = await session.post('Profiler.takePreciseCoverage');
const totals = { raft: { rare: 0, never: 0, uncalled: 0 }, etcd: { rare: 0, never: 0, uncalled: 0 } };
for (const { url, functions } of result.sort((a, b) => (a.url < b.url ? -1 : 1))) {
  const [, path, folder] = MODEL_FILE.exec(url) ?? [];
  if (path === undefined) continue;
  const total = folder === 'raft' ? totals.raft : totals.etcd;
  // Node replaces types with spaces, so V8's offsets are also those of the source file.
  const source = readFileSync(new URL(url), 'utf8');
  // The first function is the module itself.
  for (const { functionName, ranges } of functions.slice(1)) {
    if (ranges[0]!.count === 0) {
      total.uncalled++;
      continue;
    }
    for (const { startOffset, endOffset, count } of outermostRare(ranges)) {
      const code = source.slice(startOffset, endOffset).replace(/\s+/g, ' ').trim();
      if (NO_BRANCH.test(code) || !/\w/.test(code)) continue;
      total.rare++;
      if (count === 0) total.never++;
      const line = source.slice(0, startOffset).split('\n').length;
      console.log(`${count}  ${path}:${line}  ${functionName}: ${code.slice(0, 70)}`);
    }
  }
}
for (const [folder, { rare, never, uncalled }] of Object.entries(totals)) {
  console.log(
    `model/${folder}: ${rare} rare branches, ${never} of them never taken; ${uncalled} functions never called`,
  );
}
