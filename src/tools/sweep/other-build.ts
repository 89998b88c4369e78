/*
 * Stored results belong to the build of etcdsim that simulated them. Another build may have another model, even under the same
 * version number. `merge` and `sweep --resume` can show such results, and use this file to say whose they are.
 *
 * A sweep's *identity* is everything that determines its results, including the build (identity.ts).
 */

import type { JudgedScenario } from '../../cli/assertions/assertions.ts';
import { version } from '../../cli/package-info.ts';
import { programFingerprint } from '../../host/files/fingerprints.ts';
import { buildText, type SweepIdentity } from './identity.ts';

/** Names the build that made a stored sweep, such as `1.10.0 (commit 7515728e, build 5f0c2a91)`; undefined if it is this build. */
export function otherBuildOf(stored: SweepIdentity): string | undefined {
  const isThisBuild = stored.version === version() && stored.origin?.build === programFingerprint();
  return isThisBuild ? undefined : buildText(stored);
}

/** Adds a warning that names the other build, if any. It is printed with the outcomes of the assertions, and goes into `--junit`. */
export function withBuildWarning(judged: JudgedScenario, otherBuild: string | undefined): JudgedScenario {
  if (otherBuild === undefined) return judged;
  const warning = `these results were simulated by etcdsim ${otherBuild}; this is another build, which may simulate and draw them differently`;
  return { ...judged, warnings: [warning, ...judged.warnings] };
}
