/*
 * The workload `trace-replay`, which replays a recording of a real apiserver's etcd requests.
 *
 * The *plan* (dependencies.ts) says what each request waits for: the ends of other requests, the start of a request (for a
 * timer), or a *milestone*, a barrier that stands for all earlier requests. A *poll* is a periodic read, which is repeated for
 * as long as the replay needs. In a recorded line, `c` is the number of the etcd client, and `pfx` marks a prefix range.
 */

import { all, type Process, sleep, spawn, wait } from '../../../engine/index.ts';
import { type Outcome, prefixRangeEnd } from '../../api/index.ts';
import type { EtcdClient } from '../../client/index.ts';
import type { RequestKind } from '../open-requests.ts';
import { CONTROLLER_LIMIT, RateLimitClock } from '../rate-limit.ts';
import { Signal } from '../signal.ts';
import { Stopwatch } from '../stopwatch.ts';
import { type WorkloadEnv, workload } from '../workload.ts';
import { type Dependency, latestEndUs, planReplay, type ReplayedPoll, type ReplayPlan } from './dependencies.ts';
import { type RecordedRequest, recordedRequests, requestOf } from './recorded-request.ts';
import { essentialWrites } from './repetition.ts';

/**
 * Sends the requests of a recording again, each after the requests that it waited for in the recording, with the same pauses.
 *
 * The run is done when every request has ended. `total` is the time until the recorded system had done its work: until the last write
 * that was not a mere repetition, or in a recording without writes, the last request.
 *
 * Model: a trace replay infers the dependencies between requests from their recorded times. The pauses between requests keep their
 * recorded length, even if the simulated CPUs are busier than the real ones were.
 */
export const traceReplay = workload({
  kind: 'trace-replay',
  summary: 'replays a recording, each request after those that it waited for, and measures how long this takes',
  phrase: 'a recorded trace is [replayed]',
  options: {
    file: {
      type: 'file',
      holds: 'recording',
      help: "the recording: JSON lines, gzipped if the name ends in .gz; the path is relative to the scenario's folder",
    },
  },
  usesOneClientHost: () => true,
  start(env) {
    const { simulator, recording = [] } = env;
    const total = new Stopwatch(env, 'total').start();
    const recorded = recordedRequests(recording);
    const writes = essentialWrites(recorded);
    const essential = writes.length > 0 ? writes : recorded;
    const plan = planReplay(recorded, latestEndUs(writes));
    const unfinished = new Set(recorded.filter(({ index }) => plan.dependencies[index] !== undefined));
    const essentialLeft = new Set(essential);
    env.report('recorded_total', 's', latestEndUs(essential) / 1e6);

    // Count what the replay sends, and end the run after the last request.
    let requests = 0;
    let errors = 0;
    env.atEnd(() => {
      env.report('requests', 'count', requests);
      env.report('errors', 'count', errors);
      env.report('writes_left', 'count', writes.filter((write) => essentialLeft.has(write)).length);
    });
    const finish = (): void => {
      env.note('replayed');
      env.done();
    };
    if (unfinished.size === 0) {
      total.stop();
      finish();
      return;
    }
    const replay = new Replay(env, plan, (request, sentUs, outcome) => {
      requests++;
      if (outcome?.kind === 'error') errors++;
      else if (request.kind !== 'watch') env.observe(latencyMetricOf(request), 'ms', (simulator.nowUs - sentUs) / 1000);
      if (essentialLeft.delete(request) && essentialLeft.size === 0) total.stop();
      if (unfinished.delete(request) && unfinished.size === 0) finish();
    });
    replay.start();
  },
});

function latencyMetricOf({ kind }: RecordedRequest): string {
  return `${kind.replaceAll('-', '_')}_latency`;
}

/** Called at the end of each request. Dials and watches have no outcome. */
type ReportEnd = (request: RecordedRequest, startUs: number, outcome: Outcome | undefined) => void;

/** Sends a plan's requests from the first program, each when everything that it waits for has happened. */
class Replay {
  private readonly env: WorkloadEnv;
  private readonly plan: ReplayPlan;
  private readonly reportEnd: ReportEnd;
  private readonly clients = new Map<number, EtcdClient>();
  private readonly modRevisions = new Map<string, number>();
  private readonly limit = new RateLimitClock(CONTROLLER_LIMIT);
  /** The start and the end of each request, by index. */
  private readonly started: readonly Signal[];
  private readonly ended: readonly Signal[];
  private readonly milestones: Signal[] = [];

