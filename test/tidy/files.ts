import type { Finding, Source } from './source.ts';

const LONGEST = 400;
const NO_CODE = /^\s*(\/\/|\/\*|\*( |\/|$)|$)/;
const KEBAB_CASE = /^[a-z0-9]+(-[a-z0-9]+)*$/;
const SAYS_NOTHING = new Set(['util', 'utils', 'helper', 'helpers', 'common', 'misc']);
// Matches home and machine directories. A path within a URL or a package has other text before its first slash.
const MACHINE_PATH = /(?<![\w.:/~$})\]-])\/(?:home|root|work|Users|mnt)\/[\w.]|\b[A-Z]:\\\\?[A-Z]\w/g;

/** Files with more code than one subject needs. Comments and blank lines do not count. */
export function tooLong({ path, text }: Source): Finding[] {
  const lines = text.split('\n').filter((line) => !NO_CODE.test(line)).length;
  return lines > LONGEST ? [`${path}: ${lines} lines of code, over ${LONGEST}`] : [];
}

/** Finds folder and file names that are not kebab-case or are meaningless, such as `utils`. */
export function badNames(path: string): Finding[] {
  // The name of a release folder begins with the version.
  const unversioned = path.replace(/^test\/released\/\d+\.\d+\.\d+-/, 'test/released/');
  const parts = unversioned.replace(/(\.d|\.test|\.bench)?\.[a-z]+$/, '').split('/');
  return parts.flatMap((part) => {
    if (!KEBAB_CASE.test(part)) return [`${path}: ${part} is not kebab-case`];
    const empty = part.split('-').find((word) => SAYS_NOTHING.has(word));
    return empty === undefined ? [] : [`${path}: ${empty} says nothing`];
  });
}

/** Finds machine-specific absolute paths. */
export function machinePaths({ path, text }: Source): Finding[] {
  return text
    .split('\n')
    .flatMap((line, i) => [...line.matchAll(MACHINE_PATH)].map((match) => `${path}:${i + 1}: ${match[0]}`));
}
