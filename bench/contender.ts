// The child process for one benchmark and one build. It prepares the benchmark, then runs a round for each message from its parent.

import { setV8Flags } from '../src/cli/v8-flags.ts';

setV8Flags();

const [name, settings] = process.argv.slice(2);
const { prepare } = await import(`./${name}.mjs`);
const round = await prepare(JSON.parse(settings));
process.on('message', async () => {
  process.send(await round());
});
process.send('ready');
