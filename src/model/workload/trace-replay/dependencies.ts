/*
 * Infers from a recording of a Kubernetes control plane's etcd requests which request waited for which, so that a replay slows
 * down or speeds up with the simulated etcd.
 *
 * A *sender* is the API user or watch cache behind a request. A *chain* is a sequence of one sender's requests, each sent a
 * short *think time* after the previous one ended. A *poll* is a read repeated at every *tick* of a period, such as a readiness
 * check. A *series* is a request that a slow timer repeats, such as a lease renewal. A *dial* opens the etcd client numbered
 * `record.c`.
 */

import { CONTROLLER_LIMIT, RateLimitClock } from '../rate-limit.ts';
import { APISERVER_USER, type RecordedRequest } from './recorded-request.ts';
import { findPolls, findSeries, type Poll } from './repetition.ts';

/** When a recorded request is sent again: `thinkUs` after the last request that it waits for, or later if it is rate-limited. */
export interface Dependency {
  /** Requests that must have ended. */
  readonly ends: readonly RecordedRequest[];
  /** The milestone that must have been reached: its index in `ReplayPlan.milestones`. */
  readonly milestone?: number;
  /** The request whose start begins the `thinkUs`, if a timer sent this request. */
  readonly timerFrom: RecordedRequest | undefined;
  readonly thinkUs: number;
  /** Whether the request passes through the controller manager's client-side rate limit. */
  readonly limited: boolean;
}

export interface ReplayedPoll extends Poll {
  /** The poll ends when this request has ended. */
  readonly until: RecordedRequest | undefined;
}

export interface ReplayPlan {
  readonly requests: readonly RecordedRequest[];
  /** By index; undefined for all ticks of a poll but the first. */
  readonly dependencies: readonly (Dependency | undefined)[];
  readonly polls: readonly ReplayedPoll[];
  /**
   * Barriers for requests that wait for everything before them. Milestone i is reached when milestone i - 1 is, and the
   * requests in `milestones[i]` have ended. Listing all predecessors of each such request instead would take quadratic space.
   */
  readonly milestones: readonly (readonly RecordedRequest[])[];
}

/** A longer pause than this comes from a timer, a program's start, or other work, not from the caller's think time. */
const MAX_THINK_US = 250_000;
/** The apiserver's own timers, and how far a request may be from them. */
const TIMERS_US: readonly number[] = [1_000_000, 10_000_000, 60_000_000];
const TIMER_TOLERANCE_US = 25_000;
const MAX_TIMER_US = Math.max(...TIMERS_US) + TIMER_TOLERANCE_US;

/**
 * Infers what each request waited for.
 *
 * - Normally a request waits for its sender's most recently ended request, and for the most recent one in the same API group,
 * so that two parallel chains of one sender remain two.
 * - If neither ended shortly before, and the request starts 1, 10 or 60 s after the start of an earlier chain, a timer sent it.
 * - Otherwise `afterLongPause` decides.
 *
 * @param busyUntilUs when the recorded system had done its work. A poll waits for that work, so later requests are never part
 * of one.
 */
export function planReplay(requests: readonly RecordedRequest[], busyUntilUs = Number.POSITIVE_INFINITY): ReplayPlan {
  const polls = findPolls(requests.filter(({ startUs }) => startUs < busyUntilUs));
  const inPoll = new Set(polls.flatMap(({ members }) => members.map(({ index }) => index)));
  const laterTicks = new Set(polls.flatMap(({ members }) => members.slice(1).map(({ index }) => index)));
  const limited = new Set(limitedRequests(requests).map(({ index }) => index));
  const finder = new PredecessorFinder(requests, { inPoll, series: findSeries(requests), limited });
  const limitClock = new RateLimitClock(CONTROLLER_LIMIT);
  const dependencies = requests.map((request): Dependency | undefined => {
    if (laterTicks.has(request.index)) return undefined;
    const dependency = finder.dependencyOf(request);
    if (!limited.has(request.index)) return { ...dependency, limited: false };
    // The replay adds the rate limit's delay again, so the think time is the recorded pause without it.
    const freeUs = limitClock.observe(request.startUs);
    return { ...dependency, thinkUs: Math.min(dependency.thinkUs, request.startUs - freeUs), limited: true };
  });
  return {
    requests,
    dependencies,
    polls: polls.map((poll) => ({
      ...poll,
      until: finder.lastApiserverRequestBefore(poll.members[poll.members.length - 1]!),
    })),
    milestones: finder.milestones,
  };
}

/** Indexes of the requests that have rules of their own. */
interface SpecialRequests {
  readonly inPoll: ReadonlySet<number>;
  readonly series: ReadonlySet<number>;
  readonly limited: ReadonlySet<number>;
}

type Predecessors = Omit<Dependency, 'limited'>;

