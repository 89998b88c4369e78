// The differences between the simulated server and etcd that the differential test accepts.

import { importTypeScript } from '../import-typescript.mjs';
import { markdownTable } from './results.mjs';

export async function intendedDifferencesTable() {
  const { INTENDED_DIFFERENCES } = await importTypeScript('differential/intended.ts');
  return markdownTable(
    ['difference', 'reason'],
    INTENDED_DIFFERENCES.map(({ what, reason, skips }) => [skips ? `${what} Such a step is skipped.` : what, reason]),
  );
}
