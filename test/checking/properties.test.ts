import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { builtInProperties } from '../../src/checking/properties.ts';

test('check lists exactly the properties that its checkers can report', () => {
  const folders = [
    'checking',
    'checking/history',
    'checking/invariants',
    'checking/replay',
    'search',
    'search/members',
  ];
  const code = folders.flatMap((folder) => {
    const url = new URL(`../../src/${folder}/`, import.meta.url);
    return readdirSync(url).flatMap((file) => (file.endsWith('.ts') ? [readFileSync(new URL(file, url), 'utf8')] : []));
  });
  const reported = [
    ...code.join('').matchAll(/(?:property: |const [A-Z_]+ = |(?:blame|report)\(\s*)'([A-Z][a-z ][^']+)'/g),
  ].map(([, name]) => name);
  expect(new Set(builtInProperties())).toEqual(new Set(reported));
});
