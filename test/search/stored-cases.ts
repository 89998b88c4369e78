import { readFileSync } from 'node:fs';

/** The lines of a file beside this one, each a JSON value. */
export function storedCases<Case>(file: string): Case[] {
  return readFileSync(new URL(file, import.meta.url), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
}
