import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
// @ts-expect-error: a plain script
import { allCommands, nameOf } from '../../scripts/docs/commands.mjs';
// @ts-expect-error: a plain script
import { prepare, storedOutput, TRANSCRIPTS } from '../../scripts/docs/transcripts.mjs';
// @ts-expect-error: a plain script
import { pages } from '../../scripts/docs.mjs';
import { emptyFolder, typed } from '../cli/invoke.js';

const PAGES = (pages() as string[])
  .filter((page) => page !== 'CHANGELOG.md')
  .map((page) => [page, readFileSync(page, 'utf8')] as const);

test('every command line in the docs has a command and options that exist', async () => {
  const commands: { options: { long: string }[] }[] = await allCommands();
  const lines = PAGES.flatMap(([, text]) => [
    ...text.matchAll(/(?:^ {4}(?:npx )?|`)etcdsim ([a-z](?:\\\n|[^\n`#|>])*)/gm),
  ]);
  expect(lines.length).toBeGreaterThan(50);
  const wrong = lines.flatMap(([, line = '']) => {
    const command = commands.findLast((each) => `${line} `.startsWith(`${nameOf(each)} `));
    if (command === undefined) return [line];
    const known = ['--help', ...command.options.map(({ long }) => long)];
    return (line.match(/(?<= )--[a-z-]+/g) ?? [])
      .filter((flag) => !known.includes(flag))
      .map((flag) => `${flag} in ${line}`);
  });
  expect(wrong).toEqual([]);
});

describe('quoted output is what the command prints (npm run results -- transcripts records it)', {
  tags: 'long',
}, () => {
  const all = Object.entries<{ command: string; isSlow?: boolean }>(TRANSCRIPTS);
  test.each(all.filter(([, { isSlow }]) => !isSlow))('%s', async (name, { command }) => {
    const folder = emptyFolder();
    prepare(folder);
    const { stdout } = await typed(`etcdsim ${command}`, folder);
    // Tests run with long lines.
    expect(stdout.split(/\s+/)).toEqual(storedOutput(name).split(/\s+/));
  });
});

const byHand = (text: string) => text.replace(/^<!-- generated .*?^<!-- \/generated -->$/gms, '');

test('no page has pasted output: scripts/docs/transcripts.mjs quotes commands', () => {
  expect(PAGES.filter(([, text]) => /^ *\$ (npx )?etcdsim /m.test(byHand(text))).map(([page]) => page)).toEqual([]);
});

test('the index lists every page', () => {
  const index = readFileSync('docs/README.md', 'utf8');
  const inDocs = PAGES.map(([page]) => page).filter((page) => page.startsWith('docs/') && page !== 'docs/README.md');
  expect(inDocs.filter((page) => !index.includes(`(${page.slice('docs/'.length)})`))).toEqual([]);
});
