/*
 * Finds out whether clients recover late from a drill only because they send no keepalive pings. clientv3 sends none by default, and
 * then keeps using a member that has gone silent until TCP gives up, after about 16 minutes.
 *
 * The drill itself always uses the scenario's own clients. Its slowest run is then repeated with the pings of an API server.
 */

import { ETCD_KEEPALIVE } from '../../model/workload/apiserver/client-settings.ts';
import type { DrillImpact } from '../../run/impact/impact.ts';
import { asSettings } from '../../scenario/change.ts';
import { durationText } from '../../words/duration.ts';
import { listed } from '../../words/list.ts';
import type { SteadyScenario } from './drill.ts';
import type { DrillPlan } from './plan.ts';

const PINGS = asSettings({
  'client.keepalive-time': `${ETCD_KEEPALIVE.keepaliveTimeUs / 1e6}s`,
  'client.keepalive-timeout': `${ETCD_KEEPALIVE.keepaliveTimeoutUs / 1e6}s`,
});

/** Pings are worth mentioning if they save this much of the recovery. They cannot help sooner than their timeout. */
const MIN_SAVING_SEC = ETCD_KEEPALIVE.keepaliveTimeoutUs / 1e6;

/** The time to recover, or its lower bound, s. */
export function troubleSecOf({ recoverySec, troubleSec = 0 }: DrillImpact): number {
  return recoverySec ?? troubleSec;
}

/** Whether it is worth repeating a run with pings. */
export function mayLackPings({ client, workload }: SteadyScenario, plan: DrillPlan, impact: DrillImpact): boolean {
  // An API server always sends pings.
  const hasPings = workload.kind === 'kubernetes' || client.keepaliveTimeUs > 0;
  return !hasPings && plan.isSilent === true && troubleSecOf(impact) > MIN_SAVING_SEC;
}

/** The same run with pings. It goes on until the clients have had to send one, since only then do they find a dead connection. */
export function withPings(plan: DrillPlan): DrillPlan {
  const { set, earliestEnd: end } = plan;
  const earliestEnd = end && { ...end, afterUs: end.afterUs + ETCD_KEEPALIVE.keepaliveTimeUs };
  return { ...plan, set: [...set, ...PINGS], earliestEnd };
}

/** The time to recover with pings, s; undefined unless it is much shorter than without them. */
export function recoveryWithPings({ recoverySec }: DrillImpact, without: DrillImpact): number | undefined {
  return recoverySec !== undefined && troubleSecOf(without) - recoverySec >= MIN_SAVING_SEC ? recoverySec : undefined;
}

/** Names the failures from which clients recover late, and the settings that help; empty if there is none. */
export function pingsText(
  rows: readonly { readonly plan: DrillPlan; readonly withPingsSec?: number | undefined }[],
): string {
  const late = rows.filter(({ withPingsSec }) => withPingsSec !== undefined);
  if (late.length === 0) return '';
  const times = listed(late.map(({ withPingsSec }) => durationText(1e6 * withPingsSec!)));
  return (
    `The clients send no keepalive pings, so they recover late from ${listed(late.map(({ plan }) => plan.noun))}. ` +
    `With ${listed(PINGS.map(({ path, value }) => `${path}=${value}`))}, the slowest run recovers after ${times}.`
  );
}
