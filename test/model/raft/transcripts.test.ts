import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { evolveConfig } from './datadriven/config-change.ts';
import { runScript } from './datadriven/runner.ts';

const folder = join(import.meta.dirname, 'transcripts');
const files = readdirSync(folder).sort();

// Transcripts must pass with any election timeout. A transcript that needs a specific timeout sets it.
describe.each([0, 1, 2])('Raft transcripts with election timeouts %i ticks above the minimum', (extra) => {
  const config = evolveConfig({ drawElectionTimeout: () => 3 + extra });
  test.each(files)('%s produces the expected output', (file) => {
    const { failure, passed, cases } = runScript(readFileSync(join(folder, file), 'utf8'), { config });
    expect(failure).toBe(undefined);
    expect(passed).toBe(cases);
  });
});
