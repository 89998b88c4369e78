// The child process for one benchmark and one build. It prepares the benchmark, then runs a round for each message from its parent.
// It runs from the bundle of bundle.ts.

import { createRequire } from 'node:module';
import { setV8Flags } from '../src/cli/v8-flags.ts';
import type { Benchmark, Settings } from './benchmark.ts';

/** The first message, which says that the benchmark is prepared. Each later one has the figures of a round. */
export interface Prepared {
  readonly rounds: number;
}

async function serve(file: string, settings: Settings): Promise<void> {
  const { prepare, rounds, hasTrial }: Benchmark = createRequire(file)(file);
  const round = await prepare(settings);
  process.on('message', async () => {
    process.send!(await round());
  });
  process.send!({ rounds: settings.isTrial ? Number(hasTrial === true) : rounds } satisfies Prepared);
}

setV8Flags();
void serve(process.argv[2]!, JSON.parse(process.argv[3]!));
