import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { violationLines } from '../../src/checking/violation-lines.ts';
import type { ReportContent } from '../../src/explain/report/content.ts';
import { sectionsHtml } from '../../src/explain/report/section.ts';
import { violationSection } from '../../src/explain/report/violation-section.ts';
import { type Counterexample, counterexampleLines } from '../../src/search/counterexample.ts';

const REASON = 'the second operation began after the first had returned, but shows an older state';
const WRITE = 'm1-client: put k1 = "v1" -> revision 2';
const READ = 'client1: range k0 -> revision 1: 0 keys';
const EXPECTED = 'by the log, range k0 must give revision 2 or later, where the store has no such key';
const STALE_READ = `${REASON}: ${WRITE}; ${READ}; ${EXPECTED}`;

describe('the text of a violation', () => {
  test('has one line each for the earlier operation, the stale read and what was expected', () => {
    expect(violationLines(STALE_READ)).toEqual([`${REASON}:`, `  ${WRITE}`, `  ${READ}`, EXPECTED]);
  });

  test('keeps a transaction on one line, despite its colons and semicolons', () => {
    const txn = 'client2: txn if mod(k0) = 3: put k0 = "v2", range k1 else range k0 -> revision 4: succeeded; 0 keys';
    expect(violationLines(`${REASON}: ${txn}; ${READ}`)).toEqual([`${REASON}:`, `  ${txn}`, `  ${READ}`]);
  });

  test('keeps a quoted error in the reason, and divides the remarks', () => {
    const reason = 'this request must fail with "etcdserver: mvcc: required revision has been compacted"';
    const call = 'operator: compact 3 -> no answer';
    const change = 'the first wrong change is at entry 7: expected no change, but m1 made the put of k0';
    const lines = violationLines(`${reason}: ${call}; ${EXPECTED}; ${change}`);
    expect(lines).toEqual([`${reason}:`, `  ${call}`, EXPECTED, change]);
  });

  test.each([
    'at revision 4, m2 has hash 17; m1 had 23',
    'client1 saw revision 5 from m1, then 4 from m2: range k0',
    'two lines\n  of a plug-in',
  ])('stays as it is if it quotes no call: %j', (text) => {
    expect(violationLines(text)).toEqual([text]);
  });
});

describe('a stale read that an earlier release has stored', () => {
  const file = new URL('../released/1.9.0-da543eef/counterexample-far.json', import.meta.url);
  const stored: Counterexample = JSON.parse(readFileSync(file, 'utf8'));
  const [earlier, read, expected] = stored.violation.text.slice(`${REASON}: `.length).split('; ');

  test('is printed with a line for each part', () => {
    const lines = counterexampleLines(stored).slice(1, 5);
    expect(lines).toEqual([`  ${REASON}:`, `    ${earlier}`, `    ${read}`, `  ${expected}`]);
  });

  test('has a list item for each part in the report', () => {
    const section = violationSection(stored);
    expect(section.evidence).toEqual([earlier, read, expected, ...stored.diagnoses!]);
    expect(section.reason).not.toContain('->');
    const html = sectionsHtml([section], { version: '1', runs: [] } as unknown as ReportContent);
    expect(html.match(/<li>/g)).toHaveLength(section.evidence!.length);
  });
});
