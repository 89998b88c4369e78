// The differences between the simulated server and etcd that the differential test accepts.

import { INTENDED_DIFFERENCES } from '../differential/intended.ts';
import { markdownTable } from './results.ts';

export function intendedDifferencesTable(): string {
  return markdownTable(
    ['difference', 'reason'],
    INTENDED_DIFFERENCES.map(({ what, reason, skips }) => [skips ? `${what} Such a step is skipped.` : what, reason]),
  );
}
