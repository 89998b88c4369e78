/*
 * The simulated clientv3, through which workloads use etcd. A *call* is one request of the user, and each retry is another
 * *attempt*. A call ends with an *outcome*: a response or an error.
 *
 * `program.run(costUs, handler, payload)` spends simulated CPU time, and `publish` reports calls to the observers of the run.
 */

import { NO_TIMER, type Program, type Simulator, type Stream, type Timer } from '../../engine/index.ts';
import {
  CLIENT_ERRORS,
  type ErrorResponse,
  ETCD_ERRORS,
  type LeaseResponse,
  type Outcome,
  type Request,
} from '../api/index.ts';
import type { Attempt, ClientChannel } from './channel.ts';
import type { ClientConfig } from './config.ts';
import type { CallRoute, ClientPublishers, RequestSender } from './events.ts';
import { HedgedCall, mayHedge } from './hedged-call.ts';
import { type KeepAliveHandlers, LeaseStream, type Renewal } from './lease-stream.ts';
import { type WatchHandlers, type WatchOptions, WatchStream } from './watch-stream.ts';

/** A call with all its attempts. */
interface Call {
  readonly request: Request;
  readonly invokedUs: number;
  readonly deadlineUs: number;
  readonly done: (outcome: Outcome) => void;
  timer: Timer;
  attempts: number;
  isOver: boolean;
  /** The latest attempt. */
  attempt: Attempt | HedgedCall | undefined;
  /** The call's id in trace events; undefined if requests are not traced. */
  readonly trace: number | undefined;
  /** Result of the last attempt. */
  outcome: Outcome | undefined;
  readonly route: CallRoute;
}

interface EtcdClientParts {
  readonly name: string;
  readonly simulator: Simulator;
  readonly program: Program;
  readonly channel: ClientChannel;
  readonly config: ClientConfig;
  readonly publish: ClientPublishers;
}

/**
 * An etcd client (clientv3): one channel, the retry rules, deadlines, watches, leases.
 *
 * Model: a client can send requests of any size, as if its `MaxCallSendMsgSize` had been raised to match the members'
 * `--max-request-bytes`. With clientv3's default limit of 2 MiB, every 3 MiB put fails, even if the members accept 10 MiB. The
 * simulated client does not reject these puts.
 *
 * Source: etcd clientv3/retry.go, retry_interceptor.go, v3.4.
 */
export class EtcdClient {
  readonly name: string;
  private readonly parts: EtcdClientParts;
  private readonly backoff: Stream;
  private readonly watches: WatchStream;
  /** Watches that require a leader share a separate stream. */
  private readonly requireLeaderWatches: WatchStream;
  private leases: LeaseStream<Call & Renewal> | undefined = undefined;

  constructor(parts: EtcdClientParts) {
    const { name, simulator, program, channel, config } = parts;
    this.name = name;
    this.parts = parts;
    this.backoff = simulator.streams.stream(`client/${name}/backoff`);
    const stream = { simulator, program, channel, eventCpuUs: config.eventCpuUs };
    this.watches = new WatchStream({ ...stream, requiresLeader: false });
    this.requireLeaderWatches = new WatchStream({ ...stream, requiresLeader: true });
  }

  /** The default timeout of a call, µs; 0 = none. */
  get timeoutUs(): number {
    return this.parts.config.requestTimeoutUs;
  }

  /** Connects, and calls `up` as soon as one subconnection is ready (clientv3's blocking dial). */
  dial(up: () => void): void {
    const { channel } = this.parts;
    channel.connect();
    channel.whenReady(up);
  }

  /**
   * Sends one unary call. `done` is called once, with a response or an error.
   *
   * Reads that end with Unavailable are tried again, writes only if they certainly had no effect: see `isSafeRetry`.
   *
   * @param timeoutUs deadline from now; 0 = none; if left out, the client's own
   */
  request(request: Request, done: (outcome: Outcome) => void, timeoutUs?: number): void {
    this.submit(request, { done }, timeoutUs);
  }

