/* The entry point of the bundled command-line program. */

import { setV8Flags } from './cli/v8-flags.js';

setV8Flags();

// Stream errors must not crash the process. cli/output/output.ts handles failed writes to stdout, and those to stderr are ignored.
process.stdout.on('error', () => {});
process.stderr.on('error', () => {});

// Everything else is loaded after the flags are set.
void import('./commands.js')
  .then(({ etcdsim }) => etcdsim(process.argv.slice(2)))
  .then((exitCode) => {
    // Not process.exit: stdout may not be flushed yet.
    process.exitCode = exitCode;
  });
