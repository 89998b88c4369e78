import { expect, test } from 'vitest';
import { patternsText, UNPRINTED } from './patterns.js';

/*
 * Every sentence that explains a run, a sweep or a drill, with none, one, two and many of each thing. After a change of the
 * wording: npx vitest run test/explain/words --update, and read the difference aloud.
 */

const text = patternsText();

test('the sentences are those that somebody has read', async () => {
  await expect(text).toMatchFileSnapshot('./patterns.txt');
});

test('every pattern is among them', () => {
  expect(UNPRINTED).toEqual([]);
});

test.each([
  [
    'a plural after one',
    /\b(one|1) (more )?(API )?(requests|writes|reads|calls|members|faults|nodes|runs|times|cases)\b/i,
  ],
  [
    'a singular after two',
    /\b(two|three|31) (more )?(API )?(request|write|read|call|member|fault|node|run|time|case)\b/i,
  ],
  ['a verb that does not fit', /(^| )One \w+( \w+)? (are|were|have)\b|(?<!ne of )\b(two|31) \w+s (is|was|has)\b/m],
  ['all of one or two', /\ball (one|two)\b|\b(\w+) of \2 /i],
  ['a digit beside a word', /\b\d+ of (two|three|seven)\b|\b(one|two|three|seven) of \d/i],
  ['something unknown', /NaN|undefined|Infinity|null|\[object/],
  ['stray spaces or marks', /\S {2,}\S|\.\.| [,.;:]|,\./],
])('no sentence has %s', (_, mistake) => {
  expect(text.split('\n').filter((line) => mistake.test(line))).toEqual([]);
});
