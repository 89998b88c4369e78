/*
 * Causes of trouble in etcd's database that `import --explain` looks for in a real cluster's metrics. Each estimates `waitMs`,
 * the latency that it adds to the average request; a failed request counts as `FAILED_MS`.
 */

import { millisecondsText } from '../../../../words/duration.ts';
import { countedInDigits, percentText, timesText } from '../../../../words/number.ts';
import { type ClusterIndicators, sumOf } from '../indicators.ts';
import { type CandidateCause, FAILED_MS } from './cause.ts';

/** Writes are refused until someone makes room, even if the file is a little below the quota. */
const FULL_SHARE = 0.98;

export const fullQuota: CandidateCause = {
  name: 'full-quota',
  find({ members }) {
    const fullest = [...members].sort((a, b) => b.databaseBytes / b.quotaBytes - a.databaseBytes / a.quotaBytes)[0]!;
    if (fullest.quotaBytes <= 0 || fullest.databaseBytes < FULL_SHARE * fullest.quotaBytes) return undefined;
    const refused = sumOf(members, (member) => member.refused);
    const refusedShare =
      refused /
      Math.max(
        sumOf(members, ({ requests }) => requests),
        1,
      );
    return {
      // The floor gets a full database reported even if no write has been refused yet.
      waitMs: Math.max(refusedShare, 0.1) * FAILED_MS,
      what: `The database of ${fullest.name} is full, so etcd refuses all writes.`,
      evidence: [
        `It has ${percentText(fullest.databaseBytes / fullest.quotaBytes)} of its quota (etcd_mvcc_db_total_size_in_bytes).`,
        ...(refused > 0 ? [`Members refused ${countedInDigits(refused, 'request')} (ResourceExhausted).`] : []),
      ],
      helps: 'Stop what fills it. Import `etcdctl endpoint status` too, for the alarms and a script that makes room.',
    };
  },
};

export const defragmentation: CandidateCause = {
  name: 'defragmentation',
  find({ members, size }: ClusterIndicators) {
    const longest = [...members].sort((a, b) => b.defragmentation.waitMs - a.defragmentation.waitMs)[0]!;
    const { count, meanMs, waitMs } = longest.defragmentation;
    if (count === 0) return undefined;
    const times = count === 1 ? 'once' : `${count} times`;
    return {
      // `waitMs - meanMs` is the mean wait for a defragmentation in progress. A blocked leader delays all requests, a follower
      // only its own share.
      waitMs: (waitMs - meanMs) * (longest.isLeader ? 1 : 1 / size),
      what: `${longest.name} was defragmented, and serves no requests meanwhile.`,
      evidence: [
        `That happened ${times} and took ${millisecondsText(meanMs)} (etcd_disk_backend_defrag_duration_seconds).`,
        ...(longest.slowRequests > 0 ? [`${longest.slowRequests} of its requests were slow.`] : []),
      ],
      helps: 'Defragment rarely, one member after the other, and the leader last, after it has handed over its role.',
    };
  },
};

export const compaction: CandidateCause = {
  name: 'compaction',
  find({ members, size }) {
    const longest = [...members].sort((a, b) => b.compaction.waitMs - a.compaction.waitMs)[0]!;
    const { count, meanMs, p99Ms, waitMs } = longest.compaction;
    if (count === 0) return undefined;
    return {
      waitMs: (waitMs - meanMs) * (longest.isLeader ? 1 : 1 / size),
      what: `Compactions hold up the requests to ${longest.name}.`,
      evidence: [
        `They held its database ${timesText(count)}, for up to ${millisecondsText(p99Ms)} (etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds).`,
      ],
      helps: 'Compact more often, so that each compaction has less to do.',
    };
  },
};
