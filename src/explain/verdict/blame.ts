import { faults as knownFaults } from '../../model/faults/index.js';
import { valueAt } from '../recording/lookup.js';
import { ROLES } from '../recording/recording.js';
import type { FaultSpan } from '../why/fault-spans.js';
import { forwardedTo, type Harm } from '../why/harm.js';
import { type Facts, needsMajority } from './facts.js';

/** What one fault did to the clients. Strikes of the same kind that begin together count as one, and so do repetitions. */
export interface Cause {
  /** Its first strike. */
  readonly fault: FaultSpan;
  readonly harms: readonly Harm[];
  /** All damage that it did, in µs of waiting. */
  readonly cost: number;
}

/** Who is to blame for what the clients suffered. */
export interface Blame {
  /** Faults that did damage worth a word, the worst first. */
  readonly causes: readonly Cause[];
  /** The others that did some. */
  readonly minor: readonly Cause[];
  /** What no fault explains, if that is a large part of the damage. */
  readonly unexplained: readonly Harm[];
  /** Faults that did none, and changed nothing for those that did. */
  readonly harmless: readonly FaultSpan[];
  /** Share of the damage that fits several faults about as well, and these faults. */
  readonly doubt: number;
  readonly suspects: readonly FaultSpan[];
}

/** Faults of one kind that begin this close together belong together, µs. */
export const TOGETHER_US = 1_000_000;
/** A failed request costs its client as much as a wait of this length, since somebody has to send it again, µs. */
const FAILURE_US = 1_000_000;
/** A connection to a member that dies breaks within this time, µs. */
const AT_ONCE_US = 200_000;
/** Clients connect again, and work through what has piled up, µs. */
const ECHO_US = 2_000_000;
/** Clients try a member again within this time, µs. */
const AVOIDED_US = 6_000_000;
/** An election that comes this long after a fault has other reasons, µs. */
const ELECTION_US = 10_000_000;
/** Shares of the damage: from here on a cause is named, and up to here a fault did no harm. */
const NAMED_SHARE = 0.15;
const HARMLESS_SHARE = 0.02;
/** From here on, it is worth looking for a cause that is not a fault. */
const UNEXPLAINED_SHARE = 0.3;
/** Many requests that suffered a little are worth a word, too. */
const NAMED_COUNT = 0.3;

/** How well a fault explains a request: at a member that the request did not need, hardly at all. */
const ELSEWHERE = 0.02;
/** A member that is there but slow explains less than one that is gone. */
const DISTURBED = 0.3;
/** The second best explanation is in doubt with the best one from this share on. */
const RIVAL = 0.5;

/** A strike with what does not depend on the request. */
interface Suspect {
  readonly span: FaultSpan;
  /** Until when clients feel it. */
  readonly untilUs: number;
  readonly power: number;
  /** Until when the cluster had no other leader than the struck member; 0 if that did not lead. */
  readonly missedUntilUs: number;
}

/** The damage in µs of waiting. */
export function costOf(harms: readonly Harm[]): number {
  return harms.reduce((sum, { lostUs, kind }) => sum + lostUs + (kind === 'slow' ? 0 : FAILURE_US), 0);
}

const known = new WeakMap<Facts, Blame>();

/** Who is to blame for everything that the clients of a run suffered. */
export function blameOf(facts: Facts): Blame {
  const found = known.get(facts) ?? blameFor(facts, facts.harms);
  known.set(facts, found);
  return found;
}

