/*
 * The first lines of each entry point of the bundle. They refuse a Node that is too old, before any other code is loaded: the rest
 * would work for a while, and then fail with an internal error at the first function that this Node lacks.
 */

import packageJson from '../../package.json' with { type: 'json' };

const NEEDED_RELEASE = Number(packageJson.engines.node.replace('>=', ''));

/** @param entry the name of an entry point: the `program` exits as it does for bad input, and the libraries throw */
export function nodeCheck(entry: string): string {
  const problem = `'etcdsim needs Node ${NEEDED_RELEASE} or later, found ' + process.versions.node`;
  const hint = 'hint: install a current release of Node, and check that node --version prints it';
  const refusal =
    entry === 'program'
      ? `console.error('error: ' + ${problem} + '\\n${hint}'); process.exit(2);`
      : `throw new Error(${problem});`;
  return `if (parseInt(process.versions.node) < ${NEEDED_RELEASE}) { ${refusal} }`;
}
