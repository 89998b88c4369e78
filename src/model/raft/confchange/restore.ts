import { invariant } from '../../../engine/index.ts';
import { EMPTY_CONFIGURATION, toConfState } from '../tracker/configuration.ts';
import type { ConfChangeSingle, ConfChangeType, ConfState, MemberId } from '../types.ts';
import { ascending, type ChangeContext, enterJoint, type Membership, simple } from './changer.ts';

const NOBODY: Membership = { configuration: EMPTY_CONFIGURATION, progress: new Map() };

/**
 * Builds the membership that a ConfState describes, with new progress, by applying changes to an empty membership.
 *
 * A joint state takes two steps: the outgoing voters are added one by one, then the incoming half replaces them.
 * etcd: confchange.Restore.
 *
 * @throws InvariantError if no sequence of changes leads to exactly `state`
 */
export function restore(state: ConfState, context: ChangeContext): Membership {
  const incoming = [
    ...changesOf('ConfChangeAddNode', state.voters),
    ...changesOf('ConfChangeAddLearnerNode', state.learners),
    ...changesOf('ConfChangeAddLearnerNode', state.learnersNext),
  ];
  if (state.votersOutgoing.length === 0) return checked(state, oneByOne(NOBODY, context, incoming));
  const before = oneByOne(NOBODY, context, changesOf('ConfChangeAddNode', state.votersOutgoing));
  const replacement = [...changesOf('ConfChangeRemoveNode', state.votersOutgoing), ...incoming];
  return checked(state, orThrow(enterJoint(before, context, replacement, state.autoLeave)));
}

/** Returns `membership` if it is the same as `state`, which it is not if `state` lists an id twice. */
function checked(state: ConfState, membership: Membership): Membership {
  const found = JSON.stringify({
    voters: ascending(state.voters),
    learners: ascending(state.learners),
    votersOutgoing: ascending(state.votersOutgoing),
    learnersNext: ascending(state.learnersNext),
    autoLeave: state.autoLeave,
  });
  const reached = JSON.stringify(toConfState(membership.configuration));
  invariant(found === reached, 'a configuration state restored is another one', { found, reached });
  return membership;
}

function oneByOne(from: Membership, context: ChangeContext, changes: readonly ConfChangeSingle[]): Membership {
  let membership = from;
  for (const change of changes) membership = orThrow(simple(membership, context, [change]));
  return membership;
}

function changesOf(type: ConfChangeType, ids: readonly MemberId[]): ConfChangeSingle[] {
  return ids.map((nodeId) => ({ type, nodeId }));
}

function orThrow(result: Membership | string): Membership {
  invariant(typeof result !== 'string', `a configuration state cannot be restored: ${String(result)}`, {});
  return result;
}