/** Adds up what each fault did: a request suffered from the fault that lasted at a member that it needed, while it waited. */
export function blameFor(facts: Facts, harms: readonly Harm[]): Blame {
  const groups = groupsOf(facts).map((spans) => spans.map((span) => suspect(facts, span)));
  const bills = groups.map(() => ({ cost: 0, harms: [] as Harm[] }));
  const suspects = new Set<FaultSpan>();
  const unexplained: Harm[] = [];
  let [total, doubtful] = [0, 0];
  for (const harm of harms) {
    const cost = costOf([harm]);
    total += cost;
    const evidence = groups.map((own) => own.reduce((most, each) => Math.max(most, evidenceOf(facts, each, harm)), 0));
    const sum = evidence.reduce((all, each) => all + each, 0);
    if (sum === 0) {
      unexplained.push(harm);
      continue;
    }
    const best = evidence.indexOf(Math.max(...evidence));
    bills[best]!.harms.push(harm);
    const rivals = evidence.flatMap((each, i) => (each > RIVAL * evidence[best]! ? [i] : []));
    if (rivals.length === 1) {
      bills[best]!.cost += cost;
      continue;
    }
    // In doubt, all that fit share the bill.
    doubtful += cost;
    for (const i of rivals) {
      suspects.add(groups[i]![0]!.span);
      bills[i]!.cost += (cost * evidence[i]!) / sum;
    }
  }
  const all = groups.map(([first], i): Cause => ({ fault: first!.span, ...bills[i]! }));
  const isCause = ({ cost, harms: own }: Cause): boolean =>
    cost > 0 && (cost > NAMED_SHARE * total || own.length > NAMED_COUNT * harms.length);
  const isHarmless = ({ cost, harms: own }: Cause): boolean => cost <= HARMLESS_SHARE * total && !own.some(hasFailed);
  return {
    minor: all.filter((cause) => !isCause(cause) && !isHarmless(cause)),
    unexplained: costOf(unexplained) > UNEXPLAINED_SHARE * total ? unexplained : [],
    causes: all.filter(isCause).sort((a, b) => b.cost - a.cost),
    harmless: [
      ...all.filter((cause) => !isCause(cause) && isHarmless(cause)).map(({ fault }) => fault),
      ...grouped(facts, [...facts.acquitted]).map(([first]) => first!),
      // Who leads decides whom the next fault hurts.
    ].filter((fault) => electionAfter(facts, fault) === undefined),
    doubt: total === 0 ? 0 : doubtful / total,
    suspects: [...suspects],
  };
}

function hasFailed({ kind }: Harm): boolean {
  return kind === 'failed';
}

/** The strikes that may be to blame: without those of faults that another run has acquitted. */
function groupsOf(facts: Facts): readonly (readonly FaultSpan[])[] {
  return grouped(
    facts,
    facts.faults.filter((span) => !facts.acquitted.has(span)),
  );
}

/** Strikes of one kind that began together, or that repeat each other. */
export function grouped(facts: Facts, spans: readonly FaultSpan[]): readonly (readonly FaultSpan[])[] {
  const groups: FaultSpan[][] = [];
  for (const span of spans) {
    const place = facts.isRepeated(span) ? facts.placeOf(span) : undefined;
    const group =
      groups.find((own) => place !== undefined && own.some((each) => facts.placeOf(each) === place)) ??
      groups.find(([first]) => first!.fault === span.fault && Math.abs(first!.fromUs - span.fromUs) < TOGETHER_US);
    if (group === undefined) groups.push([span]);
    else group.push(span);
  }
  return groups;
}

function suspect(facts: Facts, span: FaultSpan): Suspect {
  const { fromUs, toUs, member, fault } = span;
  const election = electionAfter(facts, span);
  return {
    span,
    untilUs: Math.max(toUs, election?.atUs ?? 0) + ECHO_US,
    power: facts.silences(span) || BLOCKING.has(fault) ? 1 : DISTURBED,
    missedUntilUs: ledAt(facts, member, fromUs - 1) ? (election?.atUs ?? Number.POSITIVE_INFINITY) : 0,
  };
}

/** The election that a fault made necessary, if it did. */
function electionAfter(
  facts: Facts,
  { fromUs, toUs, member, fault }: FaultSpan,
): Facts['elections'][number] | undefined {
  if (!ledAt(facts, member, fromUs - 1) && !EVERYWHERE.has(fault) && fault !== 'move-leader') return undefined;
  const next = facts.elections.find(({ atUs }) => atUs > fromUs);
  return next !== undefined && next.atUs < Math.min(toUs, fromUs + ELECTION_US) + ECHO_US ? next : undefined;
}

