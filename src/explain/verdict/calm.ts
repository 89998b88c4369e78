/*
 * The *verdict* (a headline `answer` and a `reason` with details) on a run without *damage*, such as an outage or failed
 * requests, and on a run with a *goal*, such as finishing a start-up.
 *
 * A *route* is all successful requests of one kind that went through the leader, or through a follower. The metric `total` is
 * the workload's duration in seconds, and `wait_*` is the request latency in ms.
 */

import { max, sum } from 'd3-array';
import { leadershipsOf } from '../../run/measuring/leaderships.ts';
import { requestsIn } from '../../run/summary/slices.ts';
import type { RunSummary } from '../../run/summary/summary.ts';
import { durationText } from '../../words/duration.ts';
import { capital, listed, sentences } from '../../words/list.ts';
import { counted, countText, countWord, roughSize } from '../../words/number.ts';
import type { SummarizedRun, Verdict } from './answer.ts';

export function calmVerdict(run: SummarizedRun): Verdict {
  return run.summary.isApi ? kubernetesVerdict(run) : (speedVerdict(run) ?? quietVerdict(run));
}

/** How long a control plane took to start, a recording to be replayed, or a rollout. */
export function goalVerdict(
  { settings: { workload }, summary }: SummarizedRun,
  goal: 'start-up' | 'rollout',
  isDamaged: boolean,
): Verdict {
  const seconds = summary.metrics[goal === 'rollout' ? 'rollout' : 'total'];
  const took = durationText(seconds === undefined ? summary.endUs : seconds * 1e6);
  if (goal === 'rollout') {
    const answer = seconds === undefined ? 'The rollout is not complete.' : `The rollout takes ${took}.`;
    return {
      answer,
      reason: `It updates ${counted(Number(workload.options['deployments'] ?? 0), 'Deployment')}.`,
      figure: undefined,
    };
  }
  const subject = workload.kind === 'trace-replay' ? 'The recording' : 'The workload';
  const [done, notDone] =
    workload.kind === 'kube-apiserver-init' || summary.isApi
      ? ['The control plane is up after', 'The control plane is not up after']
      : [`${subject} takes`, `${subject} has not finished after`];
  const count = sum(summary.routes, (route) => route.count);
  const [leaderUs, followerUs] = mediansOf(summary, 'txn');
  const anyMedianUs = leaderUs ?? followerUs;
  const write =
    leaderUs !== undefined && followerUs !== undefined
      ? `${durationText(leaderUs)} through the leader and ${durationText(followerUs)} through a follower`
      : durationText(anyMedianUs ?? 0);
  const sends = `It sends ${counted(count, 'request')}${count > 12 ? ', many of them one after another' : ''}.`;
  return {
    answer: `${seconds === undefined ? notDone : done} ${took}.`,
    reason: isDamaged || anyMedianUs === undefined ? '' : `${sends} A write takes ${write}.`,
    figure: seconds === undefined ? undefined : { metric: 'total', unit: 'time' },
  };
}

/** The median latency of a kind of request through the leader, and through a follower; undefined for an unused route. */
function mediansOf({ routes }: RunSummary, wanted: string): readonly (number | undefined)[] {
  return [true, false].map(
    (way) => routes.find(({ kind, isThroughLeader }) => kind === wanted && isThroughLeader === way)?.medianUs,
  );
}

function kubernetesVerdict({ settings: { cluster, workload }, summary: { metrics, members } }: SummarizedRun): Verdict {
  const bytes = max(members, ({ name }) => metrics[`database_${name}`]);
  const rate = Math.round(metrics['etcd_requests'] ?? 0);
  const isEmpty = cluster.prefill === undefined && Number(workload.options['deployments'] ?? 0) === 0;
  const p99Ms = metrics['api_latency_p99'];
  return {
    answer: 'No API call failed.',
    reason: sentences(
      p99Ms === undefined ? '' : `Their p99 latency is ${durationText(p99Ms * 1000)}.`,
      `Kubernetes sends ${counted(rate, 'request')} per second to etcd, whose database ${bytes === undefined ? 'is almost empty' : `holds ${roughSize(bytes)}`}.`,
      isEmpty ? 'Real clusters hold more data: "prefill: kubernetes" adds the usual pods and events.' : '',
    ),
    figure: undefined,
  };
}

