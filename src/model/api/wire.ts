import type { Request } from './request.ts';
import type { ErrorResponse, LeaseResponse, Outcome } from './response.ts';
import { outcomeBytes, requestBytes, watchRequestBytes, watchResponseBytes } from './sizes.ts';
import type { WatchRequest, WatchResponse } from './watch.ts';

/**
 * The HTTP/2 frames of gRPC that a client sends, as far as they matter here.
 *
 * `id` is the HTTP/2 stream. Each call has its own, and so has each stream of watches or keep-alives.
 */
export type ClientFrame =
  | {
      readonly kind: 'call';
      readonly id: number;
      readonly request: Request;
      readonly deadlineUs: number;
      /** The id of the call in `RequestEvent`s, if these events have a subscriber. */
      readonly trace?: number | undefined;
    }
  | { readonly kind: 'cancel'; readonly id: number }
  /** With `requiresLeader`, the stream ends if its member has no leader for long. */
  | { readonly kind: 'watch-open'; readonly id: number; readonly requiresLeader: boolean }
  | { readonly kind: 'watch-send'; readonly id: number; readonly message: WatchRequest }
  | { readonly kind: 'watch-close'; readonly id: number }
  /** A stream of keep-alives, which always requires a leader. */
  | { readonly kind: 'lease-open'; readonly id: number }
  | { readonly kind: 'lease-send'; readonly id: number; readonly request: Request; readonly trace?: number | undefined }
  /** Maintenance.Snapshot: the member answers with its whole database file, in parts. */
  | { readonly kind: 'save-snapshot'; readonly id: number }
  | { readonly kind: 'ping'; readonly id: number };

export type ServerFrame =
  /** `sentBytes` of the outcome have been sent before, in parts. */
  | { readonly kind: 'answer'; readonly id: number; readonly outcome: Outcome; readonly sentBytes?: number }
  | { readonly kind: 'answer-part'; readonly id: number; readonly bytes: number; readonly isLast?: boolean }
  | { readonly kind: 'watch-message'; readonly id: number; readonly message: WatchResponse }
  | { readonly kind: 'lease-message'; readonly id: number; readonly message: LeaseResponse }
  /** The member has ended a stream of watches or keep-alives. */
  | { readonly kind: 'watch-ended'; readonly id: number; readonly error: ErrorResponse }
  /** HTTP/2's GOAWAY: the member shuts down. Calls and streams that are open go on, and the client opens no more. */
  | { readonly kind: 'go-away'; readonly id: 0 }
  | { readonly kind: 'pong'; readonly id: number };

/** HTTP/2 HEADERS and DATA frames and gRPC's 5-byte prefix, with most headers compressed by HPACK. */
const CALL_OVERHEAD = 80;
const ANSWER_OVERHEAD = 60;
const DATA_OVERHEAD = 14;
const PING_BYTES = 17;

/** Size of a frame, without TCP and IP headers. */
export function clientFrameBytes(frame: ClientFrame): number {
  switch (frame.kind) {
    case 'call':
      return CALL_OVERHEAD + requestBytes(frame.request);
    case 'lease-send':
      return DATA_OVERHEAD + requestBytes(frame.request);
    case 'watch-open':
    case 'lease-open':
    case 'save-snapshot':
      return CALL_OVERHEAD;
    case 'watch-send':
      return DATA_OVERHEAD + watchRequestBytes(frame.message);
    case 'cancel':
    case 'watch-close':
      return 13;
    case 'ping':
      return PING_BYTES;
  }
}

export function serverFrameBytes(frame: ServerFrame): number {
  switch (frame.kind) {
    case 'answer':
      return ANSWER_OVERHEAD + outcomeBytes(frame.outcome) - (frame.sentBytes ?? 0);
    case 'answer-part':
      return DATA_OVERHEAD + frame.bytes;
    case 'watch-message':
      return DATA_OVERHEAD + watchResponseBytes(frame.message);
    case 'lease-message':
      return DATA_OVERHEAD + outcomeBytes(frame.message);
    case 'watch-ended':
      return outcomeBytes(frame.error);
    case 'go-away':
    case 'pong':
      return PING_BYTES;
  }
}
