/*
 * Diagnoses a real cluster from its metrics. Each candidate cause (causes/) estimates `waitMs`, the latency that it adds to the
 * average request. The *indicators* are the health metrics of each member, such as its fsync latency and pending proposals.
 */

import { sum } from 'd3-array';
import { millisecondsText } from '../../../words/duration.ts';
import { countedInDigits, percentText } from '../../../words/number.ts';
import type { MeasuredMember } from '../members.ts';
import { type CauseEstimate, FAILED_MS, NOTICED_MS } from './causes/cause.ts';
import { DIRECT_CAUSES, RESIDUAL_CAUSES } from './causes/index.ts';
import { type ClusterIndicators, indicatorsOf, type MemberIndicators, pendingWaitMs, sumOf } from './indicators.ts';

interface NamedFinding extends CauseEstimate {
  /** The cause's name. */
  readonly name: string;
}

/** What a cluster's metrics say about its health. */
export type MetricsDiagnosis =
  | { readonly kind: 'no-metrics' }
  | { readonly kind: 'healthy'; readonly indicators: ClusterIndicators }
  /** Requests are slow or fail, and no cause explains it. */
  | { readonly kind: 'unknown'; readonly indicators: ClusterIndicators; readonly waitMs: number }
  /** The average request is fast, but something was not as it should be. */
  | { readonly kind: 'unsettled'; readonly indicators: ClusterIndicators; readonly signs: readonly Sign[] }
  /** The causes that users would notice, the worst first. A root cause comes before the cause that it makes worse. */
  | {
      readonly kind: 'found';
      readonly indicators: ClusterIndicators;
      readonly findings: readonly [NamedFinding, ...NamedFinding[]];
    };

/** The estimates are rough, so latency counts as unexplained only if it is more than this many times their sum. */
const MAX_UNDERESTIMATE = 2.5;

/** Ranks the causes of a cluster's problems by the latency that they add. */
export function explain(members: readonly MeasuredMember[]): MetricsDiagnosis {
  const indicators = indicatorsOf(members);
  if (indicators === undefined) return { kind: 'no-metrics' };
  const findingsOf = (causes: typeof DIRECT_CAUSES, unexplainedMs: number): readonly NamedFinding[] =>
    causes.flatMap(({ name, find }) => {
      const finding = find(indicators, unexplainedMs);
      const matters = finding !== undefined && (finding.waitMs >= NOTICED_MS || finding.isSerious);
      return matters ? [{ name, ...finding }] : [];
    });
  // Direct causes have metrics of their own. Residual causes are blamed for the latency that remains.
  const direct = findingsOf(DIRECT_CAUSES, 0);
  const explainedMs = sum(direct, ({ waitMs }) => waitMs);
  const observedMs = observedWaitMs(indicators, explainedMs);
  const unexplainedMs = observedMs > MAX_UNDERESTIMATE * explainedMs ? observedMs - explainedMs : 0;
  const ranked = [...direct, ...findingsOf(RESIDUAL_CAUSES, unexplainedMs)].sort((a, b) => b.waitMs - a.waitMs);
  const [first, ...others] = withRootCauses(ranked, indicators);
  if (first !== undefined) return { kind: 'found', indicators, findings: [first, ...others] };
  if (unexplainedMs >= NOTICED_MS) return { kind: 'unknown', indicators, waitMs: unexplainedMs };
  const signs = signsIn(indicators);
  return signs.length === 0 ? { kind: 'healthy', indicators } : { kind: 'unsettled', indicators, signs };
}

/** Puts the root cause of each finding before that finding, unless it already ranks higher. */
function withRootCauses(ranked: readonly NamedFinding[], cluster: ClusterIndicators): NamedFinding[] {
  const ordered: NamedFinding[] = [];
  const add = (finding: NamedFinding): void => {
    // Several causes share a name, since one scenario reproduces them all.
    if (!ordered.some(({ name, what }) => name === finding.name && what === finding.what)) ordered.push(finding);
  };
  for (const finding of ranked) {
    const { rootCause } = finding;
    const root = rootCause?.find(cluster, 0);
    if (rootCause && root) add({ name: rootCause.name, ...root });
    add(finding);
  }
  return ordered;
}