  /** Like `request`, for a built-in workload that has a ticket for the request. */
  submit(request: Request, sender: RequestSender, timeoutUs = this.timeoutUs): void {
    const { simulator, channel } = this.parts;
    channel.connect();
    const call = this.newCall(request, sender, timeoutUs);
    if (timeoutUs > 0) call.timer = simulator.startTimer(timeoutUs, this.onDeadline, call);
    this.attempt(call);
  }

  /**
   * Watches a key or range from now on, or from `startRevision`. The watch survives a broken connection.
   *
   * @param options.requiresLeader whether the watch ends if its member loses the leader; otherwise it sees nothing until it
   *   has one again
   */
  watch(
    { requiresLeader = false, ...options }: WatchOptions & { readonly requiresLeader?: boolean },
    handlers: WatchHandlers,
  ): { cancel(): void } {
    this.parts.channel.connect();
    return (requiresLeader ? this.requireLeaderWatches : this.watches).add(options, handlers);
  }

  /** Asks for the progress of the watches. Their `progress` handlers run once every watch has seen all events so far. */
  requestProgress(): void {
    this.watches.requestProgress();
    this.requireLeaderWatches.requestProgress();
  }

  /** Renews a lease until that is cancelled or the lease is lost. */
  keepAlive(leaseId: number, handlers: KeepAliveHandlers): { cancel(): void } {
    this.parts.channel.connect();
    this.leases ??= this.newLeaseStream();
    return this.leases.add(leaseId, handlers);
  }

  close(): void {
    this.parts.channel.close();
  }

  private newCall(request: Request, { done, ticket }: RequestSender, timeoutUs: number): Call {
    const { nowUs } = this.parts.simulator;
    const entry = this.parts.publish.calls?.issued(this.name, request, ticket);
    if (entry !== undefined) entry.program = this.parts.program;
    return {
      request,
      invokedUs: nowUs,
      deadlineUs: timeoutUs > 0 ? nowUs + timeoutUs : Number.POSITIVE_INFINITY,
      done,
      timer: NO_TIMER,
      attempts: 0,
      isOver: false,
      attempt: undefined,
      outcome: undefined,
      route: { sentTo: undefined, entry },
      trace: this.parts.publish.requests?.issued(this.name, request),
    };
  }

  /** Creates the keep-alive stream. Each renewal is a `Call`, so that observers see it like any other request. */
  private newLeaseStream(): LeaseStream<Call & Renewal> {
    const { simulator, program, channel, config, publish } = this.parts;
    return new LeaseStream({
      simulator,
      newCall: (request, sender) => {
        const call = {
          ...this.newCall(request, sender, 0),
          ended: (outcome: Outcome): void => this.end(call, outcome),
        };
        return call;
      },
      open({ message, ended }, opened) {
        const receive = (response: LeaseResponse): void => program.run(config.callCpuUs, message, response);
        channel.openStream({ kind: 'lease-open' }, { message: receive, ended }, (subconnection, id) => {
          // An unanswered renewal is sent repeatedly. The repeats queue behind the first copy, so only that copy is traced.
          const traced = new WeakSet<Call>();
          opened((call) => {
            const isFirstCopy = !traced.has(call);
            traced.add(call);
            const trace = isFirstCopy ? call.trace : undefined;
            call.route.sentTo = subconnection.endpoint;
            if (isFirstCopy) call.route.entry?.attempted(call.route.sentTo);
            if (trace !== undefined) publish.requests!.sent(trace, call.route.sentTo);
            subconnection.send({ kind: 'lease-send', id, request: call.request, trace });
          });
        });
      },
    });
  }

  private readonly attempt = (call: Call): void => {
    if (call.isOver) return;
    call.attempts++;
    const { simulator, channel, config, publish } = this.parts;
    const done = (outcome: Outcome): void => {
      call.outcome = outcome;
      // The client's own work on the response comes before its caller sees it.
      this.parts.program.run(this.parts.config.callCpuUs, this.onAnswer, call);
    };
    const policy = config.hedging;
    call.attempt =
      policy !== undefined && mayHedge(call.request)
        ? new HedgedCall({ simulator, channel, policy, publish: publish.clients }, call, done)
        : channel.call(call, done);
  };

