// Usage: node --expose-gc heap-of-run.mjs SCENARIO. Runs the given scenario text, and prints the heap growth in bytes.

import { Observations } from '../../src/model/observations.ts';
import { runScenario } from '../../src/run/run.ts';
import { parseScenario } from '../../src/scenario/index.ts';

function usedBytes() {
  globalThis.gc();
  return process.memoryUsage().heapUsed;
}

const { scenario } = parseScenario(process.argv[2], 'a.yaml');
const observations = new Observations();
const before = usedBytes();
let samples = 0;
observations.subscribe('usage', ({ member, intervalUs }) => {
  if (member === 'm1' && ++samples * intervalUs === scenario.stop.afterUs) console.log(String(usedBytes() - before));
});
runScenario(scenario, { replication: 0, document: {}, version: '', observations });
