// Usage: node --expose-gc old-generation.mjs SCENARIO. Runs the given scenario text many times with the bundled library, and prints
// the median of the bytes that a finished run leaves in V8's old generation.

import { getHeapSpaceStatistics } from 'node:v8';
import { parseScenario, runScenario } from '../../dist/program/library.cjs';

const WARM_UPS = 3;
const RUNS = 3;

/** Whatever survives two minor collections is moved to the old generation. */
function oldBytes() {
  for (let i = 0; i < 2; i++) globalThis.gc({ type: 'minor' });
  return getHeapSpaceStatistics().find((space) => space.space_name === 'old_space').space_used_size;
}

const scenario = parseScenario(process.argv[2]);
const left = [];
for (let i = 0; i < WARM_UPS + RUNS; i++) {
  const before = oldBytes();
  runScenario(scenario);
  left.push(oldBytes() - before);
}
console.log(String(left.slice(WARM_UPS).sort((a, b) => a - b)[RUNS >> 1]));
