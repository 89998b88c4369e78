/*
 * Keeps V8's optimised code for a program that calls the library in a loop.
 *
 * A full garbage collection between two runs finds no member alive. V8 then drops the model's hidden classes, and with them its
 * optimised code, so the next run takes up to four times as long. The command prevents that with flags (../v8-flags.ts), but a library
 * must not change the flags of its caller. Instead, it keeps one tiny finished run in memory.
 */

import { runScenario } from '../../run/index.ts';
import { parseScenario } from '../../scenario/index.ts';

const TINY = 'name: kept\nworkload: { kind: sequential, operations: { put: 1, lget: 1 }, count: 20 }';

const kept: unknown[] = [];
let runCount = 0;

/** Call it before each run. The tiny run is made before the second one, so a program with a single run does not pay for it. */
export function keepOptimisedCode(): void {
  if (++runCount !== 2) return;
  const parsed = parseScenario(TINY, 'kept.yaml');
  if (!parsed.ok) return;
  runScenario(parsed.scenario, { replication: 0, document: {}, version: '', inspect: (run) => kept.push(run) });
}
