import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Arbitrary } from 'fast-check';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { RunResult } from '../../src/run/index.ts';
import { emptyFolder, inFolder, invoke, type Outcome } from '../cli/invoke.ts';
import { FRESH_SEEDS, SEEDS, Sometimes } from '../seeds.ts';
import { LONG_DEADLINE_MS } from '../set-up/deadlines.ts';
import { RECORDING, type Written } from './scenarios.ts';

/** A multiplier for the number of cases, set by `npm run properties`. */
const TIMES = Number(process.env['ETCDSIM_PROPERTY_TIMES'] ?? 0);
export const PROPERTY_TIMES = Math.max(TIMES, 1);
/** These properties run whole commands, so they take only the first fixed seed. `npm run properties` uses only the fresh one. */
export const PROPERTY_SEEDS = TIMES > 0 ? FRESH_SEEDS : [SEEDS[0]!, ...FRESH_SEEDS];

/** Runs commands in a folder of their own. */
export class Bench {
  private readonly folder: string;

  constructor(parent: string) {
    this.folder = mkdtempSync(join(parent, 'case-'));
    writeFileSync(join(this.folder, RECORDING.name), RECORDING.text);
  }

  /** @returns the name of the scenario file */
  save(scenario: Written): string {
    const file = `${scenario['name']}.yaml`;
    writeFileSync(join(this.folder, file), JSON.stringify(scenario));
    return file;
  }

  /** The command must not end in an internal error. */
  async etcdsim(...args: readonly string[]): Promise<Outcome> {
    const outcome = await inFolder(this.folder, () => invoke(...args, '--jobs', '1'));
    expect([0, 1, 2], `etcdsim ${args.join(' ')}\n${outcome.stderr}`).toContain(outcome.exitCode);
    return outcome;
  }

  /** @returns the run's result, and the rows of requests.csv */
  async run(
    scenario: Written,
  ): Promise<RunResult & { readonly requests: readonly Readonly<Record<string, string>>[] }> {
    const out = mkdtempSync(join(this.folder, 'out-'));
    const { stdout } = await this.etcdsim('run', this.save(scenario), '--format', 'json', '--requests', '--out', out);
    const [heading, ...rows] = readFileSync(join(out, 'requests.csv'), 'utf8').trimEnd().split('\n').map(fieldsOf);
    const requests = rows.map((row) => Object.fromEntries(heading!.map((column, i) => [column, row[i]!])));
    return { ...JSON.parse(stdout), requests };
  }
}

function fieldsOf(line: string): readonly string[] {
  return [...`${line},`.matchAll(/("(?:[^"]|"")*"|[^,]*),/g)].map(([, field]) => field!);
}

interface Property<Case, Seen extends string> {
  /** Gives the test the tag `slow`. */
  readonly isSlow?: true;
  readonly of: Arbitrary<Case>;
  /** How many cases each seed has in CI; the long run has a multiple of that. */
  readonly cases: number;
  /** Cases that failed in the past. They are run first. */
  readonly examples?: readonly Case[];
  /** Situations that must each occur in at least one case, so that the property does not pass vacuously. */
  readonly sometimes: readonly Seen[];
  holds(given: Case, bench: Bench, saw: (what: Seen, happened?: boolean) => void): Promise<void>;
}

/** Shrinking is limited because each attempt runs commands. */
const MOST_SHRINKS = 40;

export function property<Case, const Seen extends string>(title: string, given: Property<Case, Seen>): void {
  const numRuns = given.cases * PROPERTY_TIMES;
  it(title, { tags: given.isSlow ? ['slow'] : [], timeout: LONG_DEADLINE_MS * PROPERTY_TIMES }, async () => {
    const folder = emptyFolder();
    const sometimes = new Sometimes(...given.sometimes);
    const holds = (each: Case) => given.holds(each, new Bench(folder), (...seen) => sometimes.saw(...seen));
    // fast-check's bias favours the smallest values, which would waste a short run.
    const cases = fc.limitShrink(fc.noBias(given.of), MOST_SHRINKS).map((each) => withJson(each));
    for (const seed of PROPERTY_SEEDS) {
      await fc.assert(
        fc.property(cases, ({ value }) => holds(value)),
        { seed, numRuns, examples: (given.examples ?? []).map((each): [{ readonly value: Case }] => [withJson(each)]) },
      );
    }
    expect(sometimes.missing()).toEqual([]);
  });
}

/** A counterexample is printed as JSON, which is YAML too. */
function withJson<Case>(value: Case): { readonly value: Case } {
  return Object.assign({ value }, { [fc.toStringMethod]: () => JSON.stringify(value) });
}
