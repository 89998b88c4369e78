// Records the run in which the default search of `etcdsim check` finds each built-in mutant. Needs a build, and takes about ten minutes.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { mutants } from '../../src/checking/mutants/index.ts';
import { explore } from '../../src/search/explore.ts';
import { recordPerLine } from '../record-per-line.ts';
import { recordSources } from '../result-sources.ts';
import { MUTANTS } from './method.ts';

const rows = [];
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
recordSources('seeded-bugs');
