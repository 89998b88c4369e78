/*
 * What a client recorded of a watch, and the check of these records against etcd's watch guarantees. The check needs no model of
 * the store: it compares each watch with the events known from the caller and from all watches.
 */
import type { WatchEvent } from '../../model/api/index.ts';
import type { Violation } from '../invariants/index.ts';
import { coversKey } from './etcd-operation.ts';
import { countWhile } from './lists.ts';
import { UNKNOWN_VALUE } from './recorded-operation.ts';

/** An event as a history has it. Some histories lack the version, and only say whether the event created its key. */
export type RecordedEvent = WatchEvent & { readonly isCreate?: boolean };

/** What a client sees of a watch. */
export type WatchObservation = { readonly atUs: number } & (
  | { readonly kind: 'created'; readonly revision: number }
  | { readonly kind: 'events'; readonly revision: number; readonly events: readonly RecordedEvent[] }
  | { readonly kind: 'progress'; readonly revision: number }
  /** The connection broke, and the client asked for everything from `fromRevision` on. */
  | { readonly kind: 'resumed'; readonly fromRevision: number }
  /** The watch ended, since the revisions that it needed were compacted. */
  | { readonly kind: 'canceled'; readonly compactRevision: number }
);

/** One watch, across its reconnections. */
export interface RecordedWatch {
  readonly client: string;
  /** Distinguishes the watches of a client. */
  readonly name: string;
  readonly key: string;
  readonly rangeEnd?: string;
  /** 0 or absent to start when the watch is created. */
  readonly startRevision?: number;
  readonly previousKv?: boolean;
  readonly observations: readonly WatchObservation[];
}

/**
 * Judges whether watches kept etcd's promises.
 *
 * - Ordered: events come in the order of their revisions.
 * - Unique: no event comes twice.
 * - Reliable: no event is left out.
 * - Atomic: the events of one revision come in one response.
 * - Resumable: after a reconnection, the watch continues after its last event.
 * - Bookmarkable: a progress notification follows all events up to its revision, and is not behind an earlier event or notification.
 *
 * Source: etcd API guarantees, "Watch APIs".
 *
 * @param committed events known to have happened, in any order and possibly repeated. Events that the watches saw are added
 */
export function judgeWatches(watches: readonly RecordedWatch[], committed: readonly WatchEvent[] = []): Violation[] {
  const found: Violation[] = [];
  const known = new KnownEvents();
  for (const event of committed) known.add(event);
  const judges = watches.map((watch) => new WatchJudge(watch, known, found));
  for (const judge of judges) judge.compareWithOthers();
  known.sort();
  for (const judge of judges) judge.judge();
  return found;
}

class WatchJudge {
  /** All events up to this revision have come, or are from before the watch. Undefined until that is known. */
  private seenUpTo: number | undefined;
  private progressRevision = 0;
  /** The newest revision with an event, and the ids of that revision's events so far. */
  private lastRevision = 0;
  private lastEventIds = new Set<string>();
  private atUs = 0;
  private readonly watch: RecordedWatch;
  private readonly known: KnownEvents;
  private readonly found: Violation[];

  constructor(watch: RecordedWatch, known: KnownEvents, found: Violation[]) {
    this.watch = watch;
    this.known = known;
    this.found = found;
    this.seenUpTo = watch.startRevision ? watch.startRevision - 1 : undefined;
  }

  /** Adds all events of the watch to the known ones, and reports those that conflict with one. */
  compareWithOthers(): void {
    for (const observation of this.watch.observations) {
      this.atUs = observation.atUs;
      for (const event of observation.kind === 'events' ? observation.events : []) {
        const other = this.known.add(event);
        if (other === undefined) continue;
        this.report(
          'Watch Reliable',
          `${describeEvent(event)}, but ${describeEvent(other)} at the same revision elsewhere`,
        );
      }
    }
  }

  judge(): void {
    for (const observation of this.watch.observations) {
      this.atUs = observation.atUs;
      switch (observation.kind) {
        case 'created':
          this.seenUpTo ??= observation.revision;
          break;
        case 'resumed':
          this.checkResumption(observation.fromRevision);
          break;
        case 'canceled':
          return;
        case 'progress':
          this.checkProgress(observation.revision);
          break;
        case 'events':
          this.checkEvents(observation.events);
      }
    }
  }

  private report(property: string, text: string): void {
    const { client, name } = this.watch;
    this.found.push({ property, atUs: this.atUs, member: client, text: `watch ${name} of ${client}: ${text}` });
  }

  private checkResumption(fromRevision: number): void {
    if (this.seenUpTo === undefined || fromRevision === this.seenUpTo + 1) return;
    this.report('Watch Resumable', `continues from revision ${fromRevision}, not ${this.seenUpTo + 1}`);
  }

  private checkProgress(revision: number): void {
    const missed = this.missedUpTo(revision);
    if (missed !== undefined) {
      this.report('Watch Bookmarkable', `progress to revision ${revision} is notified before ${describeEvent(missed)}`);
    }
    // clientv3 resumes after the revision of the last notification, so one that goes back can make it repeat events.
    const reached = Math.max(this.lastRevision, this.progressRevision);
    if (revision < reached) {
      this.report('Watch Bookmarkable', `progress goes back from revision ${reached} to ${revision}`);
    }
    this.progressRevision = Math.max(this.progressRevision, revision);
    this.markSeenUpTo(revision);
  }

  /** Judges the events of one response. */
  private checkEvents(events: readonly WatchEvent[]): void {
    const [first] = events;
    if (first === undefined) return;
    // An event that the watch has already seen does not split its revision. It is reported below, as a duplicate.
    if (first.kv.modRevision === this.lastRevision && !this.lastEventIds.has(eventIdOf(first))) {
      this.report('Watch Atomic', `events of revision ${this.lastRevision} come in two responses`);
    }
    for (const event of events) {
      if (event.kv.modRevision > this.lastRevision) {
        if (event !== first) this.endRevision();
        this.startRevision(event);
      } else this.continueRevision(event);
    }
    this.endRevision();
  }