/** What a kind of request is called, and its metric. */
const KINDS: Readonly<Record<string, readonly [noun: string, metric: string]>> = {
  put: ['write', 'put_latency_mean'],
  txn: ['write', 'txn_latency_mean'],
  'delete-range': ['delete', 'delete_latency_mean'],
  read: ['read', 'lget_latency_mean'],
  'stale read': ['stale read', 'sget_latency_mean'],
};

/** `benchmark txn-mixed` sends its reads as transactions too, so its transactions are not all writes. */
function nounOf(kind: string, { settings }: SummarizedRun): string | undefined {
  return kind === 'txn' && settings.workload.kind === 'benchmark-txn-mixed' ? 'transaction' : KINDS[kind]?.[0];
}

/** With this many requests in flight, a run is about throughput, not about latency. */
const THROUGHPUT_IN_FLIGHT = 16;

/** Reports the throughput of a busy closed loop, and otherwise the mean latency; undefined if the run lacks these metrics. */
function speedVerdict(run: SummarizedRun): Verdict | undefined {
  const { settings, summary } = run;
  const { metrics, routes } = summary;
  const [waitMs, ratePerSec] = [metrics['wait_mean'], metrics['throughput']];
  if (waitMs === undefined || ratePerSec === undefined) return undefined;
  const all = [...new Set(routes.map(({ kind }) => kind))];
  // Serializable reads are much faster than all others: a mean of both says nothing.
  const kinds =
    all.length > 1 && all.includes('stale read') ? all.filter((kind) => !kind.endsWith('read')).slice(0, 1) : all;
  const nouns = [...new Set(kinds.map((kind) => nounOf(kind, run) ?? 'request'))];
  const noun = nouns.length === 1 ? nouns[0]! : 'request';
  const unharmed = settings.faults.length > 0 ? 'No request failed.' : '';
  // Little's law.
  const inFlight = Math.round((ratePerSec * waitMs) / 1000);
  if (settings.workload.kind === 'closed-loop' && inFlight >= THROUGHPUT_IN_FLIGHT) {
    const each = `${capital(countWord(inFlight))} requests are in flight at any time, and each takes ${durationText(waitMs * 1000)}.`;
    return {
      answer: `${countText(Number(ratePerSec.toPrecision(2)))} ${noun}s per second.`,
      reason: sentences(each, saturationText(run), unharmed),
      figure: { metric: 'throughput', unit: 'rate' },
    };
  }
  // `txn_latency_mean` leaves out the transactions that only read.
  const kindMetric = kinds.length === 1 && noun !== 'transaction' ? KINDS[kinds[0]!]?.[1] : undefined;
  const metric = kindMetric !== undefined && kindMetric in metrics ? kindMetric : 'wait_mean';
  const tookUs = metrics[metric]! * 1000;
  return {
    answer: `A ${noun} takes ${durationText(tookUs)}.`,
    reason: sentences(routesText(run, { noun, meanUs: tookUs }), openText(summary), unharmed),
    figure: { metric, unit: 'time' },
  };
}

/** If over this share of a run's requests is open at its end, the latencies of the others are too low. */
const MAX_OPEN_SHARE = 0.2;
/** Fewer open requests are no backlog, however short the run. */
const MIN_BACKLOG = 20;

