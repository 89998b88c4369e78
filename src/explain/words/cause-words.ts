import { clockText, durationText } from '../../words/duration.js';
import { capital, listed } from '../../words/list.js';
import { counted, countWord, timesText } from '../../words/number.js';
import { wordsOfFault } from './fault-words.js';

/* The sentences that say why clients suffered. Each function is a whole pattern; test/explain/words prints them all. */

/** One fault as it is told: at one member or several, once or again and again. Times are µs since the workload began. */
export interface Strikes {
  readonly fault: string;
  readonly members: readonly string[];
  readonly fromUs: number;
  /** Undefined if it never ended, or at different times for different members. */
  readonly toUs?: number | undefined;
  /** How often it struck; default: once. */
  readonly times?: number;
  /** Whether an operator began it, and it ended by itself. */
  readonly isOperation?: boolean;
}

/** Whether it happens to the whole cluster, whichever member it names. */
function isOfAll({ fault }: Strikes): boolean {
  return wordsOfFault(fault).marks !== undefined;
}

/** `m1 and m2 were killed at 4 s`, with `rest` behind the verb. */
function clause(strikes: Strikes, form: 'struck' | 'lasted', rest: string): string {
  const { fault, members } = strikes;
  const words = wordsOfFault(fault);
  const [first, ...others] = members as readonly [string, ...string[]];
  if (others.length === 0 || isOfAll(strikes)) return `${words[form](first)} ${rest}`;
  if (words.several !== undefined) return `${words.several[form](listed(members))} ${rest}`;
  return `${words[form](first)} ${rest}, and the same happened to ${listed(others)}`;
}

/** Names of members keep their small letters. */
function sentence(text: string, { members }: Strikes): string {
  return `${text.startsWith(members[0]!) ? text : capital(text)}.`;
}

function at(atUs: number): string {
  return atUs <= 0 ? 'at the start' : `at ${clockText(atUs)}`;
}

function struckClause(strikes: Strikes): string {
  return clause(strikes, 'struck', at(strikes.fromUs));
}

/** Anything shorter is told by its length: the times of its start and its end would read nearly the same, µs. */
const BRIEF_US = 1_000_000;

function lastedClause(strikes: Strikes): string {
  const { fromUs, toUs, times = 1, isOperation = false } = strikes;
  if (times > 1) return clause(strikes, 'lasted', `on ${counted(times, 'occasion')}, the first ${at(fromUs)}`);
  if (toUs === undefined || toUs <= fromUs) {
    return fromUs <= 0 && !isOperation ? clause(strikes, 'lasted', 'from the start') : struckClause(strikes);
  }
  const took = durationText(toUs - fromUs);
  // What goes through all members, one after the other, has no single moment.
  if (isOperation && (toUs - fromUs < BRIEF_US || !isOfAll(strikes))) {
    return toUs - fromUs < BRIEF_US
      ? struckClause(strikes)
      : clause(strikes, 'struck', `${at(fromUs)}, which took ${took}`);
  }
  if (fromUs <= 0) return clause(strikes, 'lasted', `for the first ${took}`);
  if (toUs - fromUs < BRIEF_US) return clause(strikes, 'lasted', `for ${took} ${at(fromUs)}`);
  // One unit is enough for both: `from 5 to 15 s`.
  return clause(strikes, 'lasted', `from ${clockText(fromUs).replace(/ s$/, '')} to ${clockText(toUs)}`);
}

/** `m1 was killed at 10 s.` */
export function struck(strikes: Strikes): string {
  return sentence(struckClause(strikes), strikes);
}

/** `m1 was down from 5 to 15 s.` */
export function lasted(strikes: Strikes): string {
  return sentence(lastedClause(strikes), strikes);
}

export function struckAndElected(strikes: Strikes, leader: string, afterUs: number): string {
  const isSame = strikes.members.includes(leader);
  const who = isSame && strikes.members.length === 1 ? 'it' : leader;
  const again = who === 'it' && strikes.fault !== 'move-leader' ? ' again' : '';
  return sentence(`${struckClause(strikes)}; ${who} was elected${again} ${durationText(afterUs)} later`, strikes);
}

export function happenedAgain(timesInAll: number): string {
  return timesInAll < 2 ? '' : `This fault struck ${timesText(timesInAll)} in all.`;
}

export function clientsLagged(lagUs: number): string {
  return `The clients needed another ${durationText(lagUs)} to get through.`;
}