/** How long a fault kept a request waiting, in µs, weighed by how much the request needed the member. */
function evidenceOf(facts: Facts, suspected: Suspect, { row, kind, fromUs, toUs }: Harm): number {
  const { span, untilUs } = suspected;
  const sinceUs = Math.max(fromUs, span.fromUs);
  // A client may avoid a member for long after it is back.
  const isAvoided = toUs < span.toUs + AVOIDED_US && hasSearched(facts, row) && facts.silences(span);
  const overlapUs = (isAvoided ? toUs : Math.min(toUs, untilUs)) - sinceUs;
  if (overlapUs <= 0) return 0;
  const { members, requests } = facts.recording;
  // A write that was passed on to a leader that was gone is lost, whatever happens to others while its client waits.
  const leader = kind === 'slow' ? undefined : forwardedTo(facts.recording, row);
  const passedOnUs = requests.columns.proposedUs[row]!;
  if (leader !== undefined && passedOnUs < untilUs) {
    if (members[leader] === span.member && passedOnUs > span.fromUs - AT_ONCE_US) return toUs - fromUs + FAILURE_US;
  }
  // However long it had waited before: it failed when its member was gone.
  const isCutShort = kind === 'failed' && span.fromUs >= fromUs && toUs < span.fromUs + AT_ONCE_US;
  if (isCutShort && suspected.power === 1 && members[requests.columns.member[row]!] === span.member) {
    return toUs - fromUs + FAILURE_US;
  }
  return overlapUs * weightOf(facts, suspected, { row, atUs: sinceUs });
}

/** Whether its client spent most of the wait looking for a member. */
function hasSearched({ recording }: Facts, row: number): boolean {
  const { issuedUs, sentUs, endedUs } = recording.requests.columns;
  return sentUs[row]! - issuedUs[row]! > (endedUs[row]! - issuedUs[row]!) / 2;
}

/** Operations during which a member answers nothing. */
const BLOCKING = new Set('defragment defragment-all restart rolling-restart replace-member move-leader'.split(' '));
/** What happens to all members, one after the other or at once. */
const EVERYWHERE = new Set(['defragment-all', 'rolling-restart', 'compact', 'delete-keys', 'disarm']);

/** How much a request had to wait for the member that a fault struck, 0..1. */
function weightOf(
  facts: Facts,
  { span, power, missedUntilUs }: Suspect,
  { row, atUs }: { readonly row: number; readonly atUs: number },
): number {
  const { members, requests } = facts.recording;
  const { member, kind } = requests.columns;
  // A client that has long looked for a member could have used any that it did not reach.
  if (span.fault === 'partition' && !facts.silences(span) && hasSearched(facts, row)) return 1;
  const isMajorityNeeded = needsMajority(requests.kinds[kind[row]!]!);
  // If too few of the others are well, they need each one that is not.
  const troubled = facts.faults.filter(({ fromUs, toUs }) => fromUs <= atUs && atUs < toUs).map((each) => each.member);
  if (isMajorityNeeded && troubled.includes(span.member) && areNeeded(facts, troubled, atUs)) return 1;
  // A client without a member found none that answered.
  const asked = members[member[row]!];
  const isLeader = atUs < missedUntilUs || ledAt(facts, span.member, atUs);
  const isNeeded = EVERYWHERE.has(span.fault) || asked === span.member || asked === undefined;
  return isNeeded || (isMajorityNeeded && isLeader) ? power : ELSEWHERE;
}

/** Whether the others are too few without these. */
function areNeeded(facts: Facts, members: readonly string[], atUs: number): boolean {
  const voters = facts.votersAt(atUs);
  return voters.filter((name) => members.includes(name)).length * 2 >= voters.length;
}

function ledAt({ recording }: Facts, name: string, atUs: number): boolean {
  const state = recording.states[recording.members.indexOf(name)];
  return state !== undefined && ROLES[valueAt(state.role, atUs)] === 'leader';
}

/** Whether an operator does this on purpose, and it ends by itself. */
export function endsByItself(fault: string): boolean {
  return knownFaults.some(({ name, isMomentary }) => name === fault && isMomentary === true);
}
