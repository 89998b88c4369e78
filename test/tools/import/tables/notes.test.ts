/* Tests what `import` does with prose that the table reader takes for a damaged table. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { emptyFolder, inFolder, invoke } from '../../../cli/invoke.ts';
import { CITIES, caseText, memberList } from './cluster.ts';

/** Imports sources from a folder that has a member list and the file notes.txt. */
async function importWithNotes(text: string, ...sources: readonly string[]) {
  const folder = emptyFolder();
  writeFileSync(join(folder, 'members.txt'), memberList(CITIES));
  writeFileSync(join(folder, 'notes.txt'), text);
  const outcome = await inFolder(folder, () => invoke('import', ...sources, '--no-run'));
  return { ...outcome, printed: outcome.stderr.replace(/\s+/g, ' ') };
}

describe.each([
  ['several sentences', caseText('notes.txt'), /notes.txt:4: .*expected two members and a time, found "The", "second"/],
  ['one sentence, which passes for a pair', 'Saved on 12 December\n', /notes.txt.* names Saved, on; the members are/],
  ['a title and a sentence', 'Notes\nmilan rebooted 3 times\n', /notes.txt.* names milan, rebooted;/],
])('notes of %s', (_, text, cause) => {
  test('are not used in a folder, with a warning that gives the line and the cause', async () => {
    const { exitCode, printed } = await importWithNotes(text, '.');
    expect(exitCode).toBe(0);
    expect(printed).toContain('notes.txt not used: it looks like prose');
    expect(printed).toMatch(/warning: notes.txt:\d+: /);
    expect(printed).toMatch(cause);
  });

  test.each(['members.txt', '.'])('are an error if they are named beside %s', async (other) => {
    const { exitCode, printed } = await importWithNotes(text, other, 'notes.txt');
    expect(exitCode).toBe(2);
    expect(printed).toMatch(cause);
  });
});

test.each([
  ['a matrix of timeouts', caseText('damaged-timeouts.txt')],
  ['a pair list with a timeout', 'paris milan ok 16\nparis vienna failed timeout\nmilan vienna ok 20\n'],
  ['a pair list of other hosts', 'rome oslo 16\n'],
  ['a pair list without times', 'from,to,rtt\nparis,milan,slow\nparis,vienna,slow\n'],
  ['a table below a title', 'We measured this on Monday\n\nfrom,to,rtt\nparis,milan,16\nparis,vienna,timeout\n'],
  ...['15-17 ms', '16 ms avg'].map((time) => [
    `a pair list with times such as ${time}`,
    `from,to,rtt\nparis,milan,${time}\nparis,vienna,${time}\nmilan,vienna,${time}\n`,
  ]),
  ...['from,to,rtt\n', ''].map((heading) => [
    `a timeout below four lines of text and the heading ${JSON.stringify(heading)}`,
    `${'We ran ping on each host\n'.repeat(4)}${heading}paris,milan,16\nparis,vienna,timeout\nmilan,vienna,20\n`,
  ]),
  [
    'a matrix with a timeout below much text',
    `${'We ran ping on each host\n'.repeat(9)}ms paris milan vienna\nparis - 16 timeout\nmilan 16 - 20\nvienna 24 20 -\n`,
  ],
  [
    'a manifest with broken YAML',
    'apiVersion: v1\nkind: Pod\nspec:\n  containers:\n  - command: [etcd, --name=paris\n',
  ],
])('%s remains an error in a folder', async (_, text) => {
  expect(await importWithNotes(text, '.')).toMatchObject({
    exitCode: 2,
    printed: expect.stringMatching(/^error: notes/),
  });
});

test('a table is read in a folder although most of its file is prose', async () => {
  const { printed } = await importWithNotes(
    `${'We ran ping on each host.\n'.repeat(9)}${caseText('markdown-avg.md')}`,
    '.',
  );
  expect(printed).toContain('notes.txt three values');
});
