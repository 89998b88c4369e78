// node scripts/check-build.ts: a short check of the build on a system where the tests do not run, such as Windows.

import { strictEqual } from 'node:assert';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { recordPerLine } from './record-per-line.ts';

const MAIN = fileURLToPath(new URL('../dist/main.js', import.meta.url));
const GOLDEN = new URL('../test/golden/hello.json', import.meta.url);
const PLUG_IN = fileURLToPath(new URL('../examples/applied-order-invariant.js', import.meta.url));

/** The result of `run hello` in the format of its golden file, which omits the manifest. */
function hello(...options: readonly string[]): string {
  const args = [MAIN, 'run', 'hello', '--no-cache', '--format', 'json', ...options];
  const { manifest: _, ...result } = JSON.parse(
    execFileSync(process.execPath, args, { encoding: 'utf8', timeout: 120_000 }),
  );
  return recordPerLine(result);
}

const golden = readFileSync(GOLDEN, 'utf8');
strictEqual(hello(), golden);
// With a plug-in, the run needs the bundle of a worker thread.
strictEqual(hello('--invariant', PLUG_IN), golden);
console.log('run hello gives the bytes of test/golden/hello.json');
