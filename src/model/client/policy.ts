/*
 * The interface for client-side load balancers, modelled on gRPC's. Start with `PickerPolicy`, at the end.
 *
 * A *policy* is a balancer; it makes *pickers*, which choose a subconnection for each call. A *program* is a simulated
 * application, such as an API server, with one channel per etcd client. If its clients use a local *proxy*, they share the
 * proxy's channel.
 */

import type { OptionDeclarations, OptionValues, Phrase, Stream } from '../../engine/index.ts';
import type { ErrorResponse, Outcome, Request } from '../api/index.ts';

/** gRPC's connectivity states. */
export type ConnectivityState = 'IDLE' | 'CONNECTING' | 'READY' | 'TRANSIENT_FAILURE' | 'SHUTDOWN';

/** What a policy can see of a subconnection (gRPC: SubConn). */
export interface PickableSubconnection {
  readonly endpoint: string;
  readonly state: ConnectivityState;
  /** Calls in flight on it, streams included. */
  readonly inFlight: number;
}

/** The subconnections that are READY; never empty. */
export type ReadySubconnections = readonly [PickableSubconnection, ...PickableSubconnection[]];

/** What a picker knows of a call. A stream stays on the subconnection on which it was opened. */
export interface PickInfo {
  readonly kind: Request['kind'] | 'watch';
  readonly mutation: boolean;
  /** Whether it is a `range` over many keys, as opposed to a get of one key. Pages and counts are lists too. */
  readonly isList: boolean;
}

export type PickResult =
  | { readonly kind: 'complete'; readonly subconnection: PickableSubconnection }
  /** Wait for the next picker. */
  | { readonly kind: 'queue' }
  /** Fails calls that do not wait for ready. An etcd client's calls all do, so they wait for the next picker. */
  | { readonly kind: 'transient-failure'; readonly error: ErrorResponse }
  | { readonly kind: 'drop'; readonly error: ErrorResponse };

/** The end of a call that a picker placed. Policies are not informed of the end of streams. */
export interface CallEnd {
  readonly call: PickInfo;
  readonly endpoint: string;
  readonly placedUs: number;
  /** The member's response, or an error: the connection broke, or the client gave up (its deadline, `Canceled`). */
  readonly outcome: Outcome;
}

/** A snapshot of the channel's choice; replaced when a subconnection's state changes. `pick` is synchronous. */
export interface Picker {
  pick(call: PickInfo): PickResult;
  /** Called at the end of every call that this picker placed, even after its replacement (gRPC: PickResult's Done). */
  ended?(end: CallEnd): void;
}

/** What a policy may do to the connections of one channel. */
export interface ChannelControl {
  /** One per endpoint, in the order of the endpoints. */
  readonly subconnections: readonly PickableSubconnection[];
  /** Dials an endpoint that is IDLE. */
  connect(endpoint: string): void;
  /** Makes the endpoint IDLE, so that it accepts no more calls. Its connection is closed when those in flight have ended. */
  disconnect(endpoint: string): void;
  /** Makes a new picker although no state has changed, and picks again for the calls that wait. */
  renewPicker(): void;
  /**
   * Asks an endpoint for its status over this channel's own connection, where the request waits behind the channel's calls.
   * It fails at once unless that connection is READY. `done` is not called when the time is up, but may be called later.
   */
  askStatus?(endpoint: string, timeoutUs: number, done: (outcome: Outcome) => void): void;
  /** Ends the streams at an endpoint, so that clients open them again. Only the channel of a proxy (`client.proxy`) has this. */
  endStreams?(endpoint: string): void;
  /** Like `askStatus`, but a proxy sends it over a connection that carries only polls. */
  pollStatus?(endpoint: string, timeoutUs: number, done: (outcome: Outcome) => void): void;
  /** Like `pollStatus`, with a linearizable read of one key. */
  probe?(endpoint: string, timeoutUs: number, done: (outcome: Outcome) => void): void;
  /** Only the channel of a proxy has this, and plug-ins do not get it. */
  readonly proxy?: ProxyControl;
}

/** Which of an endpoint's streams to end; by default, all. */
export interface StreamSelection {
  /** Only those that have had a message within this time. */
  readonly activeWithinUs?: number;
  /** The maximum number of streams to end, the most recently active first. */
  readonly most?: number;
}

