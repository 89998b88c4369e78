// What `etcdsim import` reads, from its list of formats.

import { markdownTable } from './results.ts';

export async function importFormatsTable() {
  const { FORMATS } = await import('../../src/tools/import/formats/index.ts');
  return markdownTable(
    ['source', 'how to get it', 'what it provides'],
    FORMATS.map(({ summary, get, tells }) => [summary, get, tells]),
  );
}
