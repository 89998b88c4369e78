import type { FaultConfig } from '../../model/faults/index.js';
import type { Schedule } from '../../run/schedules/schedule.js';
import type { ResolvedScenario } from '../../scenario/config.js';
import type { Condition, MemberScene } from './scene.js';
import type { WayPoint } from './ways.js';

/** A connection between two members, or between an apiserver and a member. */
export interface Link {
  readonly from: WayPoint;
  readonly to: WayPoint;
  /** `idle`: one of its ends does nothing. `cut`: the network loses what is sent on it, in one direction or in both. */
  readonly state: 'up' | 'idle' | 'cut';
  /** Whether it is one of many that do not lead to a leader. */
  readonly isMinor: boolean;
}

/** A run, as far as it says what its faults cut. */
export interface FaultyRun {
  readonly settings: ResolvedScenario;
  readonly recording: { readonly startUs: number; readonly members: readonly string[] };
  /** A run of `check` has its faults here. */
  readonly schedule?: { readonly schedule: Schedule };
}

/** With more members than this, only the leader's links are drawn, and those that are cut. */
const MOST_LINKED = 5;

/** @param clients how many apiservers stand on hosts of their own */
export function linksOf(run: FaultyRun, members: readonly MemberScene[], clients: number): readonly Link[] {
  const cuts = members.flatMap(({ conditions }) => conditions.flatMap((condition) => cutOf(condition, run)));
  const isStopped = members.map(
    ({ role, conditions }) => role === 'down' || conditions.some(({ fault }) => fault === 'pause'),
  );
  const member = (number: number): WayPoint => ({ kind: 'member', number });
  const parts = (one: number, other: number): boolean =>
    cuts.some(({ target, peers }) => target === one && (peers === 'all' || peers === other));
  const isCrowd = members.length > 3;
  const links: Link[] = [];
  for (const i of members.keys()) {
    for (let j = i + 1; j < members.length; j++) {
      const state = isStopped[i] || isStopped[j] ? 'idle' : parts(i, j) || parts(j, i) ? 'cut' : 'up';
      const leads = members[i]!.role === 'leader' || members[j]!.role === 'leader';
      if (members.length <= MOST_LINKED || leads || state === 'cut')
        links.push({ from: member(i), to: member(j), state, isMinor: isCrowd && !leads });
    }
    const state = isStopped[i] ? 'idle' : cuts.some((cut) => cut.target === i && cut.clients) ? 'cut' : 'up';
    for (let number = 0; number < clients; number++)
      links.push({
        from: { kind: 'client', number },
        to: member(i),
        state,
        isMinor: isCrowd && members[i]!.role !== 'leader',
      });
  }
  return links;
}

/** Whom a fault takes away from the member that it struck. */
interface Cut {
  readonly target: number;
  readonly peers: 'all' | 'none' | number;
  readonly clients: boolean;
}

function cutOf(condition: Condition, run: FaultyRun): readonly Cut[] {
  const { fault, member: target } = condition;
  if (fault === 'partition') {
    const from = optionsOf(condition, run)['from'] ?? 'peers';
    return [{ target, peers: from === 'clients' ? 'none' : 'all', clients: from !== 'peers' }];
  }
  if (fault !== 'cut-link') return [];
  const { members } = run.recording;
  const named = members.indexOf(String(optionsOf(condition, run)['peer']));
  return [{ target, peers: named < 0 ? (target + 1) % members.length : named, clients: false }];
}

/** The options of the fault behind a condition. Of several faults of its kind, it is the one that struck then. */
function optionsOf(
  { fault, member, fromUs }: Condition,
  { settings, recording, schedule }: FaultyRun,
): FaultConfig['options'] {
  const steps = (schedule?.schedule.steps ?? []).flatMap((step) =>
    step.kind === 'fault'
      ? [{ ...step, atUs: step.atMs * 1000, everyUs: 0, options: step.lasting ? {} : step.options }]
      : [],
  );
  const name = recording.members[member];
  const alike = [...settings.faults, ...steps].filter(
    ({ action, target }) => action === fault && (target === name || !recording.members.includes(target)),
  );
  const struck = alike.find(({ atUs, everyUs }) => {
    const sinceUs = fromUs - recording.startUs - atUs;
    return everyUs > 0 ? sinceUs >= 0 && sinceUs % everyUs === 0 : sinceUs === 0;
  });
  return (struck ?? alike[0])?.options ?? {};
}
