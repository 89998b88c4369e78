import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { execFileSync } from '../processes.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));

it('the cross-platform build check passes on the current platform', () => {
  const printed = execFileSync(process.execPath, [`${ROOT}scripts/check-build.ts`], { encoding: 'utf8' });
  expect(printed).toContain('gives the bytes');
});

describe('two processes', () => {
  it('print identical output for the same scenario', { tags: 'long' }, () => {
    const print = () =>
      execFileSync(process.execPath, [`${ROOT}dist/main.js`, 'run', 'hello', '--format', 'json'], {
        encoding: 'utf8',
      });
    const once = print();
    expect(JSON.parse(once).metrics.operations.value).toBe(200);
    expect(print()).toBe(once);
  });
});
