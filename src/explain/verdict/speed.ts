import { sentences } from '../../words/list.js';
import * as say from '../words/verdict-words.js';
import type { Verdict } from './answer.js';
import { causesText } from './cause.js';
import { type Facts, isWrite } from './facts.js';

const NOUNS: Readonly<Record<string, string>> = {
  put: 'write',
  txn: 'write',
  'delete-range': 'delete',
  read: 'read',
  'stale read': 'stale read',
};

/** What the workloads measure of each kind of request. */
const LATENCIES: Readonly<Record<string, string>> = {
  put: 'put_latency_mean',
  txn: 'txn_latency_mean',
  'delete-range': 'delete_latency_mean',
  read: 'lget_latency_mean',
  'stale read': 'sget_latency_mean',
};

/** So many requests under way at once are about how much the cluster can do, not about how fast it answers one. */
const CROWD = 16;

/** How long a request takes, or how many the cluster can answer. */
export function speedVerdict(facts: Facts): Verdict | undefined {
  const waitMs = facts.metric('wait_mean');
  const perSecond = facts.metric('throughput');
  if (waitMs === undefined || perSecond === undefined || facts.routes.length === 0) return undefined;
  const all = [...new Set(facts.routes.map(({ kind }) => kind))];
  // Reads that may be stale are much faster than all others: a mean of both says nothing.
  const kinds = all.length > 1 && all.includes('stale read') ? all.filter(isWrite).slice(0, 1) : all;
  const nouns = [...new Set(kinds.map((kind) => NOUNS[kind] ?? 'request'))];
  const noun = nouns.length === 1 ? nouns[0]! : 'request';
  // Little's law: how many are under way at a time.
  const inFlight = (perSecond * waitMs) / 1000;
  if (facts.settings.workload.kind === 'closed-loop' && inFlight >= CROWD) {
    return {
      answer: say.perSecond(noun, roundedTo2(perSecond)),
      reason: sentences(causesText(facts), say.underWay(Math.round(inFlight), waitMs * 1000), busiest(facts)),
      figure: { metric: 'throughput', unit: 'rate' },
    };
  }
  const metric = kinds.length === 1 ? LATENCIES[kinds[0]!] : undefined;
  const tookMs = (metric === undefined ? undefined : facts.metric(metric)) ?? waitMs;
  return {
    answer: say.takes(noun, tookMs * 1000),
    reason: sentences(waysText(facts, tookMs * 1000), causesText(facts)),
    figure: { metric: metric !== undefined && facts.metric(metric) !== undefined ? metric : 'wait_mean', unit: 'time' },
  };
}

/** A mean that is this much above the usual times would seem to contradict them. */
const UNLIKE = 1.3;

/** `32 ms through the leader, 53 ms through a follower.` @param meanUs what the answer says */
function waysText(facts: Facts, meanUs: number): string {
  const { routes } = facts;
  const main = routes.find(({ kind }) => kind !== 'stale read') ?? routes[0]!;
  const [leaderUs, followerUs] = [true, false].map(
    (way) => routes.find(({ kind, isThroughLeader }) => kind === main.kind && isThroughLeader === way)?.medianUs,
  );
  const stale = main.kind === 'stale read' ? undefined : routes.find(({ kind }) => kind === 'stale read');
  const [medianMs, tailMs] = [facts.metric('wait_median'), facts.metric('wait_p99')];
  const usual = [leaderUs, followerUs].filter((us) => us !== undefined);
  const isUnlike = meanUs > UNLIKE * Math.max(...usual) || meanUs * UNLIKE < Math.min(...usual);
  if (isUnlike && stale === undefined && medianMs !== undefined && tailMs !== undefined) {
    return say.meanOfUnlike(medianMs * 1000, tailMs * 1000);
  }
  return sentences(say.ways(leaderUs, followerUs), stale && say.staleReadsTake(stale.medianUs));
}

/** Names the member whose processor is the limit, if one is. */
function busiest(facts: Facts): string {
  const seconds = facts.metric('virtual_time') ?? 0;
  const { members, sharedCores } = facts.settings.cluster;
  const cpu = (name: string): number => (facts.metric(`cpu_${name}`) ?? 0) / seconds;
  if (sharedCores !== undefined) {
    const all = members.reduce((sum, { name }) => sum + cpu(name), cpu('clients'));
    return all > 0.85 * sharedCores ? say.alwaysBusy(undefined) : '';
  }
  const full = members.find(({ name, cores }) => cpu(name) > 0.85 * cores);
  return full === undefined ? '' : say.alwaysBusy(full.name);
}

function roundedTo2(value: number): number {
  return Number(value.toPrecision(2));
}
