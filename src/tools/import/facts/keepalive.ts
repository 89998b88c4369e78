/*
 * Gives the clients of an imported cluster the keepalive pings of Kubernetes' API servers, if the sources show Kubernetes. Other clients
 * send none by default. Without pings, a client keeps using a member that has lost power for about 16 minutes.
 */

import { ETCD_KEEPALIVE } from '../../../model/workload/apiserver/client-settings.ts';
import { type Annotated, derived } from '../annotated.ts';
import type { MeasuredMember } from '../members.ts';
import { inputsOfKind, type ParsedInput } from '../parsed-input.ts';
import { setupsOf } from '../settings/setups.ts';
import { distributionEvidence } from './distribution.ts';
import { topologyOf } from './topology.ts';

/** The keepalive settings for the section `client`; empty if nothing shows Kubernetes. */
export function keepaliveOf(
  members: readonly MeasuredMember[],
  parsedInputs: readonly ParsedInput[],
): Readonly<Record<string, Annotated>> {
  const showsKubernetes =
    parsedInputs.some(({ kind }) => kind === 'etcd-servers' || kind === 'apiserver-scrape') ||
    distributionEvidence(setupsOf(inputsOfKind(parsedInputs, 'settings'))).length > 0 ||
    topologyOf(members, parsedInputs).topology !== undefined;
  if (!showsKubernetes) return {};
  const setting = (us: number): Annotated => derived(`${us / 1e6}s`, "as in Kubernetes' API servers");
  return {
    'keepalive-time': setting(ETCD_KEEPALIVE.keepaliveTimeUs),
    'keepalive-timeout': setting(ETCD_KEEPALIVE.keepaliveTimeoutUs),
  };
}