  private readonly onAnswer = (call: Call): void => {
    if (call.isOver) return;
    const outcome = call.outcome!;
    const { simulator, channel, config } = this.parts;
    const { attempts, backoffUs, jitterRatio } = config.retry;
    if (outcome.kind !== 'error' || call.attempts >= attempts || !this.mayRetry(call.request, outcome)) {
      this.end(call, outcome);
      return;
    }
    // clientv3 waits only once a quorum of the endpoints has been tried.
    const quorum = Math.floor(channel.endpoints.length / 2) + 1;
    const waits = call.attempts % quorum === 0;
    const delayUs = waits ? Math.round(backoffUs * (1 + jitterRatio * (2 * this.backoff.uniform() - 1))) : 0;
    simulator.schedule(delayUs, this.attempt, call);
  };

  /** A client recognises a learner's refusal only with the code of its own release. Source: retry_interceptor.go (isSafeRetry). */
  private mayRetry(request: Request, error: ErrorResponse): boolean {
    if (error.text !== ETCD_ERRORS.notForLearner.text) return isSafeRetry(request, error);
    const { config, channel } = this.parts;
    const { learnerCode, retriesAtLearners } = config.release;
    if (error.code !== learnerCode) return false;
    return (retriesAtLearners && channel.endpoints.length > 1) || isSafeRetry(request, error);
  }

  private readonly onDeadline = (call: Call): void => {
    if (call.isOver) return;
    if (call.attempt instanceof HedgedCall) call.attempt.cancel(CLIENT_ERRORS.deadlineExceeded);
    else this.parts.channel.cancel(call.attempt!, CLIENT_ERRORS.deadlineExceeded);
    this.end(call, CLIENT_ERRORS.deadlineExceeded);
  };

  private end(call: Call, outcome: Outcome): void {
    call.isOver = true;
    const { simulator, publish } = this.parts;
    if (call.timer !== NO_TIMER) simulator.cancel(call.timer);
    const { nowUs } = simulator;
    const { request, invokedUs, trace, route } = call;
    route.entry?.answered(outcome);
    route.entry = undefined;
    if (trace !== undefined) publish.requests!.ended(trace, outcome);
    publish.clients?.({
      kind: 'operation-ended',
      atUs: nowUs,
      operation: { client: this.name, request, invokedUs, returnedUs: nowUs, outcome },
      sentTo: route.sentTo,
    });
    call.done(outcome);
  }
}

/**
 * When a call ends with Unavailable, clientv3 repeats reads, and among the mutations a lease's grant and revoke. It repeats
 * neither a Txn, even one that only reads, nor a RangeStream. Other mutations are repeated only if the error's text says
 * that they were not sent. Only policies that drop calls produce such errors, since other calls wait in the channel until
 * they can be sent.
 *
 * Any call is repeated if the member ends it with DeadlineExceeded while the caller still waits. That happens to a write whose
 * member has no leader for the whole request timeout.
 *
 * Source: clientv3 retry.go (withRetryPolicy, isSafeRetryImmutableRPC, isSafeRetryMutableRPC), retry_interceptor.go (isContextError).
 */
function isSafeRetry(request: Request, { code, text }: ErrorResponse): boolean {
  if (code === 'DeadlineExceeded') return true;
  const isUnrepeatable = UNREPEATABLE.has(request.kind) || (request.kind === 'range' && request.streamed === true);
  return code === 'Unavailable' && (!isUnrepeatable || SURELY_NOT_SENT.has(text));
}

const SURELY_NOT_SENT: ReadonlySet<string> = new Set([CLIENT_ERRORS.noAddress.text, CLIENT_ERRORS.noConnection.text]);

const UNREPEATABLE: ReadonlySet<Request['kind']> = new Set(['put', 'delete-range', 'txn', 'compact']);