/** In a run that is overloaded from its start, no request is unusually slow, and only the open ones show the backlog. */
function openText({ slices }: RunSummary): string {
  const open = sum(slices, (slice) => sum(slice.open ?? []));
  const all = open + sum(slices, requestsIn);
  if (open < MIN_BACKLOG || open <= MAX_OPEN_SHARE * all) return '';
  return `That leaves out ${countText(open)} of ${counted(all, 'request')}, which were still open when the run ended.`;
}

/** A mean that is this far from the medians would seem to contradict them. */
const SKEW_FACTOR = 1.3;

/**
 * `The median is 32 ms through the leader and 53 ms through a follower.`
 *
 * @param answer what the answer is about, such as `write`, and the mean that it gives
 */
function routesText(run: SummarizedRun, { noun, meanUs }: { noun: string; meanUs: number }): string {
  const { summary } = run;
  const { routes, metrics } = summary;
  const main = routes.find(({ kind }) => kind !== 'stale read') ?? routes[0];
  if (main === undefined) return '';
  const [leaderUs, followerUs] = mediansOf(summary, main.kind);
  const stale = main.kind === 'stale read' ? undefined : routes.find(({ kind }) => kind === 'stale read');
  const mediansUs = [leaderUs, followerUs].filter((us) => us !== undefined);
  if (
    stale === undefined &&
    (meanUs > SKEW_FACTOR * Math.max(...mediansUs) || meanUs * SKEW_FACTOR < Math.min(...mediansUs))
  ) {
    const [median, p99] = ['wait_median', 'wait_p99'].map((name) => durationText((metrics[name] ?? 0) * 1000));
    return `That is the mean; the median is ${median}, and p99 is ${p99}.`;
  }
  const mediansText = listed([
    ...(leaderUs === undefined ? [] : [`${durationText(leaderUs)} through the leader`]),
    ...(followerUs === undefined ? [] : [`${durationText(followerUs)} through a follower`]),
  ]);
  // The medians are those of the most frequent kind of request, which has to be named if the answer covers others too.
  const mainNoun = nounOf(main.kind, run) ?? `${main.kind} request`;
  const ways = routes.every(({ isThroughLeader }) => isThroughLeader === main.isThroughLeader)
    ? `Every request goes ${main.isThroughLeader ? 'to the leader' : 'through a follower'}.`
    : `The median ${mainNoun === noun ? 'is' : `${mainNoun} takes`} ${mediansText}.`;
  return sentences(ways, stale && `The median serializable read takes ${durationText(stale.medianUs)}.`);
}

/** Names the CPU that limits the throughput, if one does and the verdict's warning does not name it. */
function saturationText({ settings: { cluster }, summary: { metrics, members } }: SummarizedRun): string {
  const busyCores = (name: string): number => (metrics[`cpu_${name}`] ?? 0) / (metrics['virtual_time'] ?? 0);
  if (cluster.sharedCores !== undefined) {
    const all = sum(cluster.members, ({ name }) => busyCores(name)) + busyCores('clients');
    return all > 0.85 * cluster.sharedCores ? 'The shared CPU is saturated.' : '';
  }
  if (members.some(({ saturatedUs }) => saturatedUs > 0)) return '';
  const saturated = cluster.members.find(({ name, cores }) => busyCores(name) > 0.85 * cores);
  return saturated === undefined ? '' : `${saturated.name}'s CPU is saturated.`;
}

/** A cluster without requests, or with a workload that measures none. */
function quietVerdict({ settings: { cluster }, summary }: SummarizedRun): Verdict {
  const count = sum(summary.routes, (route) => route.count);
  const leader = leadershipsOf(summary.moments, summary.endUs).at(-1)?.member;
  const beats =
    cluster.members.length === 1
      ? ''
      : ` and sends a heartbeat every ${durationText(cluster.members[0]!.raft.heartbeatIntervalUs)}`;
  return {
    answer: count === 0 ? 'There are no requests.' : `${capital(counted(count, 'request'))} succeeded.`,
    reason: leader === undefined ? '' : `${leader} leads${beats}.`,
    figure: undefined,
  };
}
