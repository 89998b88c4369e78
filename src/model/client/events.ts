/*
 * The events that simulated clients publish to the observers of a run, such as its metrics and the linearizability checker.
 */

import type { Outcome, Request, RequestEvent } from '../api/index.ts';

/** A finished call, from its invocation to its response or error, including all retries. */
export interface Operation {
  readonly client: string;
  readonly request: Request;
  readonly invokedUs: number;
  readonly returnedUs: number;
  readonly outcome: Outcome;
}

/**
 * `sentTo` is the member that a call was last sent to. A *hedge* is an extra copy of a slow read; it wins if it succeeds first.
 */
export type ClientEvent = { readonly atUs: number } & (
  | { readonly kind: 'operation-ended'; readonly operation: Operation; readonly sentTo?: string | undefined }
  | { readonly kind: 'hedge-sent' }
  | { readonly kind: 'hedge-won' }
  /** A load balancer has panicked, which ends the client application named `program`. */
  | { readonly kind: 'program-panicked'; readonly program: string; readonly text: string }
);

/** What clients publish. A topic without subscribers is undefined. */
export interface ClientPublishers {
  readonly clients?: ((event: ClientEvent) => void) | undefined;
  readonly requests?: RequestTrace | undefined;
  readonly calls?: CallTracker | undefined;
}

/** The run's list of requests. Unlike events, it costs no allocation per call. */
export interface CallTracker {
  /** A client begins a call. Without a ticket, the call gets a new entry. */
  issued(client: string, request: Request, ticket: number | undefined): CallEntry;
}

/** What the sender of a request gives to the client. */
export interface RequestSender {
  /** Is called once, with a response or an error. */
  readonly done: (outcome: Outcome) => void;
  /** Identifies the request's entry in the run's list, if the sender has registered it there. */
  readonly ticket?: number | undefined;
}

/** One call in that list. It must not be used after `answered`. */
export interface CallEntry {
  /** The process that makes the call. */
  program: { readonly alive: boolean } | undefined;
  /** The call has been sent to a member, for the first time or again. */
  attempted(member: string): void;
  answered(outcome: Outcome): void;
}

/** Where a call was last sent, and its entry in the run's list until it has ended. */
export interface CallRoute {
  sentTo: string | undefined;
  entry: CallEntry | undefined;
}

/** Numbers the calls of a run and publishes their stages at the client. */
export class RequestTrace {
  private lastId = 0;
  private readonly publish: (event: RequestEvent) => void;
  private readonly clock: { readonly nowUs: number };

  constructor(publish: (event: RequestEvent) => void, clock: { readonly nowUs: number }) {
    this.publish = publish;
    this.clock = clock;
  }

  /** @returns the call's number */
  issued(client: string, request: Request): number {
    const id = ++this.lastId;
    this.publish({ atUs: this.clock.nowUs, id, kind: 'request-issued', client, request });
    return id;
  }

  sent(id: number, to: string, isHedge = false): void {
    this.publish({ atUs: this.clock.nowUs, id, kind: 'request-sent', to, ...(isHedge && { isHedge }) });
  }

  /** Wraps the callback of an attempt at `member`, so that an error is published first. */
  publishingFailure(id: number, member: string, done: (outcome: Outcome) => void): (outcome: Outcome) => void {
    return (outcome) => {
      const atUs = this.clock.nowUs;
      if (outcome.kind === 'error')
        this.publish({ atUs, id, kind: 'request-attempt-failed', member, error: outcome.text });
      done(outcome);
    };
  }

  ended(id: number, outcome: Outcome): void {
    this.publish({ atUs: this.clock.nowUs, id, kind: 'request-ended', outcome });
  }
}