/** Finds a request's predecessors among the requests that had ended when it started. */
class PredecessorFinder {
  readonly milestones: RecordedRequest[][] = [];
  /** Each sender's requests, without polls. These lists and the next three are sorted by end time. */
  private readonly bySender: ReadonlyMap<string, readonly RecordedRequest[]>;
  /** Requests for service account tokens. */
  private readonly tokens: readonly RecordedRequest[];
  /** Requests for a polled key that are not part of the poll. */
  private readonly readinessChecks: readonly RecordedRequest[];
  /** All requests except polls and series; nothing waits for those two kinds. */
  private readonly oneOffs: readonly RecordedRequest[];
  /** How many of `oneOffs` have been assigned to milestones so far. */
  private inMilestones = 0;
  private readonly dials: ReadonlyMap<number, RecordedRequest>;
  private readonly special: SpecialRequests;
  /** The requests so far that began a chain. A timer may count from one of them. */
  private readonly chainStarts: RecordedRequest[] = [];
  private readonly seenGroups = new Set<string>();

  constructor(requests: readonly RecordedRequest[], special: SpecialRequests) {
    const byEnd = requests.slice().sort((a, b) => a.endUs - b.endUs || a.index - b.index);
    const others = byEnd.filter(({ index }) => !special.inPoll.has(index));
    const polled = new Set(byEnd.filter(({ index }) => special.inPoll.has(index)).map(({ record }) => record.key));
    this.bySender = Map.groupBy(others, ({ sender }) => sender);
    this.tokens = others.filter(({ record }) => record.path?.endsWith('/token'));
    this.readinessChecks = others.filter(({ record }) => polled.has(record.key));
    this.oneOffs = others.filter(({ index }) => !special.series.has(index));
    this.dials = new Map(requests.filter(({ kind }) => kind === 'dial').map((dial) => [dial.record.c, dial]));
    this.special = special;
  }

  /** Must be called in the order of the requests' starts: it adds to `chainStarts` and `milestones`. */
  dependencyOf(request: RecordedRequest): Predecessors {
    const dial = request.kind === 'dial' ? undefined : this.dials.get(request.record.c);
    const group = `${request.sender} ${request.apiGroup}`;
    const isNewGroup = !this.seenGroups.has(group);
    this.seenGroups.add(group);
    const ends = distinct([
      this.latest(request, (other) => this.sameChain(request, other)),
      this.latest(request, (other) => this.sameChain(request, other) && other.apiGroup === request.apiGroup),
      dial,
    ]);
    const thinkUs = request.startUs - latestEndUs(ends);
    const isThinkTime = ends.length > 0 && thinkUs >= 0 && thinkUs <= MAX_THINK_US;
    // A short pause continues a chain. But the apiserver's first request to an API group always starts a new chain.
    if (isThinkTime && !(isNewGroup && request.sender === APISERVER_USER))
      return { ends, timerFrom: undefined, thinkUs };
    const timer = this.timerOf(request);
    this.chainStarts.push(request);
    if (timer !== undefined) return { ...timer, ends: dial === undefined ? [] : [dial] };
    if (isThinkTime) return { ends, timerFrom: undefined, thinkUs };
    return this.afterLongPause(request, ends, dial);
  }

  /** The last of the apiserver's own requests that had ended when `request` started. */
  lastApiserverRequestBefore(request: RecordedRequest): RecordedRequest | undefined {
    return lastEndedBefore(this.bySender.get(APISERVER_USER) ?? [], request);
  }

  /**
   * The predecessors of a request that neither think time nor a timer explains. The apiserver's own requests and dials wait for
   * everything that had ended. Other senders wait for the first of these that exists: their previous requests, their service
   * account's token, the last readiness check, or everything.
   */
  private afterLongPause(
    request: RecordedRequest,
    own: RecordedRequest[],
    dial: RecordedRequest | undefined,
  ): Predecessors {
    const { sender } = request;
    const dials = dial === undefined ? [] : [dial];
    const since = (ends: RecordedRequest[]): Predecessors => ({
      ends: distinct([...ends, ...dials]),
      timerFrom: undefined,
      thinkUs: Math.max(request.startUs - latestEndUs(ends), 0),
    });
    if (sender === APISERVER_USER || sender === 'dial') return this.afterAll(request, dials);
    const lastOfSender = this.latest(request, (other) => !this.special.series.has(other.index));
    const before = distinct([...own.filter((other) => other.kind !== 'dial'), lastOfSender]);
    if (before.length > 0) return since(before);
    const account = /^system:serviceaccount:[^:]*:(.*)$/.exec(sender)?.[1];
    if (account !== undefined) {
      const path = `/serviceaccounts/${account}/token`;
      const token = lastEndedBefore(this.tokens, request, ({ record }) => record.path!.endsWith(path));
      if (token !== undefined) return since([token]);
    }
    const ready = lastEndedBefore(this.readinessChecks, request);
    return ready === undefined ? this.afterAll(request, dials) : since([ready]);
  }

  private sameChain(request: RecordedRequest, other: RecordedRequest): boolean {
    // Rate-limited requests form one chain; other requests may follow from it.
    if (this.special.limited.has(request.index) && !this.special.limited.has(other.index)) return false;
    // A renewal follows the one before it, and no other request follows a renewal.
    if (this.special.series.has(request.index)) return other.record.key === request.record.key;
    return !this.special.series.has(other.index);
  }

