/* Simulates every predicted scenario of measurements/whole-cluster with today's model. `npm run results` passes the output folder. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { range } from 'd3-array';
import { predictionFrom } from './prediction.ts';
import { readScenario } from './scenario.ts';
import { simulate } from './simulation.ts';

const TRIALS = 'measurements/whole-cluster';
/** The replications cover the phases of the users' timers, since the older trials began at different ones. */
const REPLICATIONS = 10;

const rows: object[] = [];
for (const line of readFileSync(join(TRIALS, 'predicted.jsonl'), 'utf8').trim().split('\n')) {
  const { scenario, compared }: { scenario: string; compared: readonly string[] } = JSON.parse(line);
  console.error(`simulating ${scenario}`);
  const plan = readScenario(join(TRIALS, `${scenario}.yaml`));
  const simulated = predictionFrom(range(REPLICATIONS).map((replication) => simulate(plan, { replication })));
  for (const metric of compared) rows.push({ scenario, metric, ...simulated[metric] });
}

const folder = process.argv[2]!;
const { version } = JSON.parse(readFileSync('package.json', 'utf8'));
const manifest = {
  version,
  command: 'npm run results -- whole-cluster',
  scenarios: TRIALS,
  seed: 1,
  replications: REPLICATIONS,
};
writeFileSync(join(folder, 'simulated.json'), JSON.stringify(rows));
writeFileSync(join(folder, 'manifest.json'), JSON.stringify(manifest));
