// @module-tag long
/* What finished runs leave in memory. These tests use the bundled library, since the build changes where closures are allocated. */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { execFileSync } from '../processes.ts';

/**
 * Without its compilers, and with type feedback from the start, V8 allocates the same in every run. The young generation is large enough for a whole run, so only what
 * outlives the run reaches the old one.
 */
const FLAGS = [
  '--expose-gc',
  '--jitless',
  '--no-lazy-feedback-allocation',
  '--min-semi-space-size=128',
  '--max-semi-space-size=128',
];

/**
 * Sweeps and `check` are slower if each finished run is copied into the old generation. If a limit is exceeded, look for code that
 * breaks the rules for hot paths in bench/README.md: a getter in an object literal, or a `function*` expression. With those, these
 * runs leave 400 kB and 3 MB.
 */
test.each([
  ['hello', 100_000],
  ['control-plane-start', 500_000],
])('a finished run of %s leaves fewer than %i bytes in the old generation', (name, limit) => {
  const args = [...FLAGS, 'test/bench/old-generation.mjs', readFileSync(`scenarios/${name}.yaml`, 'utf8')];
  expect(Number.parseInt(execFileSync(process.execPath, args, { encoding: 'utf8' }), 10)).toBeLessThan(limit);
});

test('from its second run on, the library keeps one run of its own in memory, and with it the hidden classes', () => {
  const program = `
    const { Observations, parseScenario, runScenario } = require('etcdsim');
    class Own extends Observations {}
    const scenario = parseScenario('name: a\\nworkload: { kind: sequential, operations: put, count: 5 }');
    // This counts the live objects after a full collection. The prototype of Own is one of them.
    const live = (type) => v8.queryObjects(type, { format: 'count' });
    const before = live(Observations);
    for (let i = 0; i < 3; i++) {
      runScenario(scenario, { observations: new Own() });
      console.log(String(live(Observations) - before), String(live(Own)));
    }
  `;
  const printed = execFileSync(process.execPath, ['--no-warnings', '--eval', program], { encoding: 'utf8' });
  expect(printed).toBe('0 0\n1 0\n1 0\n');
});
