/* The build escapes parts of the playground's script when it inlines it into the HTML file, which can break valid code. */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { spawnSync } from '../processes.ts';

const checkSyntax = (input: string) =>
  spawnSync(process.execPath, ['--input-type=module', '--check'], { input, encoding: 'utf8' });

test("the playground's script is valid JavaScript after the build has inlined it", () => {
  const page = readFileSync(new URL('../../dist/playground/index.html', import.meta.url), 'utf8');
  const script = /<script type="module"[^>]*>(.+?)<\/script>/s.exec(page)![1]!;
  const { status, stderr } = checkSyntax(script);
  expect(status, /^SyntaxError.*/m.exec(stderr)?.[0]).toBe(0);
});

test('the syntax check rejects a lookbehind that was escaped like an HTML comment', () => {
  expect(checkSyntax(String.raw`export const unused = () => /(?\x3C!--flag) /;`).stderr).toContain('SyntaxError');
});
