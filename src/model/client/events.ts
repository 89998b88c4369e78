import type { Outcome, Request, RequestEvent } from '../api/index.js';

/** A finished call, as a history records it. */
export interface Operation {
  readonly client: string;
  readonly request: Request;
  readonly invokedUs: number;
  readonly returnedUs: number;
  readonly outcome: Outcome;
}

export type ClientEvent = { readonly atUs: number } /** `sentTo` is the member of the last attempt that was sent. */ & (
  | { readonly kind: 'operation-ended'; readonly operation: Operation; readonly sentTo?: string | undefined }
  | { readonly kind: 'hedge-sent' }
  | { readonly kind: 'hedge-won' }
  /** The balancer ended its program. */
  | { readonly kind: 'program-panicked'; readonly program: string; readonly text: string }
);

/** What clients publish. A topic without subscribers is undefined. */
export interface ClientPublishers {
  readonly clients?: ((event: ClientEvent) => void) | undefined;
  readonly requests?: RequestTrace | undefined;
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

  sent(id: number, to: string): void {
    this.publish({ atUs: this.clock.nowUs, id, kind: 'request-sent', to });
  }

  ended(id: number, outcome: Outcome): void {
    this.publish({ atUs: this.clock.nowUs, id, kind: 'request-ended', outcome });
  }
}
