/*
 * The plan of a *walk*: a run in which `etcdsim check` drives Raft alone with random *moves*, each of any number of steps
 * (random-walk.ts). A walk may end with *healing*, a phase without faults that checks liveness. The search varies walks that
 * have reached a rare state.
 *
 * A walk draws its steps as it goes, so its plan is only a cluster and a seed. A variation repeats the walk up to a moment, and takes
 * a *turn* there: from then on it draws with another seed. A variation of a variation has several turns.
 *
 * Example: at step 212 of a walk, m3 campaigns while it installs a snapshot. A variation with the turn { atMs: 212, member: 3, moves: 30 }
 * repeats those 212 steps, does something to m3, makes 30 other moves, and may then heal the cluster.
 */

import type { Stream } from '../../engine/index.ts';
import type { Example } from '../steering/rarity.ts';
import { drawMembersLeftDown } from './random-cluster.ts';
import { type CoreSchedule, withHealing, withoutHealing } from './schedule.ts';

export interface Turn {
  /** The turn is taken after the move that reaches this step. */
  readonly atMs: number;
  /** The id of the member that was in the rare situation. */
  readonly member: number;
  readonly seed: number;
  /** How many moves follow, unless a later turn comes first. */
  readonly moves: number;
}

export interface WalkPlan {
  /** The cluster's settings and the seed. The list of steps is empty. */
  readonly schedule: CoreSchedule;
  readonly turns: readonly Turn[];
}

/** How many moves a variation makes after its turn. */
const MOVES_AFTER_TURN = [0, 10, 40, 150, 400];
/** After no more moves than this, the cluster is still close to the rare state. */
const FEW_MOVES = 40;

export function varyWalk(draws: Stream, { run: original, moment }: Example<WalkPlan>): WalkPlan {
  const { atMs, member } = moment;
  const moves = draws.pickFrom(MOVES_AFTER_TURN);
  const turns = [...original.turns.filter((turn) => turn.atMs < atMs), { atMs, member, seed: draws.below(1e9), moves }];

  // Healing shows whether the cluster is stuck in the rare state, so a variation that stays close to that state always heals.
  const unhealed = withoutHealing(original.schedule);
  if (unhealed.isOnlyCompared || !(moves <= FEW_MOVES || draws.chance(0.25))) return { schedule: unhealed, turns };
  return { schedule: withHealing(unhealed, drawMembersLeftDown(draws, unhealed.settings)), turns };
}
