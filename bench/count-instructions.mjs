// Run by instructions.mjs under callgrind: has it count the machine instructions of some puts in the middle of a run.

import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { loadavg, uptime } from 'node:os';
import { libraryIn } from './library.mjs';
import { WRITES } from './writes.mjs';

const [dist, name, ...numbers] = process.argv.slice(2);
const [before, counted] = numbers.map(Number);
const { Observations, parseScenario, runScenario } = await libraryIn(dist);

const scenario = parseScenario(`
name: bench
cluster: { members: 3, leader: m1, disk: { fsync: 1ms } }
network: { members: { egress: { delay: 1ms } } }
client: { balancer: round-robin }
workload: ${WRITES[name].workload.replace(/(count|total): \d+/, `$1: ${2 * (before + counted)}`)}
stop: { after: 10h }
`);
let puts = 0;
const observations = new Observations();
observations.subscribe('clients', ({ kind }) => {
  if (kind === 'operation-ended' && ++puts % 1000 === 0) mark();
});
runScenario(scenario, { observations });

/** Callgrind starts from zero at a call of `uptime`, and writes what it has counted at a call of `loadavg`. */
function mark() {
  if (puts === before) {
    instrument();
    uptime();
  } else if (puts === before + counted) {
    loadavg();
    process.exit(0);
  }
}

/** Until now, callgrind has only run the program, which is many times faster. It takes commands only while that is busy. */
function instrument() {
  spawn('sh', ['-c', `vgdb --pid=${process.pid} --max-invoke-ms=0 instrumentation on; touch on`], { stdio: 'ignore' });
  while (!existsSync('on'));
}
