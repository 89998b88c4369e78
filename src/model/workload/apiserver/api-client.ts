/*
 * Simulates a Kubernetes API call from end to end: client-go's rate limit and retries, the connection, API Priority and
 * Fairness (in which a call occupies *seats* of its priority level), and the apiserver's handler.
 *
 * The *probe* is a synthetic user that calls at fixed rates and never retries. A *silent* apiserver has lost power, so
 * connections to it hang instead of being refused.
 */

import { type Process, type Simulator, sleep, wait } from '../../../engine/index.ts';
import type { ApiCaller, ApiVerb } from '../events.ts';
import type { RequestKind } from '../open-requests.ts';
import { RateLimitClock } from '../rate-limit.ts';
import type { Signal } from '../signal.ts';
import { ApiCall, type ApiCallResult } from './api-call.ts';
import { type ApiRoute, MAX_RETRIES } from './api-watch.ts';
import type { Apiserver } from './apiserver.ts';
import type { PriorityLevel } from './flow-control.ts';
import type { ProcessCpu } from './process-cpu.ts';
import { Seats } from './seats.ts';
import { API_TIMEOUT_US } from './timing.ts';

/** Learns of each API call. */
export interface CallObserver {
  /** @returns the call's number for `ended` */
  sent(call: ApiCall, caller: ApiCaller, controller: string | undefined): number;
  /** Reports the time since a client's token bucket was last full. */
  limited?(forUs: number): void;
  /** API Priority and Fairness has rejected an attempt. */
  throttled?(): void;
  ended(call: ApiCall, end: CallEnd): void;
}

export interface CallEnd {
  readonly id: number;
  readonly caller: ApiCaller;
  readonly answer: ApiCallResult;
  /** From the first attempt to the last response. */
  readonly tookUs: number;
  /** Whether the load balancer has refused the connection, because it had no apiserver for it. */
  readonly isRefused: boolean;
}

/** A long-lived connection that decides by itself when to give up a silent apiserver. */
export interface KeptConnection {
  /** Set while the apiserver is silent. It fires when the connection is closed, which fails all of its calls. */
  readonly closed: Signal | undefined;
  receivedFrame(from: Apiserver): void;
}

interface ApiClientParts extends ApiRoute {
  readonly simulator: Simulator;
  readonly caller: ApiCaller;
  /** Which controller calls, if any. */
  readonly controller?: string;
  readonly record: CallObserver;
  readonly keptConnection?: KeptConnection;
  /** Whether the caller has power and a network; default: always. */
  readonly isOn?: () => boolean;
  /** The calling process, if its CPU work shares the apiserver's machine. */
  readonly machine?: ProcessCpu;
  /** client-go's rate limit: QPS and burst. */
  readonly limit?: { readonly perSec: number; readonly burst: number };
  /** The caller's own deadline for a call; default: none. */
  readonly timeoutUs?: number | undefined;
  /** Calls in flight at one apiserver; further ones wait in the client. Default: no limit. */
  readonly maxInFlight?: number | undefined;
}

/**
 * The priority level of each caller; undefined: exempt, as a member of system:masters.
 *
 * Source: apiserver/pkg/apis/flowcontrol/bootstrap/default.go.
 */
const LEVELS: Readonly<Record<ApiCaller, PriorityLevel | undefined>> = {
  probe: undefined,
  user: 'global-default',
  operator: 'workload-low',
  heartbeat: 'node-high',
  kubelet: 'system',
  controller: 'workload-high',
  'lease-holder': 'leader-election',
  standby: 'leader-election',
};

/** Whether a caller is one of the scenario's users, and no part of Kubernetes. */
export function isUser(caller: ApiCaller): boolean {
  return caller === 'probe' || caller === 'user' || caller === 'operator';
}