  constructor(env: WorkloadEnv, plan: ReplayPlan, reportEnd: ReportEnd) {
    this.env = env;
    this.plan = plan;
    this.reportEnd = reportEnd;
    this.started = plan.requests.map(() => new Signal());
    this.ended = plan.requests.map(() => new Signal());
  }

  start(): void {
    const { requests, dependencies } = this.plan;
    dependencies.forEach((dependency, index) => {
      if (dependency !== undefined) spawn(this.replay(requests[index]!, dependency));
    });
  }

  private *replay(request: RecordedRequest, { ends, milestone, timerFrom, thinkUs, limited }: Dependency): Process {
    const { simulator } = this.env;
    const awaited = ends.map(({ index }) => this.ended[index]!);
    if (milestone !== undefined) awaited.push(this.milestone(milestone));
    if (timerFrom !== undefined) awaited.push(this.started[timerFrom.index]!);
    yield* all(awaited.map((signal) => signal.wait()));
    yield* sleep(simulator, thinkUs);
    const { nowUs } = simulator;
    yield* sleep(simulator, limited ? this.limit.take(nowUs) - nowUs : 0);
    this.started[request.index]!.fire();
    yield* this.send(request);
    this.ended[request.index]!.fire();
    const poll = this.plan.polls.find(({ first }) => first === request);
    if (poll !== undefined) yield* this.keepPolling(poll);
  }

  /** Returns the signal of a milestone, which fires once the previous milestone is reached and its own requests have ended. */
  private milestone(milestoneIndex: number): Signal {
    while (this.milestones.length <= milestoneIndex) {
      const before = this.plan.milestones[this.milestones.length]!.map(({ index }) => this.ended[index]!);
      const reached = new Signal();
      spawn(all([...this.milestones.slice(-1), ...before].map((signal) => signal.wait())), reached.fire);
      this.milestones.push(reached);
    }
    return this.milestones[milestoneIndex]!;
  }

  /** Repeats a poll at regular ticks from its first response on. Ticks during a request are skipped. */
  private *keepPolling({ first, periodUs, until }: ReplayedPoll): Process {
    const { simulator } = this.env;
    let tickUs = simulator.nowUs;
    while (until !== undefined && !this.ended[until.index]!.fired) {
      const missed = Math.floor((simulator.nowUs - tickUs) / periodUs);
      tickUs += (missed + 1) * periodUs;
      yield* sleep(simulator, tickUs - simulator.nowUs);
      yield* this.send(first);
    }
  }

  private *send(recorded: RecordedRequest): Process {
    const { record, kind } = recorded;
    const startUs = this.env.simulator.nowUs;
    const client = this.client(record.c);
    const key = record.key ?? '';
    let outcome: Outcome | undefined;
    if (kind === 'dial') yield* wait<void>((done) => client.dial(done));
    else if (kind === 'watch') {
      // The recorded revision means nothing here, so the replay watches from now on.
      const rangeEnd = record.pfx ? { rangeEnd: prefixRangeEnd(key) } : {};
      client.watch({ key, ...rangeEnd }, { events: () => {} });
    } else {
      const request = requestOf(recorded, (of) => this.modRevisions.get(of) ?? 0, `${key}#${recorded.index}`)!;
      const ticket = this.env.openRequests.sent(this.kindOf(recorded));
      outcome = yield* wait<Outcome>((done) => client.submit(request, { done, ticket }));
      this.env.openRequests.ended(ticket, outcome.kind !== 'error');
      if (outcome.kind === 'txn' && outcome.succeeded) this.modRevisions.set(key, outcome.header.revision);
    }
    this.reportEnd(recorded, startUs, outcome);
  }

  private kindOf(request: RecordedRequest): RequestKind {
    return { name: request.kind, type: 'etcd-request', latencies: [latencyMetricOf(request)], errors: ['errors'] };
  }

  private client(number: number): EtcdClient {
    let client = this.clients.get(number);
    if (client === undefined) {
      client = this.env.programs[0]!.newClient(`trace-replay/c${number}`);
      this.clients.set(number, client);
    }
    return client;
  }
}
