export interface Span {
  readonly fromUs: number;
  readonly endUs: number;
}

/** A request that failed, was never answered, or took much longer than usual. */
export interface LateRequest {
  readonly sentUs: number;
  readonly endedUs: number;
  readonly outcome: 'succeeded' | 'failed' | 'unanswered';
  /** Default: it may be one. */
  readonly isWrite?: boolean;
}

/** Minimum duration of an outage, µs. */
export const MIN_OUTAGE_US = 200_000;
/** Requests that waited for the end of an outage are answered within this time after it, µs. */
const RESPONSE_WINDOW_US = 100_000;
/** A longer gap, or one with more failed requests, is certainly an outage. */
const SURE = { us: 1_000_000, requests: 10 } as const;

/** How long a successful request must take to be late, µs. Where all have become slower, it must wait for much longer than the others. */
export function lateUsFor(medianUs: number): number {
  return Math.max(MIN_OUTAGE_US, 3 * medianUs);
}

/** Finds the times without writes. It keeps only the long gaps between successful writes, so a long run needs little memory. */
export class WriteOutages {
  private readonly gaps: Span[] = [];
  /** When the last write succeeded. */
  successUs: number;

  constructor(fromUs: number) {
    this.successUs = fromUs;
  }

  /** To be called in chronological order. */
  writeSucceeded(atUs: number): void {
    if (atUs - this.successUs >= MIN_OUTAGE_US) this.gaps.push({ fromUs: this.successUs, endUs: atUs });
    this.successUs = atUs;
  }

  /** An outage that follows counts from this fault, not from the last write just before it. */
  faultInjected(atUs: number): void {
    if (atUs - this.successUs < MIN_OUTAGE_US) this.successUs = atUs;
  }

  /**
   * The intervals in which no write succeeded while requests waited or failed. Idle time does not count.
   *
   * An outage begins with the oldest of the late requests that were sent since the last success and ended with the gap.
   * Those that have waited for longer, for a member without power for example, do not count, since others succeeded meanwhile.
   *
   * While there is no leader, every late request counts, whenever it ends: a write that was passed on to a dead leader is never
   * answered. If nobody else waits, such an outage ends with the election, since the next write may come at any time after it.
   *
   * @param late in the order in which they ended
   * @param electedUs when members became the leader
   * @returns in chronological order
   */
  until(endUs: number, late: readonly LateRequest[], electedUs: readonly number[]): readonly Span[] {
    const last = endUs - this.successUs >= MIN_OUTAGE_US ? [{ fromUs: this.successUs, endUs }] : [];
    let next = 0;
    return [...this.gaps, ...last].flatMap((gap) => {
      while (next < late.length && late[next]!.endedUs < gap.fromUs) next++;
      const witnesses = (endedByUs: number): readonly LateRequest[] => {
        const found: LateRequest[] = [];
        for (let i = next; i < late.length && late[i]!.endedUs <= endedByUs; i++) {
          if (late[i]!.sentUs >= gap.fromUs - MIN_OUTAGE_US) found.push(late[i]!);
        }
        return found;
      };
      const sinceUs = (requests: readonly LateRequest[]): number =>
        Math.max(
          gap.fromUs,
          requests.reduce((first, { sentUs }) => Math.min(first, sentUs), Number.POSITIVE_INFINITY),
        );
      const waiting = witnesses(gap.endUs + RESPONSE_WINDOW_US);
      const felt: Span = { fromUs: sinceUs(waiting), endUs: feltUntilUs(gap, waiting) };
      const electionUs = electedUs.findLast((atUs) => atUs > gap.fromUs && atUs <= gap.endUs);
      if (electionUs === undefined && isChance(felt, waiting)) return [];
      const leaderless = electionUs === undefined ? [] : [{ fromUs: sinceUs(witnesses(endUs)), endUs: electionUs }];
      const spans = [felt, ...leaderless].filter((span) => span.fromUs < span.endUs);
      const whole = { fromUs: Math.min(...spans.map((span) => span.fromUs)), endUs: spans[0]?.endUs ?? 0 };
      return whole.endUs - whole.fromUs >= MIN_OUTAGE_US ? [whole] : [];
    });
  }
}

/** If only reads waited and the next write comes much later, the outage ends with the reads. */
function feltUntilUs(gap: Span, waiting: readonly LateRequest[]): number {
  const lastUs = waiting.at(-1)?.endedUs ?? gap.endUs;
  return gap.endUs - lastUs > SURE.us && waiting.every(({ isWrite }) => isWrite === false) ? lastUs : gap.endUs;
}

/** At a low rate, a few consecutive writes may hit a dead member by chance, although the cluster is available. */
function isChance({ fromUs, endUs }: Span, late: readonly LateRequest[]): boolean {
  return endUs - fromUs < SURE.us && late.length < SURE.requests && late.every(({ outcome }) => outcome === 'failed');
}

export function secondsOf(spans: readonly Span[]): number {
  return spans.reduce((sum, { fromUs, endUs }) => sum + endUs - fromUs, 0) / 1e6;
}
