// node scripts/audit-outages.ts [--count N] [--seed TEXT] [--from N] [--checkout FOLDER]
//
// Scores the gate `no_writes < LIMIT` against a hidden probe, on drawn scenarios; see audit/README.md. The exit code is 1 if an open
// loop of at least five writes per second gets a wrong answer.

import { resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { importTypeScript } from './import-typescript.mjs';

const { values: options } = parseArgs({
  options: {
    count: { type: 'string', default: '100' },
    from: { type: 'string', default: '1' },
    seed: { type: 'string', default: 'outages' },
    checkout: { type: 'string', default: fileURLToPath(new URL('..', import.meta.url)) },
  },
});
const { drawOutageCase } = await importTypeScript('audit/draw-outages.ts');
const { findingsOf, runWithProbe, writesOften } = await importTypeScript('audit/write-probe.ts');
const load = (file) => import(pathToFileURL(resolve(options.checkout, 'dist', file)).href);
const simulation = {
  ...(await load('scenario/index.js')),
  ...(await load('run/index.js')),
  ...(await load('run/measuring/request-tracker.js')),
};

const runs = {
  judged: 0,
  'wrong pass': 0,
  'wrong failure': 0,
  'needlessly not checked': 0,
  'wrong with many writes': 0,
};
for (let i = 0; i < Number(options.count); i++) {
  const drawn = drawOutageCase(`${options.seed}-${Number(options.from) + i}`);
  const { noWrites, truth } = runWithProbe(simulation, drawn);
  if (noWrites === undefined) continue;
  runs.judged++;
  const findings = findingsOf(noWrites, truth);
  if (findings.length === 0) continue;

  for (const finding of findings) runs[finding]++;
  if (writesOften(drawn.writers) && findings.some((each) => each.startsWith('wrong'))) runs['wrong with many writes']++;
  const measured = `${noWrites.isLowerBound ? 'over ' : ''}${noWrites.value.toFixed(2)} s`;
  const range = `${truth.leastSec.toFixed(2)} to ${truth.mostSec.toFixed(2)} s${truth.isOpen ? ', and not over' : ''}`;
  console.log(`${drawn.name}: ${findings.join(', ')}: ${measured}, but the probe saw ${range}`);
  console.log(`${drawn.name}: ${JSON.stringify(drawn.scenario)}`);
}
console.table(runs);
process.exitCode = runs['wrong with many writes'] > 0 ? 1 : 0;
