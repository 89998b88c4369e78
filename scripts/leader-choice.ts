// node scripts/leader-choice.ts FOLDER [--set NAME] [--cases N] [--build CHECKOUT]
// node scripts/leader-choice.ts --show NAME-NUMBER
//
// Compares the default forecaster with plain pick leader on random cases, and writes one row per case to FOLDER/NAME.csv. Each name
// seeds a different set. `--build` scores the forecaster of another built checkout, and `--show` prints the scenario of one case.
// `npm run results -- leader-choice` scores the two sets of docs/studies/forecasting.md.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { stringify } from 'csv-stringify/sync';
import { stringify as toYaml } from 'yaml';
import { version } from '../src/cli/package-info.ts';
import { Streams } from '../src/engine/index.ts';
import * as ownLibrary from '../src/index.ts';
import { type Library, libraryIn } from './built-library.ts';
import {
  type CaseScore,
  type CaseTraits,
  type DrawnCase,
  drawCase,
  type Replications,
  scoreCase,
} from './leader-choice/cases.ts';
import { recordPerLine } from './record-per-line.ts';

/** The rule was developed on the first set. The second was drawn and scored only after the rule was final. */
const SETS = ['development', 'held-out'] as const;
const CASES = 120;
const REPLICATIONS = 3;
/** A case counts as slower or faster if it differs by more than this fraction. */
const MARGIN = 0.1;
/** Packet loss makes single runs differ severalfold, so a slower case is scored again with this many further replications. */
const FURTHER_REPLICATIONS = 20;
const BALANCERS = ['pick-leader', 'pick-leader-forecast'] as const;

interface CaseRow extends CaseTraits {
  readonly case: string;
  readonly unit: string;
  readonly pick_leader: number;
  readonly forecast: number;
  readonly ratio: number;
  readonly ratio_repeated: number | '';
  readonly transfers: number;
  readonly further_errors: number;
}

type ScorePair = readonly [plain: CaseScore, forecast: CaseScore];

const caseNamed = (name: string): DrawnCase => drawCase(name, new Streams(name).stream('case'));
const rounded = (value: number): number => Number(value.toPrecision(4));

function rowOf(name: string, library: Library): CaseRow {
  const { scenario, traits } = caseNamed(name);
  const scoreBoth = (runs: Replications): ScorePair => [
    scoreCase(library, scenario, { balancer: BALANCERS[0], ...runs }),
    scoreCase(library, scenario, { balancer: BALANCERS[1], ...runs }),
  ];
  const ratioOf = ([plain, forecast]: ScorePair): number => rounded(forecast.score / plain.score);
  const [plain, forecast] = scoreBoth({ replications: REPLICATIONS });
  const ratio = ratioOf([plain, forecast]);
  return {
    case: name,
    ...traits,
    unit: traits.workload === 'start' ? 's' : 'ms',
    pick_leader: rounded(plain.score),
    forecast: rounded(forecast.score),
    ratio,
    ratio_repeated:
      ratio > 1 + MARGIN ? ratioOf(scoreBoth({ first: REPLICATIONS, replications: FURTHER_REPLICATIONS })) : '',
    transfers: rounded(forecast.transfers),
    further_errors: rounded(forecast.errors - plain.errors),
  };
}

function recordSet(folder: string, { set, cases, library }: { set: string; cases: number; library: Library }): void {
  const rows = Array.from({ length: cases }, (_, i) => rowOf(`${set}-${i + 1}`, library));
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, `${set}.csv`), stringify(rows, { header: true }));
  const slower = rows.filter(({ ratio }) => ratio > 1 + MARGIN);
  const faster = rows.filter(({ ratio }) => ratio < 1 - MARGIN);
  console.log(
    `${set}: of ${cases} cases, ${faster.length} are over 10 % faster, and ${slower.length} over 10 % slower`,
  );
  for (const row of slower)
    console.log(`  ${row.case}: ${row.ratio} times as slow, and ${row.ratio_repeated} when repeated`);
}

export function recordLeaderChoice(folder: string): void {
  for (const set of SETS) recordSet(folder, { set, cases: CASES, library: ownLibrary });
  const manifest = { version: version(), command: 'npm run results -- leader-choice', sets: SETS, cases: CASES };
  writeFileSync(join(folder, 'manifest.json'), recordPerLine(manifest));
}

function main(): void {
  const text = { type: 'string' } as const;
  const options = { set: { ...text, default: SETS[0] }, cases: text, build: text, show: text };
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  if (values.show !== undefined) {
    const sweep = { axes: { 'client.balancer': BALANCERS }, replications: REPLICATIONS };
    console.log(toYaml({ ...caseNamed(values.show).scenario, sweep }));
    return;
  }
  const cases = Number(values.cases ?? CASES);
  if (positionals.length !== 1 || !Number.isInteger(cases) || cases < 1) {
    console.error(
      'usage: node scripts/leader-choice.ts FOLDER [--set NAME] [--cases N] [--build CHECKOUT] | --show CASE',
    );
    process.exit(2);
  }
  const library = values.build === undefined ? ownLibrary : libraryIn(values.build);
  recordSet(positionals[0]!, { set: values.set, cases, library });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) main();
