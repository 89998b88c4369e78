import { max } from 'd3-array';
import { requestsIn } from '../../run/judging/experiments/slices.js';
import { type LastingChange, lastingChangeOf, meanLatencyMs } from '../../run/judging/lasting-change.js';
import { durationText } from '../../words/duration.js';
import type { SummarizedRun } from './answer.js';

/** `The change is permanent: mean latency rises from 18 ms to 172 ms.` */
export function lastingChangeText(change: LastingChange | undefined): string {
  if (change === undefined) return '';
  return `The change is permanent: mean latency ${change.afterMs > change.beforeMs ? 'rises' : 'falls'} ${levelsText(change)}.`;
}

export function levelsText({ beforeMs, afterMs }: LastingChange): string {
  return `from ${durationText(1000 * beforeMs)} to ${durationText(1000 * afterMs)}`;
}

/** The levels of latency before the first fault of a run and after its last, if they differ. */
export function lastingChangeIn({ settings, summary }: SummarizedRun): LastingChange | undefined {
  const { moments, slices, sliceUs, endUs } = summary;

  // Nothing is permanent while a fault has yet to end, or will come again. A start-up changes its requests by itself.
  const willChange = settings.faults.some(({ atUs, forUs, everyUs }) => everyUs > 0 || atUs + forUs > endUs);
  if (willChange || settings.workload.kind === 'kube-apiserver-init') return undefined;
  const faultsUs = moments
    .filter(({ kind }) => kind === 'fault-struck' || kind === 'fault-ended')
    .map(({ atUs }) => atUs);
  if (faultsUs.length === 0) return undefined;

  const groups = slices.map((slice) => ({
    sentUs: slice.atUs,
    count: requestsIn(slice),
    waitUs: slice.waitUs,
    hasFailure: slice.failed + slice.unanswered > 0,
    /** No request of the slice ended later. */
    endedUs: slice.atUs + sliceUs + slice.longestUs,
  }));
  const beforeMs = meanLatencyMs(groups.filter(({ endedUs }) => endedUs <= faultsUs[0]!));
  return lastingChangeOf(beforeMs, groups, { fromUs: max(faultsUs)!, endUs });
}
