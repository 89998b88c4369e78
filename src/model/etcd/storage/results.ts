import type {
  DeleteRangeResponse,
  ErrorResponse,
  Outcome,
  PutResponse,
  RangeResponse,
  ResponseHeader,
  TxnResponse,
  WatchEvent,
} from '../../api/index.ts';

// The store's responses have no header. The member adds it.
export type RangeResult = Omit<RangeResponse, 'header'>;
export type PutResult = Omit<PutResponse, 'header'>;
export type DeleteRangeResult = Omit<DeleteRangeResponse, 'header'>;
export type TxnOperationResult = RangeResult | PutResult | DeleteRangeResult;

export interface TxnResult extends Omit<TxnResponse, 'header' | 'responses'> {
  readonly responses: readonly TxnOperationResult[];
}

export type ApplyResult = PutResult | DeleteRangeResult | TxnResult;

/** The result of a write. With an error, or without events, the revision has not changed. */
export interface Applied<R = ApplyResult> {
  readonly response: R | ErrorResponse;
  /** All of one revision, in the order of the writes; each with the key's previous version. */
  readonly events: readonly WatchEvent[];
}

/** Adds the header to a result, and to the responses inside a transaction. An error has none. */
export function withHeader(result: ApplyResult | RangeResult | ErrorResponse, header: ResponseHeader): Outcome {
  if (result.kind === 'error') return result;
  // Written out for the most common results: V8 takes several times as long for a spread.
  if (result.kind === 'put' && result.previous === undefined) return { kind: 'put', header };
  if (result.kind === 'range') {
    const { kvs, count, more } = result;
    return { kind: 'range', kvs, count, more, header };
  }
  if (result.kind !== 'txn') return { ...result, header };
  // The operations before the first change still see the old revision.
  const firstChange = result.responses.findIndex(isChange);
  const oldHeader = firstChange > 0 ? { ...header, revision: header.revision - 1 } : header;
  const responses = result.responses.map((response, i) =>
    withHeader(response, i < firstChange ? oldHeader : header),
  ) as TxnResponse['responses'];
  return { kind: 'txn', header, succeeded: result.succeeded, responses };
}

function isChange(result: TxnOperationResult): boolean {
  return result.kind === 'put' || (result.kind === 'delete-range' && result.deleted > 0);
}
