/* Simulates every predicted scenario of measurements/whole-cluster with today's model. `npm run results` passes the output folder. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { predictionFrom } from './prediction.js';
import { readScenario } from './scenario.js';
import { simulate } from './simulation.js';

const TRIALS = 'measurements/whole-cluster';
const SEEDS = [1, 2, 3, 4, 5];

const rows: object[] = [];
for (const line of readFileSync(join(TRIALS, 'predicted.jsonl'), 'utf8').trim().split('\n')) {
  const { scenario, compared }: { scenario: string; compared: readonly string[] } = JSON.parse(line);
  console.error(`simulating ${scenario}`);
  const plan = readScenario(join(TRIALS, `${scenario}.yaml`));
  const simulated = predictionFrom(SEEDS.map((seed) => simulate(plan, seed)));
  for (const metric of compared) rows.push({ scenario, metric, ...simulated[metric] });
}

const folder = process.argv[2]!;
const { version } = JSON.parse(readFileSync('package.json', 'utf8'));
const manifest = { version, command: 'npm run results -- whole-cluster', scenarios: TRIALS, seeds: SEEDS };
writeFileSync(join(folder, 'simulated.json'), JSON.stringify(rows));
writeFileSync(join(folder, 'manifest.json'), JSON.stringify(manifest));
