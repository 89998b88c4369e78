import { type Process, type Simulator, sleep, wait } from '../../../engine/index.js';
import type { RequestKind } from '../open-requests.js';
import { RateLimitClock } from '../rate-limit.js';
import { type Answer, ApiCall } from './api-call.js';
import type { Apiserver } from './apiserver.js';
import type { Machine } from './machine.js';
import { API_TIMEOUT_US } from './timing.js';

/** Learns how each API call has ended. */
export interface CallObserver {
  /** @param tookUs from the call's arrival at the apiserver to its answer */
  ended(call: ApiCall, answer: Answer['kind'], tookUs: number): void;
}

interface ApiClientParts {
  readonly simulator: Simulator;
  /** The apiserver that gets the next call. */
  readonly apiserver: () => Apiserver;
  readonly record: CallObserver;
  /** Whether the caller has power and a network; default: always. */
  readonly isOn?: () => boolean;
  /** The program that calls, if its CPU work shares the apiserver's machine. */
  readonly machine?: Machine;
  /** client-go's limit: requests per second, and at once. */
  readonly limit?: { readonly perSec: number; readonly burst: number };
}

/** How long it takes to learn that nobody listens at an address, µs. */
const REFUSED_US = 1_000;
/** A person's pause after a failed call, µs. */
const RETRY_US = 2_000_000;

const LATENCIES = ['api_latency'];
const ERRORS = ['api_calls_failed', 'api_calls_over_1s'];

/** The kind of an API call is its verb, which is known only once the apiserver works on it. */
class CallKind implements RequestKind {
  readonly counter = 'api_calls_unanswered';
  readonly latencies = LATENCIES;
  readonly errors = ERRORS;
  private readonly call: ApiCall;

  constructor(call: ApiCall) {
    this.call = call;
  }

  get name(): string {
    return this.call.about?.verb ?? 'LIST';
  }
}

/** A client of the Kubernetes API. */
export class ApiClient {
  readonly simulator: Simulator;
  private readonly parts: ApiClientParts;
  private readonly limit: RateLimitClock | undefined;
  private readonly work: (() => Process) | undefined;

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

  /** Makes one call. @param timeoutUs the caller's patience; the apiserver has its own */
  *call(request: (call: ApiCall) => Process<Answer>, timeoutUs = API_TIMEOUT_US): Process<Answer> {
    const { limit, simulator, work } = this;
    if (work !== undefined) yield* work();
    if (limit !== undefined) {
      const delayUs = Math.ceil(limit.take(simulator.nowUs)) - simulator.nowUs;
      if (delayUs > 0) yield* sleep(simulator, delayUs);
    }
    if (this.parts.isOn?.() === false) {
      yield* sleep(simulator, REFUSED_US);
      return { kind: 'failed' };
    }
    const startUs = simulator.nowUs;
    const { apiserver } = this;
    const call = new ApiCall(apiserver, startUs + Math.min(timeoutUs, API_TIMEOUT_US));
    const ticket = apiserver.openRequests.sent(new CallKind(call));
    const answer = yield* wait<Answer>((done) =>
      apiserver.accept(request(call), (end) => done(end ?? { kind: 'failed' })),
    );
    if (simulator.nowUs === startUs) yield* sleep(simulator, REFUSED_US);
    apiserver.openRequests.ended(ticket, answer.kind !== 'failed');
    this.parts.record.ended(call, answer.kind, simulator.nowUs - startUs);
    if (work !== undefined) yield* work();
    return answer;
  }

  /** Makes a call again and again, as a patient person does, until it succeeds or is refused for a good reason. */
  *insist(request: (call: ApiCall) => Process<Answer>): Process<Answer> {
    for (;;) {
      const answer = yield* this.call(request);
      if (answer.kind !== 'failed') return answer;
      yield* sleep(this.simulator, RETRY_US);
    }
  }
}
