// What `etcdsim import` reads, from its list of formats.

import { FORMATS } from '../../src/tools/import/formats/index.ts';
import { markdownTable } from './results.ts';

export function importFormatsTable(): string {
  return markdownTable(
    ['source', 'how to get it', 'what it provides'],
    FORMATS.map(({ summary, get, tells }) => [summary, get, tells]),
  );
}
