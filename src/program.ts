/* The entry point of the command-line program. Node can run it as it is, and dist/main.js runs its bundle. */

import { enableCompileCache } from 'node:module';
import { setV8Flags } from './cli/v8-flags.ts';

setV8Flags();

// Saves every thread the parsing of the simulator. It comes after the flags, since V8 refuses code that was compiled with others.
const { directory } = enableCompileCache();
if (directory !== undefined) process.env['NODE_COMPILE_CACHE'] ??= directory;

// Stream errors must not crash the process. cli/output/output.ts handles failed writes to stdout, and those to stderr are ignored.
process.stdout.on('error', () => {});
process.stderr.on('error', () => {});

// Everything else is loaded after the flags are set.
void import('./commands.ts')
  .then(({ etcdsim }) => etcdsim(process.argv.slice(2)))
  .then((exitCode) => {
    // Not process.exit: stdout may not be flushed yet.
    process.exitCode = exitCode;
  });
