import { readFileSync } from 'node:fs';

/** Reads a JSON Lines file in this folder. */
export function storedCases<Case>(file: string): Case[] {
  return readFileSync(new URL(file, import.meta.url), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
}
