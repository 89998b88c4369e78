import { setFlagsFromString } from 'node:v8';
import { afterAll } from 'vitest';
import { setV8Flags } from '../../src/cli/v8-flags.js';
import { killRemaining } from '../processes.js';
import { HEAP } from './v8-flags.js';

// This process has its heap by now. The threads that tests start get one of the usual size, and the flags of the program.
for (const flag of Object.keys(HEAP)) setFlagsFromString(`${flag}=0`);
setV8Flags();

afterAll(killRemaining);
