// Records the run in which the default search of `etcdsim check` finds each built-in mutant. It takes about ten minutes.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { mutants } from '../../src/checking/mutants/index.ts';
import { explore } from '../../src/search/explore.ts';
import { recordPerLine } from '../record-per-line.ts';
import { MUTANTS } from './method.ts';

/** A row of results/seeded-bugs/mutants.json. A search that has missed its mutant has no level, run or property. */
export interface MutantSearch {
  readonly mutant: string;
  readonly seed: string;
  readonly level?: string | undefined;
  readonly run?: number | undefined;
  readonly property?: string | undefined;
}

const rows: MutantSearch[] = [];
for (const mutant of mutants.filter(({ equivalent }) => !equivalent)) {
  for (const seed of MUTANTS.seeds) {
    const { found } = await explore({ seed, mutant });
    rows.push({ mutant: mutant.name, seed, level: found?.level, run: found?.run, property: found?.violation.property });
    console.log(`${mutant.name}, seed ${seed}: ${found ? `${found.level}, run ${found.run}` : 'missed'}`);
  }
}
const folder = new URL('../../results/seeded-bugs/', import.meta.url);
const { version } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'));
mkdirSync(folder, { recursive: true });
writeFileSync(new URL('mutants.json', folder), recordPerLine(rows));
writeFileSync(new URL('manifest.json', folder), recordPerLine({ version, ...MUTANTS }));
