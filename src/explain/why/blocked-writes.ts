import { countWord } from '../../words/number.js';
import { lastUntil, valueAt } from '../recording/lookup.js';
import { type Recording, ROLES } from '../recording/recording.js';
import { type FaultSpan, faultSpans } from './fault-spans.js';

/** What etcd answers to writes while its alarm NOSPACE is raised. */
const NO_SPACE = /database space exceeded/;

/** A time in which writes were refused because the databases were full. */
interface RefusedWrites {
  readonly fromUs: number;
  readonly toUs: number;
  readonly count: number;
  /** Whether a request of the same kind succeeded afterwards. */
  readonly isOver: boolean;
}

/** From the first refusal to the last one; undefined without any. */
export function refusedWritesOf({ requests }: Pick<Recording, 'requests'>): RefusedWrites | undefined {
  const { endedUs, error, kind } = requests.columns;
  const isNoSpace = requests.errors.map((text) => NO_SPACE.test(text));
  if (!isNoSpace.includes(true)) return undefined;
  let [fromUs, toUs, count] = [Number.POSITIVE_INFINITY, 0, 0];
  const kinds = new Set<number>();
  for (let row = 0; row < error.length; row++) {
    if (isNoSpace[error[row]!] !== true) continue;
    fromUs = Math.min(fromUs, endedUs[row]!);
    toUs = Math.max(toUs, endedUs[row]!);
    kinds.add(kind[row]!);
    count++;
  }
  const isOver = endedUs.some((atUs, row) => atUs > toUs && error[row] === -1 && kinds.has(kind[row]!));
  return { fromUs, toUs, count, isOver };
}

/** A time from which on a leader can store nothing, since too few members answer it. */
interface StuckWrites {
  readonly atUs: number;
  /** `Writes wait: m1 still leads, but two of three members are missing, and a write needs a majority.` */
  readonly text: string;
}

/** Faults after which a member may answer nobody. */
export const SILENCING = new Set(['crash', 'torn-write', 'failing-disk', 'pause', 'partition', 'power-off']);

/** The members that count for a majority at this time: no spares that have never run, and no learners. */
export function votersAt({ members, states }: Recording, atUs: number): readonly string[] {
  return members.filter((_, i) => {
    const { atUs: times, values } = states[i]!.role;
    const last = values.subarray(0, lastUntil(times, atUs) + 1).findLast((role) => ROLES[role] !== 'down');
    return last !== undefined && ROLES[last] !== 'learner';
  });
}

/** Those of them that answered nobody. */
export function silencedAt(recording: Recording, atUs: number): readonly string[] {
  const faults = faultSpans(recording.moments).filter(({ fault }) => SILENCING.has(fault));
  return votersAt(recording, atUs).filter((name) =>
    faults.some(
      (each) => each.member === name && each.fromUs <= atUs && atUs < each.toUs && !isHeard(recording, each, atUs),
    ),
  );
}

/** Members send each other something within this time, µs. */
const NEAR_US = 500_000;

/** A member may be cut off from the clients alone. Then the others still hear from it. */
function isHeard(
  { members, messages, moments }: Recording,
  { fault, member, fromUs, toUs }: FaultSpan,
  atUs: number,
): boolean {
  if (fault !== 'partition') return false;
  const { sentUs, arrivedUs, from, to } = messages.columns;
  const cutOff = faultSpans(moments).filter((each) => each.fault === fault && each.fromUs <= atUs && atUs < each.toUs);
  const endUs = Math.min(toUs, atUs + NEAR_US);
  for (let row = lastUntil(sentUs, Math.max(fromUs, atUs - NEAR_US)) + 1; sentUs[row]! < endUs; row++) {
    const isOutside = cutOff.every((each) => each.member !== members[to[row]!]);
    if (members[from[row]!] === member && isOutside && arrivedUs[row]! < endUs) return true;
  }
  return false;
}

/** Finds leaders that lost their majority and had writes that waited for it. */
export function stuckWritesOf(recording: Recording): readonly StuckWrites[] {
  const { members, states, startUs, endUs, moments } = recording;
  const faults = faultSpans(moments).filter(({ fault }) => SILENCING.has(fault));
  return faults.flatMap(({ fromUs, member }): readonly StuckWrites[] => {
    const missing = silencedAt(recording, fromUs);
    const voters = votersAt(recording, fromUs).length;
    const hadMajority = missing.filter((name) => name !== member).length * 2 < voters;
    const leader = states.findIndex(({ role }) => ROLES[valueAt(role, fromUs)] === 'leader');
    const name = members[leader];
    if (fromUs < startUs || name === undefined || missing.includes(name)) return [];
    if (!hadMajority || missing.length * 2 < voters) return [];
    // Writes are stuck if entries wait, and none of them is committed as long as the members are missing.
    const toUs = Math.min(endUs, ...faults.map((fault) => fault.toUs).filter((us) => us > fromUs));
    const { stored, committed } = states[leader]!;
    const isStuck = valueAt(stored, toUs - 1) > valueAt(committed, toUs - 1);
    if (!isStuck) return [];
    const lost = `${countWord(missing.length)} of ${countWord(voters)} members ${missing.length === 1 ? 'is' : 'are'} missing`;
    return [{ atUs: fromUs, text: `Writes wait: ${name} still leads, but ${lost}, and a write needs a majority.` }];
  });
}
