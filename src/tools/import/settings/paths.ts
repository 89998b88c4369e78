/*
 * What the paths of imported files say about how the files belong together. A *drop-in* is a file in config.yaml.d/, which K3s and
 * RKE2 read after their main file, config.yaml.
 */

import { basename, dirname, relative, sep } from 'node:path';

/** What the path of a drop-in adds to that of its main file. An editor may have appended .txt to the copy. */
export const DROP_IN = /(?<=config\.yaml)\.d[\\/][^\\/]+\.ya?ml(?:\.txt)?$/i;

/** What people and editors append to the name of a YAML file when they keep its previous version: a word, a date or a tilde. */
const BACKUP = /(?<=\.ya?ml)(?:[._-](?:bak|backup|old|orig|save|20\d\d-?\d\d)[^\\/]*|[^\\/]*~)$/i;

/** The reason to skip a backup or a disabled drop-in; undefined for any other file. @param all the imported folder's files */
export function whyInactive(path: string, all: readonly string[]): string | undefined {
  if (basename(dirname(path)).endsWith('config.yaml.d') && !DROP_IN.test(path))
    return 'K3s and RKE2 read only .yaml and .yml files in this folder';
  const original = path.replace(BACKUP, '');
  return original !== path && all.includes(original) ? `a backup of ${basename(original)}` : undefined;
}

/** The words in the standard paths of K3s and RKE2, which are the same on every node. */
const STANDARD_WORD = /^(?:etc|rancher|k3s|rke2|config|ya?ml|txt|systemd|system|server|service)$/i;

/** Whether two paths differ only in standard words, as n1-config.yaml, n1/k3s.service and the drop-ins below n1/ do. */
export function isOfSameNode(path: string, other: string): boolean {
  const ownWords = (each: string): string =>
    (each.replace(DROP_IN, '').match(/[\p{L}\d]+/gu) ?? []).filter((word) => !STANDARD_WORD.test(word)).join();
  return ownWords(path) === ownWords(other);
}

/** How far one has to go up from a file's folder to reach a folder that also contains the other file. */
export function levelsUp(file: string, other: string): number {
  const steps = relative(dirname(file), other).split(sep);
  return steps.filter((step) => step === '..').length;
}
