// instructions.ts runs this script under callgrind to count the machine instructions of some puts in the middle of a run.

import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { loadavg, uptime } from 'node:os';
import { libraryOf } from './library.ts';
import { writesScenario } from './writes.ts';

const [dist = '', name = '', ...numbers] = process.argv.slice(2);
const [before = 0, counted = 0] = numbers.map(Number);
const { Observations, parseScenario, runScenario } = libraryOf(dist);

const scenario = parseScenario(writesScenario(name, 2 * (before + counted)));
let puts = 0;
const observations = new Observations();
observations.subscribe('clients', ({ kind }) => {
  if (kind === 'operation-ended' && ++puts % 1000 === 0) mark();
});
runScenario(scenario, { observations });

/** Callgrind resets its counters when `uptime` is called, and dumps them when `loadavg` is called. */
function mark(): void {
  if (puts === before) {
    instrument();
    uptime();
  } else if (puts === before + counted) {
    loadavg();
    process.exit(0);
  }
}

/** Turns on instrumentation, which makes the program many times slower. Callgrind accepts commands only while the program is busy. */
function instrument(): void {
  spawn('sh', ['-c', `vgdb --pid=${process.pid} --max-invoke-ms=0 instrumentation on; touch on`], { stdio: 'ignore' });
  while (!existsSync('on'));
}
