import { expect, test } from 'vitest';
import { posixWord, quotedFor } from '../../src/words/shell.ts';

test.each([
  ['--seed', '--seed'],
  ['loss=5%', 'loss=5%'],
  ['loss=0%,5%', '"loss=0%,5%"'],
  ['errors != 0', '"errors != 0"'],
  ["out\\Bob's.json", `"out\\Bob's.json"`],
])('the argument %s is written as %s for both POSIX shells and PowerShell', (text, word) => {
  expect([quotedFor('posix', text), quotedFor('powershell', text)]).toEqual([word, word]);
});

test.each([
  ["Bob's $1", `'Bob'\\''s $1'`, `'Bob''s $1'`],
  ['a!b', `'a!b'`, `'a!b'`],
  ['a %PATH%', `'a %PATH%'`, `'a %PATH%'`],
  ['out\\', `'out\\'`, `'out\\'`],
])('the argument %s is single-quoted, because double quotes are unsafe in some shells', (text, ...words) => {
  expect([quotedFor('posix', text), quotedFor('powershell', text)]).toEqual(words);
});

test('posixWord() adds single quotes only where they are needed', () => {
  expect(['a,b', 'a b'].map(posixWord)).toEqual(['a,b', "'a b'"]);
});
