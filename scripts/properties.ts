// npm run properties -- [TIMES] [FILTER...]: the tests of test/properties with a fresh seed and TIMES as many cases (default: 20).

import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { fileURLToPath } from 'node:url';

const args = process.argv.slice(2);
const times = /^[1-9]\d*$/.test(args[0] ?? '') ? args.shift() : '20';
const vitest = fileURLToPath(new URL('../node_modules/vitest/vitest.mjs', import.meta.url));
const files = args.some((arg) => arg.startsWith('test/')) ? [] : ['test/properties'];
const seed = process.env.ETCDSIM_TEST_SEED || String(randomInt(2 ** 31));
console.log(`ETCDSIM_TEST_SEED=${seed}`);
const { status } = spawnSync(process.execPath, [vitest, 'run', '--mode', 'compiled', ...files, ...args], {
  env: { ...process.env, ETCDSIM_PROPERTY_TIMES: times, ETCDSIM_TEST_SEED: seed },
  stdio: 'inherit',
});
process.exit(status ?? 1);