/** The assumed latency of a request that etcd counts as slow. The threshold is 100 ms, but most take several times as long. */
const SLOW_MS = 500;

/** A known cause that adds this much to the mean latency also explains slow requests. */
const EXPLAINS_SLOW_MS = 50;

/** Estimates the mean latency, whatever its cause, from the pending writes or from the share of slow requests. */
function observedWaitMs(cluster: ClusterIndicators, explainedMs: number): number {
  const { members } = cluster;
  const slow = sumOf(members, ({ slowRequests }) => slowRequests);
  const all = sumOf(members, ({ requests }) => requests);
  const slowMs = all === 0 || explainedMs > EXPLAINS_SLOW_MS ? 0 : (slow / all) * SLOW_MS;
  return Math.min(Math.max(pendingWaitMs(cluster), slowMs), FAILED_MS);
}

/** Something that a healthy cluster does not show, although the average request is fast. */
interface Sign {
  readonly seen: string;
  /** Further evidence to collect. */
  readonly ask: string;
}

/** Clients notice if a member is slower than the others by both this factor and this margin. */
const UNEVEN_FACTOR = 2;
const UNEVEN_MS = 10;

/** Minimum number of late heartbeats or slow requests for a warning, since restarts and backups cause a few. */
const MIN_OCCURRENCES = 10;
const HOUR_SEC = 3600;
const SLOW_SHARE = 0.01;

function signsIn(cluster: ClusterIndicators): readonly Sign[] {
  const { members, seconds } = cluster;
  const signs: Sign[] = [];
  const uneven = slowestToAnswer(cluster);
  if (uneven !== undefined) {
    const { name, method, ms, usualMs } = uneven;
    signs.push({
      seen: `${name} takes ${millisecondsText(ms)} for a ${method} on average, and the others ${millisecondsText(usualMs)}`,
      ask: `Compare two scrapes of ${name} while it happens.`,
    });
  }
  const late = sumOf(members, ({ heartbeatFailures }) => heartbeatFailures);
  if (late >= MIN_OCCURRENCES && late * HOUR_SEC > seconds) {
    signs.push({
      seen: `leaders sent ${countedInDigits(late, 'heartbeat')} too late (etcd_server_heartbeat_send_failures_total)`,
      ask: 'Look at the disk and CPU of the leader at these times: its log has "failed to send out heartbeat on time".',
    });
  }
  const slow = sumOf(members, ({ slowRequests }) => slowRequests);
  const all = sumOf(members, ({ requests }) => requests);
  if (slow >= MIN_OCCURRENCES && slow > SLOW_SHARE * all && all > 0) {
    signs.push({
      seen: `${percentText(Math.min(slow / all, 1))} of all requests took longer than 100 ms (etcd_server_slow_apply_total)`,
      ask: 'The members\' logs name them: "apply request took too long".',
    });
  }
  return signs;
}

/** The member whose clients wait longest, if they wait clearly longer than others. */
function slowestToAnswer({ members }: ClusterIndicators) {
  const methods = new Set(members.flatMap(({ handlingMs }) => [...handlingMs.keys()]));
  const found = [...methods].flatMap((method) => {
    const times = members
      .map(({ name, handlingMs }: MemberIndicators) => ({ name, method, ms: handlingMs.get(method) ?? Number.NaN }))
      .filter(({ ms }) => !Number.isNaN(ms))
      .sort((a, b) => b.ms - a.ms);
    const [slowest, next] = times;
    if (slowest === undefined || next === undefined) return [];
    return slowest.ms > UNEVEN_FACTOR * next.ms && slowest.ms > next.ms + UNEVEN_MS
      ? [{ ...slowest, usualMs: next.ms }]
      : [];
  });
  return found.sort((a, b) => b.ms - a.ms)[0];
}
