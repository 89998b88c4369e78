// The differences between the simulated server and etcd that the differential test accepts. Reads the compiled code in dist/.

import { markdownTable } from './results.mjs';

export async function intendedDifferencesTable() {
  const source = new URL('../../dist/tools/verify/differential/intended.js', import.meta.url);
  const { INTENDED_DIFFERENCES } = await import(source.href);
  return markdownTable(
    ['difference', 'reason'],
    INTENDED_DIFFERENCES.map(({ what, reason, skips }) => [skips ? `${what} Such a step is skipped.` : what, reason]),
  );
}