  private startRevision(event: WatchEvent): void {
    const { modRevision } = event.kv;
    if (this.progressRevision >= modRevision) {
      this.report(
        'Watch Bookmarkable',
        `${describeEvent(event)} comes after progress to revision ${this.progressRevision}`,
      );
    } else if (this.seenUpTo !== undefined && modRevision <= this.seenUpTo) {
      this.report(
        'Watch Ordered',
        `${describeEvent(event)} is from before revision ${this.seenUpTo + 1}, where the watch starts`,
      );
    }
    const missed = this.missedUpTo(modRevision - 1);
    if (missed !== undefined) {
      this.report('Watch Reliable', `${describeEvent(missed)} is left out before revision ${modRevision}`);
    }
    this.markSeenUpTo(modRevision - 1);
    this.lastRevision = modRevision;
    this.lastEventIds = new Set([eventIdOf(event)]);
    this.checkKey(event);
  }

  private continueRevision(event: WatchEvent): void {
    const { modRevision } = event.kv;
    if (modRevision < this.lastRevision) {
      this.report('Watch Ordered', `${describeEvent(event)} comes after revision ${this.lastRevision}`);
    } else if (this.lastEventIds.has(eventIdOf(event))) {
      this.report('Watch Unique', `${describeEvent(event)} comes twice`);
    } else {
      this.lastEventIds.add(eventIdOf(event));
      this.checkKey(event);
    }
  }

  private checkKey(event: WatchEvent): void {
    if (!coversKey(event.kv.key, this.watch))
      this.report('Watch Reliable', `${describeEvent(event)} was not asked for`);
  }

  private endRevision(): void {
    const lacking = this.known
      .at(this.lastRevision, this.watch)
      .find((event) => !this.lastEventIds.has(eventIdOf(event)));
    if (lacking !== undefined) {
      this.report('Watch Atomic', `revision ${this.lastRevision} comes without ${describeEvent(lacking)}`);
    }
    this.markSeenUpTo(this.lastRevision);
  }

  private missedUpTo(revision: number): WatchEvent | undefined {
    return this.seenUpTo === undefined ? undefined : this.known.firstBetween(this.seenUpTo + 1, revision, this.watch);
  }

  /** Called after a missing event was reported too, so that it is reported only once. */
  private markSeenUpTo(revision: number): void {
    this.seenUpTo = Math.max(this.seenUpTo ?? 0, revision);
  }
}

/** All events known to have happened. */
class KnownEvents {
  private readonly byRevision = new Map<number, Map<string, WatchEvent>>();
  private revisions: number[] = [];

  /** @returns a different event that is already known for this key and revision */
  add(event: WatchEvent): WatchEvent | undefined {
    const { modRevision } = event.kv;
    const events = this.byRevision.get(modRevision) ?? new Map<string, WatchEvent>();
    this.byRevision.set(modRevision, events);
    const other = events.get(eventIdOf(event));
    if (other === undefined) events.set(eventIdOf(event), event);
    return other === undefined || isSame(other, event) ? undefined : other;
  }

  sort(): void {
    this.revisions = [...this.byRevision.keys()].sort((a, b) => a - b);
  }

  /** The first event on a key of the watch with `from` <= revision <= `to`. */
  firstBetween(from: number, to: number, watch: RecordedWatch): WatchEvent | undefined {
    const { revisions } = this;
    for (let i = countWhile(revisions, (revision) => revision < from); revisions[i]! <= to; i++) {
      const [event] = this.at(revisions[i]!, watch);
      if (event !== undefined) return event;
    }
    return undefined;
  }

  at(revision: number, watch: RecordedWatch): WatchEvent[] {
    return [...(this.byRevision.get(revision)?.values() ?? [])].filter(({ kv }) => coversKey(kv.key, watch));
  }
}

/** Tells the events of one revision apart. etcd lets a transaction both put and delete a key, if the deleted range has no end. */
function eventIdOf({ type, kv }: WatchEvent): string {
  return `${type} ${kv.key}`;
}

/** Whether two events of the same type, key and revision agree. A version below 1 is unknown. */
function isSame(a: WatchEvent, b: WatchEvent): boolean {
  if (a.type === 'delete') return true;
  const isSameVersion = a.kv.version === b.kv.version || a.kv.version < 1 || b.kv.version < 1;
  const isValueUnknown = a.kv.value === UNKNOWN_VALUE || b.kv.value === UNKNOWN_VALUE;
  return isSameVersion && (isValueUnknown || a.kv.value.text === b.kv.value.text);
}

export function describeEvent({ type, kv }: WatchEvent): string {
  return `${type} ${kv.key} of revision ${kv.modRevision}`;
}

/** The first revision that a watch has not seen; 0 if it starts at its creation, and that is still to come. */
export function nextRevisionOf({ startRevision = 0, observations }: RecordedWatch): number {
  let next = startRevision;
  for (const observation of observations) {
    if (observation.kind === 'created') next ||= observation.revision + 1;
    if (observation.kind === 'progress') next = Math.max(next, observation.revision + 1);
    if (observation.kind === 'events') next = Math.max(next, (observation.events.at(-1)?.kv.modRevision ?? 0) + 1);
  }
  return next;
}

/** All events that a watch got. */
export function eventsOf({ observations }: RecordedWatch): RecordedEvent[] {
  return observations.flatMap((observation) => (observation.kind === 'events' ? observation.events : []));
}
