import { sentences } from '../../words/list.js';
import type { FaultSpan } from '../why/fault-spans.js';
import * as say from '../words/cause-words.js';
import { backgroundCause } from './background.js';
import { blameFor, blameOf, type Cause, endsByItself, grouped, TOGETHER_US } from './blame.js';
import type { Facts, Outage } from './facts.js';

/** Clients that need this much longer than the cluster are worth a sentence, µs. */
const LAG_US = 500_000;
/** So many faults are named one by one. */
const MOST_NAMED = 2;

/**
 * Why an outage began and how it ended, and what else did damage: `m1 was killed at 10 s; m3 was elected 1.4 s later.`
 *
 * @param detail stands before the other faults
 */
export function causeOfOutage(facts: Facts, outage: Outage, detail = ''): string {
  const { fromUs, toUs } = outage;
  const fault = faultBehind(facts, outage);
  const missing = missingMajority(facts, (fromUs + toUs) / 2);
  if (fault === undefined) return sentences(missing ?? backgroundCause(facts), detail);
  if (missing === undefined) {
    return sentences(
      endOfOutage(facts, outage, fault),
      againText(facts, fault),
      detail,
      otherCauses(facts, [fault], outage),
    );
  }
  const told = faultsOfMissing(facts, (fromUs + toUs) / 2, fault);
  const struck = told.map((each) => say.struck(strikesOf(facts, each)));
  return sentences(...struck, missing, againText(facts, fault), detail, otherCauses(facts, told, outage));
}

function endOfOutage(facts: Facts, { fromUs, toUs, isOver }: Outage, fault: FaultSpan): string {
  // An election before the fault has nothing to do with it.
  const elected = facts.elections.findLast(({ atUs }) => atUs > Math.max(fromUs, fault.fromUs) && atUs <= toUs);
  const readyUs = elected?.atUs ?? fault.toUs;
  const lagUs = toUs - readyUs;
  const isLate = isOver && lagUs > LAG_US && lagUs > (readyUs - fault.fromUs) / 2;
  const strikes = strikesOf(facts, fault);
  return sentences(
    elected === undefined ? say.lasted(strikes) : say.struckAndElected(strikes, elected.leader, readyUs - fault.fromUs),
    isLate ? say.clientsLagged(lagUs) : '',
  );
}

/** One strike for each group of those that kept members away at that time, in their order. */
export function faultsOfMissing(facts: Facts, atUs: number, otherwise: FaultSpan): readonly FaultSpan[] {
  const lost = facts.lostAt(atUs);
  const lasting = facts.faults.filter(
    (each) => lost.includes(each.member) && each.fromUs <= atUs && atUs < each.toUs && facts.silences(each),
  );
  const firsts = lasting.filter((each, i) => !lasting.slice(0, i).some((other) => areTogether(each, other)));
  return firsts.length === 0 ? [otherwise] : firsts;
}

function againText(facts: Facts, fault: FaultSpan): string {
  return say.happenedAgain(allStrikesOf(facts, fault).times ?? 1);
}

/**
 * What the clients suffered from, in the order of time, and what did them no harm. Empty if nothing is known.
 *
 * `m1 was down from 20 to 30 s. m2 defragmented its database at 10 s, which did no harm.`
 *
 * @param detail follows a single cause
 */
export function causesText(facts: Facts, detail = ''): string {
  const { causes, minor, unexplained } = blameOf(facts);
  const background = unexplained.length > 0 && facts.isDamaged ? backgroundCause(facts, unexplained) : '';
  if (causes.length === 0) return sentences(background, faultsText(facts), detail);
  // However few requests fail, somebody will ask why.
  const failing = minor.filter(({ harms }) => damageOf(harms).failed > 0);
  const main = causes.slice(0, MOST_NAMED).sort((a, b) => a.fault.fromUs - b.fault.fromUs);
  const worst = [...main, ...failing].slice(0, MOST_NAMED);
  const isJoint = worst.length > 1 && worst.every((cause) => isShared(facts, cause));
  const named = worst.map((cause) =>
    sentences(say.lasted(allStrikesOf(facts, cause.fault)), worst.length === 1 ? detail : damageText(facts, cause)),
  );
  const joint = isJoint ? say.damageDoneTogether(damageOf(worst.flatMap(({ harms }) => harms))) : '';
  const more = say.moreCauses(causes.length + minor.length - worst.length);
  return sentences(...named, joint, more, background, harmlessText(facts));
}

/** Whether much of the damage fits this fault and another one equally well, so that it has no share of its own. */
function isShared(facts: Facts, { fault }: Cause): boolean {
  const { doubt, suspects } = blameOf(facts);
  return doubt > 0.5 && suspects.includes(fault);
}

function damageText(facts: Facts, cause: Cause): string {
  return isShared(facts, cause) ? '' : say.damageDone(damageOf(cause.harms));
}

function damageOf(harms: Cause['harms']): say.Damage {
  const failed = harms.filter(({ kind }) => kind === 'failed').length;
  return { failed, delayed: harms.length - failed };
}

