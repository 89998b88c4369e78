import { median } from '../../statistics/statistics.ts';
import type { Probe } from './probe.ts';

const LONG_WAIT_US = 1_000_000;

/** The minimum number of successful requests in each quarter of the run for the medians to be reported. */
const MIN_PER_QUARTER = 20;

/**
 * Measures whether a cluster keeps its leader and serves its clients while the workload runs. Leadership transfers do not count.
 * The probe subscribes before the run, and returns these lists after it. All but `quarters` have one value.
 *
 * - `watched`, `leaderless`: the length of the run, and the time without a leader, in s.
 * - `lost`, `noQuorum`: how many leaders stepped down, crashed or were replaced, and how many of them had lost their quorum.
 * - `succeeded`, `errors: TEXT`: how many requests to etcd succeeded, and how many failed with each error.
 * - `sentLate`, `endedLate`: how many requests were sent, and how many ended, in the second half of the run.
 * - `waiting`: how many requests had been in flight for a second or more at the end.
 * - `quarters`: the median latency in each quarter of the run, in ms; empty if there are too few requests.
 */
export const health: Probe = (observations, requests) => {
  // Track the leadership.
  const losses: { readonly atUs: number; readonly hadQuorum: boolean }[] = [];
  const leaderlessSpans = [{ fromUs: 0, toUs: Number.POSITIVE_INFINITY }];
  let leader: string | undefined;
  let isTransfer = false;
  observations.subscribe('roles', (event) => {
    const { atUs, member } = event;
    if (event.kind === 'campaigned') isTransfer = event.cause.kind === 'leader-transfer';
    if (event.kind === 'became-leader') {
      // Count the loss now, since the old leader may step down much later.
      if (leader !== undefined && !isTransfer) losses.push({ atUs, hadQuorum: true });
      leaderlessSpans.at(-1)!.toUs = Math.min(leaderlessSpans.at(-1)!.toUs, atUs);
      leader = member;
      isTransfer = false;
    } else if ((event.kind === 'stepped-down' || event.kind === 'crashed') && member === leader) {
      leader = undefined;
      if (isTransfer) return;
      losses.push({ atUs, hadQuorum: event.kind === 'crashed' || event.cause.kind !== 'no-quorum' });
      leaderlessSpans.push({ fromUs: atUs, toUs: Number.POSITIVE_INFINITY });
    }
  });

  // Keep the requests that have ended.
  const ended: { readonly sentUs: number; readonly atUs: number; readonly error: string | undefined }[] = [];
  requests.onEnded.push((each) => {
    if (each.needsCluster) ended.push({ sentUs: each.sentUs, atUs: each.endedUs, error: each.error });
  });

  // Summarize, once the run has ended.
  return ({ startUs, endUs }) => {
    const lost = losses.filter(({ atUs }) => atUs >= startUs);
    const clampToRun = (us: number): number => Math.min(Math.max(us, startUs), endUs);
    const errors: Record<string, [number]> = {};
    const quarters: number[][] = [[], [], [], []];
    for (const { sentUs, atUs, error } of ended) {
      if (atUs <= startUs) continue;
      if (error !== undefined) errors[`errors: ${error}`] = [(errors[`errors: ${error}`]?.[0] ?? 0) + 1];
      else quarters[Math.ceil((4 * (atUs - startUs)) / (endUs - startUs)) - 1]!.push((atUs - sentUs) / 1000);
    }
    const halfUs = (startUs + endUs) / 2;
    const openSinceUs = requests.open().flatMap(({ needsCluster, sentUs }) => (needsCluster ? sentUs : []));
    const sentLate = [...ended.map(({ sentUs }) => sentUs), ...openSinceUs].filter((us) => us > halfUs).length;
    return {
      sentLate: [sentLate],
      endedLate: [ended.filter(({ atUs }) => atUs > halfUs).length],
      waiting: [openSinceUs.filter((us) => endUs - us >= LONG_WAIT_US).length],
      watched: [(endUs - startUs) / 1e6],
      leaderless: [
        leaderlessSpans.reduce((us, { fromUs, toUs }) => us + clampToRun(toUs) - clampToRun(fromUs), 0) / 1e6,
      ],
      lost: [lost.length],
      noQuorum: [lost.filter(({ hadQuorum }) => !hadQuorum).length],
      succeeded: [quarters.reduce((count, { length }) => count + length, 0)],
      quarters: quarters.every(({ length }) => length >= MIN_PER_QUARTER) ? quarters.map((ms) => median(ms)) : [],
      ...errors,
    };
  };
};
