import { fileURLToPath } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { afterAll, afterEach } from 'vitest';
import { setV8Flags } from '../../src/cli/v8-flags.ts';
import { killRemaining } from '../processes.ts';
import { HEAP } from './v8-flags.ts';

// This process's heap is already sized. Threads that tests start get the default heap size and etcdsim's own V8 flags.
for (const flag of Object.keys(HEAP)) setFlagsFromString(`${flag}=0`);
setV8Flags();

// A test that times out may still be inside its temporary folder. Once that is deleted, later tests would fail too.
afterEach(() => process.chdir(fileURLToPath(new URL('../..', import.meta.url))));

afterAll(killRemaining);