/** How long it takes to learn that nobody listens at an address, µs. */
const REFUSED_US = 1_000;
/** A user's pause before retrying a failed call, µs. */
const RETRY_US = 2_000_000;
/**
 * How long a call waits for a machine without power, µs. Users open a new connection; client-go pings the one that it has.
 *
 * Model: a user's call to an API server that has lost power fails after 5 s, which is a typical load balancer's connect timeout. If
 * a real load balancer then tries another API server, these calls are slow instead of failing.
 *
 * Source: apimachinery/pkg/util/net/http.go (readIdleTimeoutSeconds, pingTimeoutSeconds).
 */
export const SILENCE_US = { connecting: 5_000_000, connected: 45_000_000 } as const;

const UNREACHABLE: ApiCallResult = { kind: 'failed', cause: 'unreachable' };
const TIMED_OUT: ApiCallResult = { kind: 'failed', cause: 'timeout' };
/**
 * Model: API Priority and Fairness always tells a rejected caller to retry after 1 s. A real API server doubles this Retry-After, up
 * to 32 s, while it keeps rejecting calls. After a long overload, real calls therefore finish later.
 */
const THROTTLED: ApiCallResult = { kind: 'failed', cause: 'throttled', retryAfterUs: 1_000_000 };

/** The metrics to which every call contributes. */
const METRICS = { latencies: ['api_latency'], errors: ['api_calls_failed', 'api_calls_over_1s'] };
const USER_METRICS = {
  latencies: [...METRICS.latencies, 'user_latency'],
  errors: [...METRICS.errors, 'user_calls_failed', 'user_calls_over_1s'],
  isUsers: true,
};

/** A client of the Kubernetes API. */
export class ApiClient {
  readonly simulator: Simulator;
  private readonly parts: ApiClientParts;
  private readonly limit: RateLimitClock | undefined;
  /** The caller's CPU work, before a call and again after its response. */
  private readonly work: (() => Process) | undefined;
  private readonly kinds: Partial<Record<ApiVerb, RequestKind>> = {};
  /** By apiserver index: the semaphore that enforces `maxInFlight`. */
  private readonly connections: Seats[] = [];

  constructor(parts: ApiClientParts) {
    const { simulator, machine, limit } = parts;
    this.simulator = simulator;
    this.parts = parts;
    this.limit = limit && new RateLimitClock({ intervalUs: 1e6 / limit.perSec, burst: limit.burst });
    this.work = machine?.worker('apiCaller', 'api');
  }

  get apiserver(): Apiserver {
    return this.parts.apiserver();
  }

  /**
   * Makes one call. Every caller but the probe repeats it after a 429, as client-go does.
   *
   * @param request calls one method of `ApiCall`, which says what is wanted
   * @param timeoutUs the caller's timeout; the apiserver has its own
   */
  *call(
    request: (call: ApiCall) => Process<ApiCallResult>,
    timeoutUs = this.parts.timeoutUs ?? Number.POSITIVE_INFINITY,
  ): Process<ApiCallResult> {
    const { limit, simulator, work } = this;
    const { caller, record, isOn } = this.parts;
    if (work !== undefined) yield* work();
    if (limit !== undefined) {
      const delayUs = Math.ceil(limit.take(simulator.nowUs)) - simulator.nowUs;
      record.limited?.(simulator.nowUs - limit.lastFullUs);
      if (delayUs > 0) yield* sleep(simulator, delayUs);
    }
    if (isOn?.() === false) {
      yield* sleep(simulator, REFUSED_US);
      return UNREACHABLE;
    }

    // Send the call, and retry while the response has a Retry-After that ends before the deadline.
    const startUs = simulator.nowUs;
    const { apiserver } = this;
    const call = new ApiCall(apiserver, startUs + timeoutUs);
    const handler = request(call);
    const id = record.sent(call, caller, this.parts.controller);
    const ticket = apiserver.openRequests.called(this.kindOf(call.verb), call, caller !== 'standby');
    const isRefused = this.parts.isRefused?.() ?? false;
    let answer = isRefused ? UNREACHABLE : yield* this.attempt(call, handler);
    for (
      let retriesLeft = caller === 'probe' ? 0 : MAX_RETRIES;
      retriesLeft > 0 && answer.kind === 'failed';
      retriesLeft--
    ) {
      if (answer.retryAfterUs === undefined || answer.retryAfterUs >= call.callerTimeLeftUs) break;
      yield* sleep(simulator, answer.retryAfterUs);
      answer = yield* this.attempt(call, request(call));
    }
    // Even a refused call takes time, or a retry loop would spin at one instant of virtual time.
    if (simulator.nowUs === startUs) yield* sleep(simulator, REFUSED_US);
    apiserver.openRequests.ended(ticket, answer.kind !== 'failed');
    record.ended(call, { id, caller, answer, tookUs: simulator.nowUs - startUs, isRefused });
    if (work !== undefined) yield* work();
    return answer;
  }

