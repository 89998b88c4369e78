/*
 * The part of a verdict that points to etcd's *slow return*: in some patch releases, a member's streams from its peers stay
 * silent long after a partition has ended (docs/reference/versions.md).
 *
 * Example: "Requests were affected until 26 s after the network had healed. etcd 3.5.36 can be that slow to reconnect to its
 * peers; 3.5.37 has a fix."
 */

import { max } from 'd3-array';
import type { Damage, DamageKind } from '../../analysis/judging/experiments/damage.ts';
import { ETCD_RELEASES, fullVersionOf, timesOutStreamReads } from '../../model/etcd/release.ts';
import type { FaultEffect } from '../../model/faults/index.ts';
import { faultSpans } from '../../run/recording/fault-spans.ts';
import { durationText } from '../../words/duration.ts';
import type { SummarizedRun } from './answer.ts';

const DROPS_PEER_PACKETS: readonly FaultEffect[] = ['no-peers', 'no-network', 'no-link'];
const AFFECTS_REQUESTS: readonly DamageKind[] = ['outage', 'failed'];
/** Releases with the fix can take this long too: it is their read timeout. */
const USUAL_RETURN_US = 5_000_000;

/** Empty unless a member's release lacks the fix, and damage has outlasted a partition while no other fault was active. */
export function slowReturnText({ settings, summary }: SummarizedRun, damages: readonly Damage[]): string {
  const unfixed = settings.cluster.members.find((member) => !timesOutStreamReads(member));
  if (unfixed === undefined) return '';

  const spans = faultSpans(summary.moments);
  const delaysUs: number[] = [];
  for (const { fromUs, toUs } of damages.filter(({ kind }) => AFFECTS_REQUESTS.includes(kind))) {
    const overlapping = spans.filter((span) => span.fromUs < toUs && span.toUs > fromUs);
    const last = overlapping.toSorted((a, b) => a.toUs - b.toUs).at(-1);
    if (last !== undefined && DROPS_PEER_PACKETS.includes(last.effect)) delaysUs.push(toUs - last.toUs);
  }
  const delayUs = max(delaysUs) ?? 0;
  if (delayUs <= USUAL_RETURN_US) return '';

  const fixed = `${unfixed.version}.${ETCD_RELEASES[unfixed.version].timesOutStreamReadsSince}`;
  return (
    `Requests were affected until ${durationText(delayUs)} after the network had healed. ` +
    `etcd ${fullVersionOf(unfixed)} can be that slow to reconnect to its peers; ${fixed} has a fix.`
  );
}
