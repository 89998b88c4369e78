/*
 * The schema of an etcd request, built from the validators of engine/shape.ts. `count` is a non-negative integer, `words` an enum,
 * `fitting` a custom condition, and `oneOf` a union selected by `kind`. A field whose name ends in `?` is optional.
 */
import { count, type Fields, fitting, flag, list, object, oneOf, text, words } from '../../engine/shape.ts';

/** An object that rejects unknown fields, so that a misspelt option of a request is not ignored. */
const closed = <const Of extends Fields>(fields: Of) => object(fields, true);

const value = closed({ text, sizeBytes: count });
const range = closed({
  key: text,
  'rangeEnd?': text,
  'limit?': count,
  'revision?': count,
  'countOnly?': flag,
  'keysOnly?': flag,
  'serializable?': flag,
  'streamed?': flag,
});
const put = closed({ key: text, value, 'leaseId?': count, 'previousKv?': flag });
const deleteRange = closed({ key: text, 'rangeEnd?': text, 'previousKv?': flag });
const operations = list(oneOf({ range, put, 'delete-range': deleteRange }));
const operand = fitting<number | string>(
  'a number or a text',
  (value) => typeof value === 'string' || Number.isFinite(value),
);
const compare = closed({
  key: text,
  target: words(['version', 'create', 'mod', 'value', 'lease']),
  result: words(['=', '!=', '<', '>']),
  operand,
});
const ofLease = closed({ leaseId: count });

/** Validates a request that comes from outside: from a plug-in, or in a recorded history. */
export const requestShape = oneOf({
  range,
  put,
  'delete-range': deleteRange,
  txn: closed({ compares: list(compare), success: operations, failure: operations }),
  compact: closed({ revision: count }),
  'lease-grant': closed({ ttlSec: count, 'leaseId?': count }),
  'lease-revoke': ofLease,
  'lease-keep-alive': ofLease,
  'lease-time-to-live': ofLease,
  status: closed({}),
  'move-leader': closed({ target: text }),
});
