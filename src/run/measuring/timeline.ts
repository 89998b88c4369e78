import type { FaultEvent, Injection } from '../../model/faults/index.ts';
import type { Observations } from '../../model/observations.ts';
import { durationText } from '../../words/duration.ts';
import { listed } from '../../words/list.ts';
import { isBrokenOff } from './not-injected.ts';
import { MIN_MEASURED_OUTAGE_US } from './write-outages.ts';

/** The events of a run in words, with times from the start of the workload. */
export class Timeline {
  readonly entries: { readonly timeMs: number; readonly text: string }[] = [];
  private readonly clock: () => number;
  private startUs: number | undefined = undefined;

  /** @param clock virtual time, µs */
  constructor(observations: Observations, clock: () => number) {
    this.clock = clock;
    const deferredUs = new Map<string, number>();
    observations.subscribe('roles', (event) => {
      if (event.kind === 'commits-deferred') deferredUs.set(event.member, event.atUs);
      if (event.kind === 'commits-resumed') this.noteDeferral(event.member, event.atUs - deferredUs.get(event.member)!);
      if (event.kind === 'became-leader') this.note(`${event.member} leads in term ${event.term}`);
      if (event.kind === 'became-learner') this.note(`${event.member} is a learner`);
      if (event.kind === 'became-voter') this.note(`${event.member} is promoted, and votes from now on`);
      if (event.kind === 'voters-miscounted') this.note(miscountText(event));
      if (event.kind === 'out-of-memory') this.note(`${event.member} is killed: it has reached its memory limit`);
      if (event.kind === 'start-delayed') this.note(delayedStartText(event));
      if (event.kind === 'database-full') this.note(`the database of ${event.member} is full: no member takes writes`);
    });
    observations.subscribe('faults', (event) => this.note(faultText(event)));
    observations.subscribe('clients', (event) => {
      if (event.kind === 'program-panicked') this.note(`${event.program} panics: ${event.text}`);
    });
  }

  /** Events before this call, such as the first election, are left out. */
  start(): void {
    this.startUs = this.clock();
  }

  /** A variant may defer every commit a little, so only a wait that can count as an outage is noted. */
  private noteDeferral(member: string, waitedUs: number): void {
    if (waitedUs >= MIN_MEASURED_OUTAGE_US)
      this.note(`${member} commits again, after a wait of ${durationText(waitedUs)}`);
  }

  readonly note = (text: string): void => {
    if (this.startUs !== undefined) this.entries.push({ timeMs: (this.clock() - this.startUs) / 1000, text });
  };
}

/** Says why a cluster that grows from one voter to two stops. */
function delayedStartText({ member, delayUs }: { readonly member: string; readonly delayUs: number }): string {
  return `${member} starts ${durationText(delayUs)} late, waiting for a read that needs its own vote: no quorum until then (a learner avoids this)`;
}

/** Describes a member that has the wrong set of voters, because it applied a membership change that is older than its snapshot. */
export function miscountText({
  member,
  voters,
}: {
  readonly member: string;
  readonly voters: readonly string[];
}): string {
  return `${member} applies an old membership change after a snapshot, and takes ${listed(voters)} for the voters`;
}

/** The zone of a zone-wide fault: `zone a`, or `m1's zone` if the zone has no name. */
export function zoneText({ zone, member }: { readonly zone?: string | undefined; readonly member: string }): string {
  return zone === undefined ? `${member}'s zone` : `zone ${zone}`;
}

/** The two ends of a bad link: `between m1 and m2`, `from zone a to zone b`; empty for any other fault. */
export function linkText(injection: Pick<Injection, 'member' | 'link' | 'isZoneWide' | 'zone'>): string {
  const { member, link, isZoneWide } = injection;
  if (link === undefined) return '';
  const near = isZoneWide ? zoneText(injection) : member;
  const far = link.peerZone === undefined ? link.peers[0] : `zone ${link.peerZone}`;
  if (link.direction === 'both') return near === far ? `within ${near}` : `between ${near} and ${far}`;
  return link.direction === 'out' ? `from ${near} to ${far}` : `from ${far} to ${near}`;
}

/** What is done, and to which member, zone or link: `crash m1`, `remove m3`, `power-off zone a`. */
export function injectionLabel(injection: Injection): string {
  const { fault, form, member, isZoneWide, hasNoTarget } = injection;
  if (hasNoTarget) return fault;
  return `${form ?? fault} ${linkText(injection) || (isZoneWide ? zoneText(injection) : member)}`;
}

/** `crash m1`, `cut-link m1 from m2`. A zone has one injection for each of its members: `power-off zone a (m1)`. */
function injectionText(injection: Injection): string {
  if (injection.zone !== undefined) return `${injectionLabel(injection)} (${injection.member})`;
  const others = injection.unreachable?.join(', ') ?? injection.peer;
  return others === undefined ? injectionLabel(injection) : `${injectionLabel(injection)} from ${others}`;
}

/** `crash m1`, `end of crash m1`. */
export function faultText(event: FaultEvent): string {
  switch (event.kind) {
    case 'fault-struck':
      return injectionText(event);
    case 'fault-ended':
      return `end of ${injectionText(event)}`;
    case 'fault-missed':
      return `${event.fault}: no ${event.target} to inject it into`;
    case 'operation-refused':
      return `${event.step ?? event.form ?? event.fault} ${event.member} ${isBrokenOff(event.error) ? 'breaks off' : 'is refused'}: ${event.error}`;
    case 'cluster-upgraded':
      return `all members have ${event.version}: the cluster is upgraded`;
    case 'all-healed':
      return 'everything is healed';
  }
}