/** A proxy moves streams and Range calls away from an endpoint by ending them with Unavailable, so that the client retries. */
export interface ProxyControl {
  /** The number of open streams. */
  streamsAt(endpoint: string): number;
  endStreams(endpoint: string, selection: StreamSelection): void;
  endRanges(endpoint: string): void;
}

/**
 * What a policy remembers of one channel from picker to picker. It can be any object; these methods are called if they exist.
 */
export interface ChannelMemory {
  /** Called when the channel is first used. Without this method, every endpoint is dialled. */
  start?(): void;
  /** Called when a subconnection's state has changed, before the new picker is made. */
  stateChanged?(subconnection: PickableSubconnection): void;
}

/** @returns a function that cancels the timer */
export type DialTimer = (run: () => void) => () => void;

/** A policy's options, clock, timers and random numbers. `newPicker` gets one per channel, `shared` one per program. */
export interface PolicyEnv<Declared extends OptionDeclarations = OptionDeclarations> {
  /** The policy's own clock. Only differences between its readings mean anything. */
  readonly nowUs: number;
  readonly endpoints: readonly string[];
  /** Values of the declared options, as numbers without units and with defaults filled in. */
  readonly options: OptionValues<Declared>;
  /** Whether round robin in the client's release of clientv3 starts at each endpoint with equal odds. Undefined: false. */
  readonly startsUniformly?: boolean | undefined;
  /**
   * Starts the timer after which pick first also dials the next endpoint. Undefined if the client's release of gRPC has none. Unlike
   * `after`, it is part of dialling, and so has no phase that replications would have to vary.
   */
  readonly startDialTimer?: DialTimer | undefined;
  /** The policy's own random stream for that purpose. */
  stream(purpose: string): Stream;
  after(delayUs: number, run: () => void): void;
  /** Asks one endpoint for its status over a connection outside the channel (as etcdctl does). */
  askStatus(endpoint: string, timeoutUs: number, done: (outcome: Outcome) => void): void;
  /** Calls `hear` when a datagram tells the program which endpoint to prefer. */
  onNotice?(hear: (endpoint: string) => void): void;
  /** Picks again for the calls that wait. */
  repick(): void;
  /** Ends the program (Go: panic). All its calls end, and it accepts no more. */
  panic(text: string): void;
}

/**
 * A client policy, which chooses the subconnection for each call. Each policy is one file in `balancers/`.
 *
 * The optional `shared` creates the state that all channels of a program share, such as a leader poll. The optional
 * `remember` creates the state of one channel. docs/studies/balancers.md has the rules for policies.
 */
export interface PickerPolicy<
  Shared = unknown,
  Memory extends object | undefined = object | undefined,
  Declared extends OptionDeclarations = OptionDeclarations,
> {
  readonly name: string;
  readonly summary: string;
  /** Says where requests go, for generated descriptions of a scenario, such as `to each in turn`. */
  readonly phrase?: Phrase;
  /** Explains the phrase in plain words. Without it, the browser app shows the summary. */
  readonly explanation?: string;
  readonly options?: Declared;
  /** Contract rules that the policy breaks on purpose, by id, and why. `etcdsim check` shows them. */
  readonly exceptions?: Readonly<Record<string, string>>;
  shared?(env: PolicyEnv<Declared>): Shared;
  /** Whether the policy is still learning about the members, beyond its first status poll. Synthetic workloads wait for that, up to 20 s. */
  isStarting?(shared: Shared): boolean;
  remember?(channel: ChannelControl, env: PolicyEnv<Declared>, shared: Shared): Memory;
  /** @param ready in the order of the endpoints */
  newPicker(ready: ReadySubconnections, env: PolicyEnv<Declared>, shared: Shared, memory: Memory): Picker;
}

/** Returns the policy unchanged, and infers the types of its options' values from their declarations. */
export function balancer<
  const Declared extends OptionDeclarations,
  Shared = undefined,
  Memory extends object | undefined = undefined,
>(policy: PickerPolicy<Shared, Memory, Declared>): PickerPolicy<Shared, Memory, Declared> {
  return policy;
}
