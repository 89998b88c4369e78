/*
 * Tells from the path of an imported file whether the file is in force. A *drop-in* is a file in config.yaml.d/, which K3s and RKE2
 * read after their main file, config.yaml.
 */

import { basename, dirname } from 'node:path';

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
