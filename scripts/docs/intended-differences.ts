// The differences between the simulated server and etcd that the differential test accepts.

import { markdownTable } from './results.ts';

export async function intendedDifferencesTable() {
  const { INTENDED_DIFFERENCES } = await import('../differential/intended.ts');
  return markdownTable(
    ['difference', 'reason'],
    INTENDED_DIFFERENCES.map(({ what, reason, skips }) => [skips ? `${what} Such a step is skipped.` : what, reason]),
  );
}
