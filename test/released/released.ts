import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const HERE = fileURLToPath(new URL('.', import.meta.url));
export const ROOT = fileURLToPath(new URL('../../', import.meta.url));

/** The releases that have this file, oldest version first. A release is identified by the name of its folder, `VERSION-COMMIT`. */
export function releasesWith(file: string): readonly string[] {
  return readdirSync(HERE)
    .filter((release) => existsSync(join(HERE, release, file)))
    .sort(new Intl.Collator('en', { numeric: true }).compare);
}

export function versionOf(release: string): string {
  return release.slice(0, release.lastIndexOf('-'));
}

/** Copies a release's files into a temporary folder, and installs today's build there. */
export function copyOf(release: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'released-'));
  cpSync(join(HERE, release), folder, { recursive: true });
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(ROOT, join(folder, 'node_modules/etcdsim'));
  return folder;
}

/** Like `copyOf`, but the folder is an ES module package that also has Node's types. */
export function projectOf(release: string): string {
  const project = copyOf(release);
  mkdirSync(join(project, 'node_modules/@types'));
  symlinkSync(join(ROOT, 'node_modules/@types/node'), join(project, 'node_modules/@types/node'));
  writeFileSync(join(project, 'package.json'), '{ "private": true, "type": "module" }\n');
  return project;
}

/** The commands in one of the release's scripts. */
export function commandsIn(release: string, script: string): readonly string[] {
  const lines = readFileSync(join(HERE, release, script), 'utf8').split('\n');
  return lines.filter((line) => line !== '' && !line.startsWith('#'));
}

/** The files under one of the release's folders, with paths relative to the release. */
export function filesIn(release: string, folder: string): readonly string[] {
  const entries = readdirSync(join(HERE, release, folder), { recursive: true, withFileTypes: true });
  return entries
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(join(HERE, release).length + 1))
    .sort();
}

export function textOf(release: string, file: string): string {
  return readFileSync(join(HERE, release, file), 'utf8');
}
