import { median } from '../../sweep/statistics.js';
import type { Probe } from './probe.js';

const LONG_WAIT_US = 1_000_000;

/** A median of fewer requests may be chance. */
const MIN_PER_QUARTER = 20;

/**
 * Whether a cluster keeps its leader and serves its clients while the workload runs. Leadership transfers do not count.
 *
 * One value each: `watched` and `leaderless` in s; `lost`: leaders that stepped down, `noQuorum` of them for lack of a quorum. Of the
 * requests to etcd: `succeeded`, and `errors: *` as in a run; `sentLate` and `endedLate` in the second half of the run; `waiting` at its
 * end, for a second or more. `quarters` is the median latency in each quarter of the run, in ms, or empty if there are too few requests.
 */
export const health: Probe = (observations) => {
  const losses: { readonly atUs: number; readonly hadQuorum: boolean }[] = [];
  const leaderlessSpans = [{ fromUs: 0, toUs: Number.POSITIVE_INFINITY }];
  let leader: string | undefined;
  let isTransfer = false;
  observations.subscribe('roles', (event) => {
    const { atUs, member } = event;
    if (event.kind === 'campaigned') isTransfer = event.cause.kind === 'leader-transfer';
    if (event.kind === 'became-leader') {
      // A leader that is replaced may hear of it much later.
      if (leader !== undefined && !isTransfer) losses.push({ atUs, hadQuorum: true });
      leaderlessSpans.at(-1)!.toUs = Math.min(leaderlessSpans.at(-1)!.toUs, atUs);
      leader = member;
      isTransfer = false;
    } else if (event.kind === 'stepped-down' && member === leader) {
      leader = undefined;
      if (isTransfer) return;
      losses.push({ atUs, hadQuorum: event.cause.kind !== 'no-quorum' });
      leaderlessSpans.push({ fromUs: atUs, toUs: Number.POSITIVE_INFINITY });
    }
  });
  const ended: { readonly sentUs: number; readonly atUs: number; readonly error: string | undefined }[] = [];
  /** When the open requests were sent, by their ids. */
  const open = new Map<number, number>();
  observations.subscribe('requests', (event) => {
    const { id, atUs } = event;
    if (event.kind === 'request-issued' && event.request.kind !== 'status') open.set(id, atUs);
    const sentUs = event.kind === 'request-ended' ? open.get(id) : undefined;
    if (event.kind !== 'request-ended' || sentUs === undefined) return;
    open.delete(id);
    ended.push({ sentUs, atUs, error: event.outcome.kind === 'error' ? event.outcome.text : undefined });
  });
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
    const openSinceUs = [...open.values()];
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