  /** The last request of the same sender that had ended when `request` started, and that satisfies `fits`. */
  private latest(request: RecordedRequest, fits: (other: RecordedRequest) => boolean): RecordedRequest | undefined {
    return lastEndedBefore(this.bySender.get(request.sender) ?? [], request, fits);
  }

  /** Makes a request wait for its dial and, through a milestone, for everything that had ended before it. */
  private afterAll(request: RecordedRequest, dials: readonly RecordedRequest[]): Predecessors {
    const before = this.oneOffs.slice(this.inMilestones, countEndedBy(this.oneOffs, request.startUs, request.index));
    if (before.length > 0) this.milestones.push(before);
    this.inMilestones += before.length;
    const last = this.oneOffs[this.inMilestones - 1];
    return {
      ends: dials,
      ...(last === undefined ? {} : { milestone: this.milestones.length - 1 }),
      timerFrom: undefined,
      thinkUs: request.startUs - (last?.endUs ?? 0),
    };
  }

  /** Finds a chain of the same sender that started one of `TIMERS_US` before the request. */
  private timerOf(request: RecordedRequest): Pick<Predecessors, 'timerFrom' | 'thinkUs'> | undefined {
    for (let i = this.chainStarts.length - 1; i >= 0; i--) {
      const root = this.chainStarts[i]!;
      const delayUs = request.startUs - root.startUs;
      if (delayUs > MAX_TIMER_US) return undefined;
      if (root.sender !== request.sender) continue;
      if (TIMERS_US.some((timerUs) => Math.abs(delayUs - timerUs) <= TIMER_TOLERANCE_US)) {
        return { timerFrom: root, thinkUs: delayUs };
      }
    }
    return undefined;
  }
}

/**
 * How many of the requests, sorted by end time, had ended by `timeUs`.
 * @param index breaks ties: a request that ended exactly at `timeUs` counts only if its index is lower
 */
function countEndedBy(byEnd: readonly RecordedRequest[], timeUs: number, index = Number.POSITIVE_INFINITY): number {
  let low = 0;
  let high = byEnd.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    const other = byEnd[middle]!;
    if (other.endUs < timeUs || (other.endUs === timeUs && other.index < index)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The last request in `byEnd` (sorted by end time) that had ended when the given request started, and that satisfies `fits`. */
function lastEndedBefore(
  byEnd: readonly RecordedRequest[],
  { index, startUs }: RecordedRequest,
  fits: (other: RecordedRequest) => boolean = () => true,
): RecordedRequest | undefined {
  for (let i = countEndedBy(byEnd, startUs) - 1; i >= 0; i--) {
    const other = byEnd[i]!;
    if (other.index !== index && fits(other)) return other;
  }
  return undefined;
}

export function latestEndUs(requests: readonly RecordedRequest[]): number {
  return requests.reduce((latest, { endUs }) => Math.max(latest, endUs), 0);
}

function distinct(requests: readonly (RecordedRequest | undefined)[]): RecordedRequest[] {
  return [...new Set(requests.filter((each): each is RecordedRequest => each !== undefined))];
}

const CONTROLLER_MANAGER = 'system:kube-controller-manager';

/**
 * The requests that pass the controllers' shared rate limit, in their order: those for service accounts and their namespaces,
 * except the token controller's, which has a client of its own.
 */
function limitedRequests(requests: readonly RecordedRequest[]): RecordedRequest[] {
  const byTokenController = tokenControllerReads(requests);
  return requests.filter(({ index, sender, kind, record }) => {
    if (sender !== CONTROLLER_MANAGER || byTokenController.has(index)) return false;
    const resource = (record.key ?? '').split('/')[2];
    if (resource === 'namespaces') return kind === 'get';
    return resource === 'serviceaccounts' && (kind === 'get' || kind === 'create');
  });
}

/** The indexes of the token controller's reads: for each token secret created, the last preceding get of its service account. */
function tokenControllerReads(requests: readonly RecordedRequest[]): ReadonlySet<number> {
  const reads = new Set<number>();
  const gets = requests.filter(({ kind, record }) => kind === 'get' && record.n === 1);
  const byKey = Map.groupBy(gets, ({ record }) => record.key);
  for (const secret of requests) {
    if (secret.kind !== 'create' || secret.sender !== CONTROLLER_MANAGER) continue;
    const match = /^\/registry\/secrets\/([^/]+)\/(.+)-token-[^-]*$/.exec(secret.record.key ?? '');
    if (match === null) continue;
    let last: RecordedRequest | undefined;
    for (const request of byKey.get(`/registry/serviceaccounts/${match[1]}/${match[2]}`) ?? []) {
      if (request.endUs <= secret.startUs && (last === undefined || request.endUs > last.endUs)) last = request;
    }
    if (last !== undefined) reads.add(last.index);
  }
  return reads;
}
