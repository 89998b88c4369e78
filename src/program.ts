import { setV8Flags } from './cli/v8-flags.js';

setV8Flags();

/** `print` hears of every write that fails. What cannot be said on stderr is lost, and changes nothing. */
process.stdout.on('error', () => {});
process.stderr.on('error', () => {});

// Everything else is loaded after the flags are set.
void import('./commands.js')
  .then(({ etcdsim }) => etcdsim(process.argv.slice(2)))
  .then((exitCode) => {
    // Not process.exit: stdout may not be flushed yet.
    process.exitCode = exitCode;
  });
