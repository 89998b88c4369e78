/*
 * Checks a scenario's `client` section. `data` is the scenario as written, `file` has its parsed values, and `add` reports a
 * problem.
 */

import { MIN_KEEPALIVE_US } from '../model/client/release.ts';
import { durationText } from '../words/duration.ts';
import { type CheckContext, checkName } from './check-context.ts';
import { type KeyPath, valueAt } from './path.ts';

const PATH: KeyPath = ['client', 'endpoints'];

/** Checks that the endpoints are distinct members, and include every member that the balancer or workload names. */
export function checkEndpoints(context: CheckContext): void {
  const { file, data, members, add } = context;
  const { endpoints, balancer } = file.client ?? {};
  if (endpoints === undefined || members === undefined) return;
  const known = members.map(({ name }) => name);
  for (const [i, name] of endpoints.entries()) {
    const path = Array.isArray(valueAt(data, PATH)) ? [...PATH, i] : PATH;
    if (checkName(context, { path, name, what: 'member', known }) && endpoints.indexOf(name) < i) {
      add({ path, message: `expected each endpoint once, found "${name}" a second time`, hint: 'remove one' });
    }
  }
  const memberReferences: readonly (readonly [KeyPath, unknown])[] = [
    [['client', 'balancer', 'to'], balancer?.options['to']],
    [['workload', 'endpoints'], file.workload?.options?.['endpoints']],
  ];
  for (const [path, names] of memberReferences) {
    const missing = known.find((name) => [names].flat().includes(name) && !endpoints.includes(name));
    if (missing === undefined) continue;
    const message = `expected one of client.endpoints (${endpoints.join(', ')}), found ${missing}`;
    add({ path, message, hint: `add ${missing} to client.endpoints` });
  }
}

export function checkKeepalive({ file, add }: CheckContext): void {
  const { keepaliveTimeUs = 0 } = file.client ?? {};
  if (keepaliveTimeUs === 0 || keepaliveTimeUs >= MIN_KEEPALIVE_US) return;
  const message = `${durationText(keepaliveTimeUs)} is raised to ${durationText(MIN_KEEPALIVE_US)}, gRPC's minimum`;
  add({
    path: ['client', 'keepalive-time'],
    message,
    hint: 'keepalive-timeout has no minimum',
    isWarning: true,
    isCorrected: true,
  });
}