  /** Retries a call until it succeeds or fails permanently. */
  *callWithRetries(request: (call: ApiCall) => Process<ApiCallResult>): Process<ApiCallResult> {
    for (;;) {
      const answer = yield* this.call(request);
      if (answer.kind !== 'failed') return answer;
      yield* sleep(this.simulator, RETRY_US);
    }
  }

  /** Sends the call once, as soon as the connection has room for it. */
  private *attempt(call: ApiCall, handler: Process<ApiCallResult>): Process<ApiCallResult> {
    const { apiserver } = call;
    const connection = this.connectionTo(apiserver);
    if (connection?.tryTake(1) === false && !(yield* connection.await(1, call.callerTimeLeftUs))) return TIMED_OUT;
    const { caller, keptConnection, isCutOff } = this.parts;
    let answer: ApiCallResult | undefined;
    if (!isCutOff?.(apiserver))
      answer = yield* wait<ApiCallResult | undefined>((done) =>
        apiserver.accept(this.serveAttempt(call, handler), done),
      );
    // A partition that began during the call drops the response.
    if (isCutOff?.(apiserver)) answer = undefined;
    if (answer !== undefined) keptConnection?.receivedFrame(apiserver);
    else if (apiserver.isSilent || isCutOff?.(apiserver)) {
      const silenceUs = isUser(caller) ? SILENCE_US.connecting : SILENCE_US.connected;
      const closed = keptConnection?.closed ?? apiserver.hungUp;
      yield* closed.waitAtMost(this.simulator, Math.min(silenceUs, call.callerTimeLeftUs));
    }
    connection?.give(1);
    return answer ?? UNREACHABLE;
  }

  /** The apiserver's side of an attempt. A call queues in API Priority and Fairness for at most a quarter of its timeout. */
  private *serveAttempt(call: ApiCall, handler: Process<ApiCallResult>): Process<ApiCallResult> {
    const { flowControl, serve } = call.apiserver;
    const level = LEVELS[this.parts.caller];
    const seats = level && flowControl.seatsOf(level);
    const width = level === undefined ? 0 : flowControl.width(level, call.seats);
    call.arrive();
    if (seats?.tryTake(width) === false) {
      if (!(yield* seats.await(width, Math.ceil(Math.min(call.callerTimeLeftUs, API_TIMEOUT_US) / 4)))) {
        this.parts.record.throttled?.();
        return THROTTLED;
      }
    }
    yield* serve();
    const answer = yield* handler;
    yield* serve();
    seats?.give(width);
    return answer;
  }

  private connectionTo({ index }: Apiserver): Seats | undefined {
    const { maxInFlight } = this.parts;
    if (maxInFlight === undefined) return undefined;
    this.connections[index] ??= new Seats(this.simulator, maxInFlight);
    return this.connections[index];
  }

  private kindOf(verb: ApiVerb): RequestKind {
    const { caller, machine } = this.parts;
    this.kinds[verb] ??= {
      name: `${isUser(caller) ? "user's " : ''}API ${verb}`,
      type: 'api-call',
      ...(isUser(caller) ? USER_METRICS : METRICS),
      ...(machine && { caller: machine }),
    };
    return this.kinds[verb];
  }
}