/** All faults of a run, if none stands out. */
function faultsText(facts: Facts): string {
  const firsts = grouped(facts, facts.faults).map(([first]) => first!);
  const named = firsts.slice(0, MOST_NAMED).map((fault) => say.lasted(allStrikesOf(facts, fault)));
  return sentences(...named, say.moreFaults(firsts.length - named.length));
}

/** @param told faults that have been named as causes already */
export function harmlessText(facts: Facts, told: readonly FaultSpan[] = []): string {
  const harmless = blameOf(facts).harmless.filter((fault) => !isAmong(facts, fault, told));
  // If no request is known to have suffered, nothing says which fault was behind an outage.
  if (facts.harms.length === 0) return '';
  return say.didNoHarm(harmless.map((fault) => allStrikesOf(facts, fault)));
}

function isAmong(facts: Facts, fault: FaultSpan, told: readonly FaultSpan[]): boolean {
  return groupOf(facts, fault).some((each) => told.includes(each));
}

/** Causes beside those that have been told: `Later, m2 was cut off from 20 to 30 s. That made 59 requests fail.` */
function otherCauses(facts: Facts, told: readonly FaultSpan[], outage: Outage): string {
  const [other, ...more] = blameOf(facts).causes.filter(({ fault }) => !isAmong(facts, fault, told));
  if (other === undefined) return harmlessText(facts, told);
  const { fromUs, toUs } = other.fault;
  const when = toUs <= told[0]!.fromUs ? 'before' : fromUs >= outage.toUs ? 'later' : 'meanwhile';
  const named = say.anotherCause(allStrikesOf(facts, other.fault), when);
  return sentences(named, damageText(facts, other), say.moreCauses(more.length));
}

/** Says so if too few members were there to agree on anything. */
export function missingMajority(facts: Facts, atUs: number): string | undefined {
  const all = facts.votersAt(atUs).length;
  const lost = facts.lostAt(atUs).length;
  return lost === 0 || lost * 2 < all ? undefined : say.noMajority(lost, all);
}

/** Of the strikes that did most to the requests that waited in that time, or else of all, the one closest to its start. */
export function faultBehind(facts: Facts, { fromUs, toUs }: Pick<Outage, 'fromUs' | 'toUs'>): FaultSpan | undefined {
  const waited = facts.harms.filter((harm) => harm.fromUs < toUs && harm.toUs > fromUs);
  const { causes } = blameFor(facts, waited);
  const [worst] = causes;
  const suspects =
    worst === undefined
      ? facts.faults.filter((fault) => !facts.acquitted.has(fault) && fault.toUs > fromUs - TOGETHER_US)
      : causes.filter(({ cost }) => cost > worst.cost / 2).flatMap(({ fault }) => groupOf(facts, fault));
  const distance = (fault: FaultSpan): number => Math.abs(fault.fromUs - fromUs);
  const [nearest] = suspects.filter((fault) => fault.fromUs < toUs).sort((a, b) => distance(a) - distance(b));
  return nearest ?? worst?.fault;
}

function areTogether(a: FaultSpan, b: FaultSpan): boolean {
  return a.fault === b.fault && Math.abs(a.fromUs - b.fromUs) < TOGETHER_US;
}

function groupOf(facts: Facts, fault: FaultSpan): readonly FaultSpan[] {
  return grouped(facts, facts.faults).find((group) => group.includes(fault)) ?? [fault];
}

/** One strike, with those that hit other members at the same time. */
export function strikesOf(facts: Facts, fault: FaultSpan): say.Strikes {
  const together = facts.faults.filter((other) => areTogether(fault, other));
  // Of each member only one: a fault may come again within a moment.
  const own = [fault, ...together].filter(
    (each, i, all) => all.findIndex(({ member }) => member === each.member) === i,
  );
  const isSameEnd = own.every(({ toUs }) => Math.abs(toUs - fault.toUs) < TOGETHER_US);
  return {
    fault: fault.fault,
    members: membersOf(facts, own),
    fromUs: facts.sinceStart(Math.min(...own.map(({ fromUs }) => fromUs))),
    toUs: isSameEnd ? facts.sinceStart(fault.toUs) : undefined,
    isOperation: endsByItself(fault.fault),
  };
}

/** The same with its repetitions. */
function allStrikesOf(facts: Facts, fault: FaultSpan): say.Strikes {
  const group = groupOf(facts, fault);
  const times = group.filter((each) => facts.placeOf(each) === facts.placeOf(fault)).length;
  const isRepeated = times > 1 && facts.isRepeated(fault);
  return { ...strikesOf(facts, group[0]!), ...(isRepeated && { times, members: membersOf(facts, group) }) };
}

function membersOf({ recording }: Facts, spans: readonly FaultSpan[]): readonly string[] {
  const place = (name: string): number => recording.members.indexOf(name);
  return [...new Set(spans.map(({ member }) => member))].sort((a, b) => place(a) - place(b));
}
