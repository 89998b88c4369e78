import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const HERE = fileURLToPath(new URL('.', import.meta.url));
const ROOT = fileURLToPath(new URL('../../', import.meta.url));

/** Each release by its commit, in the order in which they came. */
export const RELEASES = ['123462c4', 'b9bc0c0', 'ff2888cc'] as const;
export type Release = (typeof RELEASES)[number];

/** Later releases have a script, `check.sh`, that runs all that their users had. */
export const SCRIPTED_RELEASES = [
  '8c0a842c',
  '27cf6716',
  '8ffd0e43',
  '2c829f6a',
  '6b1f6171',
  '8d29f51f',
  '5489cc64',
] as const;

/** The version that each release names in its files. */
export const VERSIONS: Readonly<Record<Release, string>> = { '123462c4': '0.1.0', b9bc0c0: '0.1.0', ff2888cc: '0.2.0' };

/** What users of a release had, in a folder of its own, in a project that has installed today's build. */
export function projectOf(release: Release | (typeof SCRIPTED_RELEASES)[number]): string {
  const project = mkdtempSync(join(tmpdir(), `etcdsim-${release}-`));
  cpSync(join(HERE, release), project, { recursive: true });
  mkdirSync(join(project, 'node_modules/@types'), { recursive: true });
  symlinkSync(ROOT, join(project, 'node_modules/etcdsim'));
  symlinkSync(join(ROOT, 'node_modules/@types/node'), join(project, 'node_modules/@types/node'));
  writeFileSync(join(project, 'package.json'), '{ "private": true, "type": "module" }\n');
  return project;
}

/** The commands in one of the release's scripts. */
export function commandsIn(release: Release, script: string): readonly string[] {
  const lines = readFileSync(join(HERE, release, script), 'utf8').split('\n');
  return lines.filter((line) => line !== '' && !line.startsWith('#'));
}

/** The files below a folder of the release, by their paths in it. */
export function filesIn(release: Release, folder: string): readonly string[] {
  const entries = readdirSync(join(HERE, release, folder), { recursive: true, withFileTypes: true });
  return entries
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(join(HERE, release).length + 1))
    .sort();
}

export function textOf(release: Release, file: string): string {
  return readFileSync(join(HERE, release, file), 'utf8');
}
