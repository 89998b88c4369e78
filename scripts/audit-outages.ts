// node scripts/audit-outages.ts [--count N] [--seed TEXT] [--from N] [--checkout FOLDER]
//
// Scores the gate `no_writes < LIMIT` against a hidden probe, on drawn scenarios; see audit/README.md. The exit code is 1 if an open
// loop of at least five writes per second gets a wrong answer.

import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import type * as Running from '../src/run/index.ts';
import type * as Tracking from '../src/run/measuring/request-tracker.ts';
import type * as Scenarios from '../src/scenario/index.ts';
import { moduleOf } from './audit/checkout.ts';
import { drawOutageCase } from './audit/draw-outages.ts';
import { findingsOf, runWithProbe, type Simulation, writesOften } from './audit/write-probe.ts';

const { values: options } = parseArgs({
  options: {
    count: { type: 'string', default: '100' },
    from: { type: 'string', default: '1' },
    seed: { type: 'string', default: 'outages' },
    checkout: { type: 'string', default: fileURLToPath(new URL('..', import.meta.url)) },
  },
});
const simulation: Simulation = {
  parseScenario: moduleOf<typeof Scenarios>(options.checkout, 'scenario/index').parseScenario,
  runScenario: moduleOf<typeof Running>(options.checkout, 'run/index').runScenario,
  RequestTracker: moduleOf<typeof Tracking>(options.checkout, 'run/measuring/request-tracker').RequestTracker,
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
