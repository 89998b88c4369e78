/*
 * Formats etcd requests, responses and keys as short texts, for the explanation of a failed history check. `a..b` is a key range,
 * and `a = "x" @5` is a key with its value and mod revision.
 */
import type { KeyValue, Outcome, Request, TxnOperation } from '../../model/api/index.ts';
import type { KeyRange } from './etcd-operation.ts';
import type { RecordedOperation } from './recorded-operation.ts';
import type { ExplainedOperation } from './verdict.ts';

/** An operation as a row of an explanation. */
export function describeRecord({
  client,
  request,
  invokedUs,
  returnedUs = invokedUs,
  outcome,
}: RecordedOperation): ExplainedOperation {
  return {
    client,
    asked: describeInFull(request),
    answer: describeOutcome(outcome),
    invoked: invokedUs,
    returned: returnedUs,
  };
}

/** A request in one line, such as `put a = "x"`, `range a..b` or `txn if mod(a) = 3: put a = "y"`. */
export function describeRequest(request: Request, describeOperation = describeBriefly): string {
  switch (request.kind) {
    case 'range':
    case 'put':
    case 'delete-range':
      return describeOperation(request);
    case 'txn': {
      const compares = request.compares.map(
        ({ target, key, result, operand }) => `${target}(${key}) ${result} ${JSON.stringify(operand)}`,
      );
      const condition = compares.length === 0 ? '' : `if ${compares.join(', ')}: `;
      const [success, failure] = [request.success, request.failure].map((each) =>
        each.map(describeOperation).join(', '),
      );
      return `txn ${condition}${success || 'nothing'}${failure === '' ? '' : ` else ${failure}`}`;
    }
    case 'lease-grant':
      return `lease-grant ${request.ttlSec} s`;
    case 'lease-revoke':
    case 'lease-keep-alive':
    case 'lease-time-to-live':
      return `${request.kind} ${request.leaseId}`;
    case 'compact':
      return `compact ${request.revision}`;
    case 'status':
      return request.kind;
    case 'move-leader':
      return `move-leader ${request.target}`;
  }
}

/** A response in one line, such as `revision 7: a = "x" @5`. */
export function describeOutcome(outcome: Outcome | undefined): string {
  if (outcome === undefined) return 'no answer';
  if (outcome.kind === 'error') return `${outcome.code}: ${outcome.text}`;
  const { revision } = outcome.header;
  const head = revision > 0 ? `revision ${revision}` : 'ok';
  const shown = describeBody(outcome);
  return shown === '' ? head : `${head}: ${shown}`;
}

function describeBody(outcome: Outcome): string {
  switch (outcome.kind) {
    case 'range':
      return outcome.kvs.length === 0 ? `${outcome.count} keys` : describeKeys(outcome.kvs);
    case 'delete-range':
      return `${outcome.deleted} deleted`;
    case 'put':
      return outcome.previous === undefined ? '' : `before: ${describeKeys([outcome.previous])}`;
    case 'txn':
      return [outcome.succeeded ? 'succeeded' : 'failed', ...outcome.responses.map(describeBody)]
        .filter((part) => part !== '')
        .join('; ');
    default:
      return '';
  }
}

/** Like `describeRequest`, but with every option: `range a..b (limit 1, serializable)`. */
export function describeInFull(request: Request): string {
  if (request.kind === 'lease-grant' && request.leaseId)
    return `${describeRequest(request)} (leaseId ${request.leaseId})`;
  return describeRequest(request, (operation) => `${describeBriefly(operation)}${describeOptions(operation)}`);
}

/** What a request or a watch sets besides its keys and its value, in parentheses; empty if nothing. */
export function describeOptions(request: object): string {
  const options = Object.entries(request)
    .filter(([name, value]) => value && !['kind', 'key', 'rangeEnd', 'value'].includes(name))
    .map(([name, value]) => (value === true ? name : `${name} ${value}`));
  return options.length === 0 ? '' : ` (${options.join(', ')})`;
}

/** `a` or `a..b`. */
export function describeRange({ key, rangeEnd }: KeyRange): string {
  return (rangeEnd ? [key, rangeEnd] : [key]).map((each) => JSON.stringify(each).slice(1, -1)).join('..');
}

function describeBriefly(operation: TxnOperation): string {
  const { kind, key } = operation;
  if (operation.kind === 'put') return `put ${key} = ${quote(operation.value.text)}`;
  return `${kind} ${describeRange(operation)}`;
}

const MAX_KEYS = 3;

/** Such as `a = "x" @5, b = "y" @3`. */
export function describeKeys(kvs: readonly KeyValue[]): string {
  const shown = kvs.slice(0, MAX_KEYS).map(({ key, value, modRevision, version }) => {
    return `${key} = ${quote(value.text)} ${modRevision > 0 ? `@${modRevision}` : `version ${version}`}`;
  });
  if (kvs.length > MAX_KEYS) shown.push(`and ${kvs.length - MAX_KEYS} more`);
  return shown.join(', ');
}

/** A text in quotation marks, shortened if it is long. */
export function quote(text: string): string {
  return JSON.stringify(text.length > 40 ? `${text.slice(0, 40)}...` : text);
}
