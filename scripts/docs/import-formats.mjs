// What `etcdsim import` reads, from its list of formats in dist/.

import { markdownTable } from './results.mjs';

export async function importFormatsTable() {
  const { FORMATS } = await import(new URL('../../dist/tools/import/formats/index.js', import.meta.url).href);
  return markdownTable(
    ['source', 'how to get it', 'what it provides'],
    FORMATS.map(({ summary, get, tells }) => [summary, get, tells]),
  );
}
