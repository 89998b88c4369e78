/*
 * Fills in the fields that a JSON history may leave out, in place. json-format.ts calls it before it validates an element, so anything
 * may be malformed here, and is then left for the validation to report.
 *
 * A list that is left out is empty. What is left out of a key is unknown, and is not judged.
 */

import { isObject } from '../../engine/shape.ts';
import { UNKNOWN, UNKNOWN_VALUE } from './recorded-operation.ts';

type Json = Record<string, unknown>;

export function completeOperation({ request, outcome }: Json): void {
  if (!isObject(request)) return;
  completeRequest(request);
  if (isObject(outcome)) completeOutcome(outcome, request);
}

/** @param name for a watch that has none */
export function completeWatch(watch: Json, name: string): void {
  fill(watch, { name });
  for (const observation of objectsIn(watch['observations'])) {
    fill(observation, { atUs: 0 });
    if (observation['kind'] === 'canceled') fill(observation, { compactRevision: 0 });
    if (observation['kind'] === 'events') fill(observation, { revision: 0 });
    for (const { kv, previous } of objectsIn(observation['events'])) {
      completeKeys([kv, previous]);
      if (previous !== undefined) fill(watch, { previousKv: true });
    }
  }
}

function completeRequest(request: Json): void {
  completeValue(request['value']);
  if (request['kind'] !== 'txn') return;
  fill(request, { compares: [], success: [], failure: [] });
  for (const { value } of [...objectsIn(request['success']), ...objectsIn(request['failure'])]) completeValue(value);
}

function completeOutcome(outcome: Json, request: Json): void {
  const { kind, kvs = [] } = outcome;
  fill(outcome, kind === 'error' ? { code: 'Unknown', text: '' } : { header: {} });
  for (const header of objectsIn(outcome['header'])) fill(header, { member: '', revision: 0, raftTerm: 0 });
  completeKeys(kvs);
  completeKeys(outcome['previous']);
  if (kind === 'delete-range') fill(outcome, { previous: [] });
  if (kind === 'status') fill(outcome, { raftIndex: 0, raftAppliedIndex: 0 });
  if (kind === 'lease') {
    fill(outcome, {
      leaseId: request['leaseId'] || undefined,
      ttlSec: request['kind'] === 'lease-keep-alive' ? undefined : (request['ttlSec'] ?? 0),
    });
  }
  if (kind === 'range') {
    fill(outcome, { kvs, count: UNKNOWN });
    fill(outcome, { more: !request['countOnly'] && objectsIn(kvs).length < Number(outcome['count']) });
  }
  if (kind === 'txn') {
    fill(outcome, { responses: [] });
    const branch = objectsIn(request[outcome['succeeded'] ? 'success' : 'failure']);
    for (const [i, response] of objectsIn(outcome['responses']).entries()) completeOutcome(response, branch[i] ?? {});
  }
}

function completeKeys(kvs: unknown): void {
  for (const kv of objectsIn(kvs)) {
    completeValue(kv['value']);
    fill(kv, {
      value: UNKNOWN_VALUE,
      createRevision: UNKNOWN,
      modRevision: UNKNOWN,
      version: UNKNOWN,
      leaseId: UNKNOWN,
    });
  }
}

function completeValue(value: unknown): void {
  if (isObject(value) && typeof value['text'] === 'string') fill(value, { sizeBytes: value['text'].length });
}

function fill(object: Json, defaults: Json): void {
  for (const name in defaults) object[name] ??= defaults[name];
}

/** The objects of a list, or the value itself if it is an object. */
function objectsIn(value: unknown): Json[] {
  return [value].flat().filter(isObject);
}
