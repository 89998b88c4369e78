import { expect, test } from 'vitest';
import { posixWord, quotedFor } from '../../src/words/shell.js';

test.each([
  ['--seed', '--seed'],
  ['loss=5%', 'loss=5%'],
  ['loss=0%,5%', '"loss=0%,5%"'],
  ['errors != 0', '"errors != 0"'],
  ["out\\Bob's.json", `"out\\Bob's.json"`],
])('%s is written as %s for every shell', (text, word) => {
  expect([quotedFor('posix', text), quotedFor('powershell', text)]).toEqual([word, word]);
});

test.each([
  ["Bob's $1", `'Bob'\\''s $1'`, `'Bob''s $1'`],
  ['a!b', `'a!b'`, `'a!b'`],
  ['a %PATH%', `'a %PATH%'`, `'a %PATH%'`],
  ['out\\', `'out\\'`, `'out\\'`],
])('%s gets single quotes, because some shell would change it in double quotes', (text, ...words) => {
  expect([quotedFor('posix', text), quotedFor('powershell', text)]).toEqual(words);
});

test('a word of a POSIX script has single quotes or none', () => {
  expect(['a,b', 'a b'].map(posixWord)).toEqual(['a,b', "'a b'"]);
});
