import { setFlagsFromString } from 'node:v8';
import { afterAll } from 'vitest';
import { setV8Flags } from '../../src/cli/v8-flags.js';
import { killRemaining } from '../processes.js';
import { HEAP } from './v8-flags.js';

// This process's heap is already sized. Threads that tests start get the default heap size and etcdsim's own V8 flags.
for (const flag of Object.keys(HEAP)) setFlagsFromString(`${flag}=0`);
setV8Flags();

afterAll(killRemaining);