/** What one of several faults did. */
export interface Damage {
  readonly failed: number;
  /** Slow requests, and those that still wait. */
  readonly delayed: number;
}

export function damageDone({ failed, delayed }: Damage): string {
  if (failed > 0 && delayed > failed)
    return `That delayed ${counted(delayed, 'request')} and made ${countWord(failed)} fail.`;
  if (failed > 0) return `That made ${counted(failed, 'request')} fail.`;
  return delayed > 0 ? `That delayed ${counted(delayed, 'request')}.` : '';
}

export function damageDoneTogether({ failed, delayed }: Damage): string {
  if (failed > 0) return `Together, they made ${counted(failed, 'request')} fail.`;
  return delayed > 0 ? `Together, they delayed ${counted(delayed, 'request')}.` : '';
}

/** A second cause, beside the one that has been told. */
export function anotherCause(strikes: Strikes, when: 'before' | 'meanwhile' | 'later'): string {
  return `${{ before: 'Before that,', meanwhile: 'Meanwhile,', later: 'Later,' }[when]} ${lastedClause(strikes)}.`;
}

export function moreCauses(count: number): string {
  return count === 0 ? '' : `${capital(counted(count, 'more fault'))} did some damage too.`;
}

/** For a run in which nobody suffered. */
export function moreFaults(count: number): string {
  return count === 0 ? '' : `${capital(counted(count, 'more fault'))} followed.`;
}

export function didNoHarm(faults: readonly Strikes[]): string {
  const [first] = faults;
  if (first === undefined) return '';
  if (faults.length > 1) return `${capital(countWord(faults.length))} other faults did no harm.`;
  const what = (first.times ?? 1) > 1 ? lastedClause(first) : struckClause(first);
  return sentence(`${what}, which did no harm`, first);
}

/** `two of three members were missing` */
export function missingClause(missing: number, all: number): string {
  if (all === 1) return 'the only member was missing';
  if (missing === all) return `${all === 2 ? 'both' : `all ${countWord(all)}`} members were missing`;
  return `${countWord(missing)} of ${countWord(all)} members ${missing === 1 ? 'was' : 'were'} missing`;
}

export function noMajority(missing: number, all: number): string {
  const clause = capital(missingClause(missing, all));
  return missing === all ? `${clause}.` : `${clause}, and nothing works without a majority.`;
}

export function tooFarApart(elections: number, messageUs: number, patienceUs: number): string {
  const leaders = elections === 0 ? 'No member could win an election' : 'No leader lasted';
  return `${leaders}: messages take ${durationText(messageUs)}, and members lose patience after ${durationText(patienceUs)}.`;
}

export function slowDisks(members: readonly string[], longestUs: number, isAlways: boolean): string {
  const disks = members.length === 1 ? `${members[0]}'s disk was` : `The disks of ${listed(members)} were`;
  return `${disks} slow${isAlways ? '' : ' at times'}: a single write took up to ${durationText(longestUs)}.`;
}

export function slowMessages(longestUs: number, quickestUs: number): string {
  return `The network held up messages between the members: they took up to ${durationText(longestUs)} instead of ${durationText(quickestUs)}.`;
}

export function busyProcessor(member: string): string {
  return `${member}'s processor could not keep up.`;
}

export function leaderChanged(times: number): string {
  return times === 0 ? '' : `The leader changed ${timesText(times)}.`;
}

export function emptyDatabase(): string {
  return 'The database was almost empty; with a full one, this takes much longer.';
}

/** The machine of some components of a control plane has stopped. @param components `scheduler`, `controller manager` */
export function wentWithMachine(strikes: Strikes | undefined, components: readonly string[]): string {
  const who = listed(components.map((name) => `the ${name}`));
  if (strikes === undefined) return `${capital(who)} stopped.`;
  return sentence(`${struckClause(strikes)}, and ${who} stopped too`, strikes);
}

export function leasesLost(components: readonly string[]): string {
  const who = capital(listed(components.map((name) => `the ${name}`)));
  return `${who} could not renew ${components.length === 1 ? 'its lease' : 'their leases'} for 10 s and had to restart.`;
}

export function tookOver(components: number, isOver: boolean): string {
  if (!isOver) return 'Nobody had taken over when the run ended.';
  return components === 1
    ? 'Another one took over when its lease had expired.'
    : 'Others took over when their leases had expired.';
}
