/* Reads the API calls of a trial from the API servers' audit log, and gives callers, verbs and resources the model's names. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nowUs } from '../../src/tools/verify/real/clock.ts';
import type { CommandLine } from '../../src/tools/verify/real/processes.ts';
import type { ApiCall } from './metrics.ts';

const POLICY = {
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  omitStages: ['RequestReceived', 'ResponseStarted'],
  rules: [{ level: 'Metadata' }],
};

/** The resources that have another name in etcd's keys. */
const STORED_AS: Readonly<Record<string, string>> = {
  services: 'services/specs',
  endpoints: 'services/endpoints',
  nodes: 'minions',
};

interface AuditEvent {
  readonly requestReceivedTimestamp: string;
  readonly verb: string;
  readonly user: { readonly username: string };
  readonly objectRef?: { readonly resource: string; readonly subresource?: string };
}

/** Creates the policy and an empty log, to which all API servers append. @returns their flags */
export function prepareAuditLog(folder: string): CommandLine {
  const [policy, log] = [join(folder, 'audit-policy.json'), join(folder, 'audit.log')];
  writeFileSync(policy, JSON.stringify(POLICY));
  writeFileSync(log, '');
  return [`--audit-policy-file=${policy}`, `--audit-log-path=${log}`, '--audit-log-maxsize=10000'];
}

/** All calls that have ended, except for watches. */
export function readAuditLog(folder: string): readonly ApiCall[] {
  const clockOffsetUs = nowUs() - 1000 * Date.now();
  const calls: ApiCall[] = [];
  for (const line of readFileSync(join(folder, 'audit.log'), 'utf8').split('\n').slice(0, -1)) {
    const { requestReceivedTimestamp, verb, user, objectRef }: AuditEvent = JSON.parse(line);
    if (objectRef === undefined || verb === 'watch') continue;
    const { resource, subresource } = objectRef;
    calls.push({
      atUs: 1000 * Date.parse(requestReceivedTimestamp) + clockOffsetUs,
      caller: user.username.startsWith('system:node:') ? 'kubelet' : user.username.split(':').at(-1)!,
      // The model has one verb for every change to an existing object.
      verb: verb === 'patch' || subresource === 'binding' ? 'update' : verb,
      resource: STORED_AS[resource] ?? resource,
    });
  }
  return calls;
}
