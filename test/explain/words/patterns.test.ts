import { expect, test } from 'vitest';
import { patternsText } from './patterns.ts';

/*
 * Covers every sentence that explains a run, a sweep or a drill, with counts of zero, one, two and many. After changing the
 * wording, run `npx vitest run test/explain/words --update` and read the diff aloud.
 */

const text = patternsText();

test('the generated sentences match patterns.txt', async () => {
  await expect(text).toMatchFileSnapshot('./patterns.txt');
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
  [
    'a verb that disagrees with its subject',
    /(^| )One \w+( \w+)? (are|were|have)\b|(?<!ne of )\b(two|31) \w+s (is|was|has)\b/m,
  ],
  ['all of one or two', /\ball (one|two)\b|\b(\w+) of \2 /i],
  ['a digit beside a word', /\b\d+ of (two|three|seven)\b|\b(one|two|three|seven) of \d/i],
  ['NaN or a similar invalid value', /NaN|undefined|Infinity|null|\[object/],
  ['stray spaces or punctuation', /\S {2,}\S|\.\.| [,.;:]|,\./],
])('no sentence has %s', (_, mistake) => {
  expect(text.split('\n').filter((line) => mistake.test(line))).toEqual([]);
});
