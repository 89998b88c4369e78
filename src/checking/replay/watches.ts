/*
 * Checks what clients recorded of their watches in a simulated run against the events of the committed log. `occasions` counts
 * how often each guarantee could have failed, so that an untested one is not reported as passed.
 */
import type { KeyValue, WatchEvent } from '../../model/api/index.ts';
import { coversKey } from '../history/etcd-operation.ts';
import { describeKeys } from '../history/etcd-words.ts';
import { describeEvent, judgeWatches, nextRevisionOf, type RecordedWatch } from '../history/watch-guarantees.ts';
import type { Violation } from '../invariants/index.ts';
import { countOccasions, type Occasions } from '../occasions.ts';
import type { ReplayedLog } from './replayed-log.ts';

/**
 * Judges watches against all events that ever happened. Besides the guarantees of `judgeWatches`: each event is one of the log, with the
 * right previous value, and only a compaction of a revision that the watch still needs may cancel it.
 */
export function judgeWatchesByLog(
  watches: readonly RecordedWatch[],
  log: ReplayedLog,
  occasions: Occasions,
): Violation[] {
  return [...judgeWatches(watches, log.events), ...watches.flatMap((watch) => judgeWatch(watch, log, occasions))];
}

function judgeWatch(watch: RecordedWatch, log: ReplayedLog, occasions: Occasions): Violation[] {
  const { client, name, observations } = watch;
  const found: Violation[] = [];
  const watchedEvents = log.events.filter(({ kv }) => coversKey(kv.key, watch));
  let resumedFrom: number | undefined;
  for (const observation of observations) {
    const report = (property: string, text: string): void => {
      found.push({ property, atUs: observation.atUs, member: client, text: `watch ${name} of ${client}: ${text}` });
    };
    if (observation.kind === 'progress') countOccasions(occasions, 'Watch Bookmarkable');
    if (observation.kind === 'resumed') resumedFrom = observation.fromRevision;
    // A range that does not cover its own start is empty, and its cancellation is not judged.
    if (observation.kind === 'canceled' && coversKey(watch.key, watch)) {
      const isCompacted = log.states.some(({ compactRevision }) => compactRevision === observation.compactRevision);
      const next = nextRevisionOf(watch);
      if (!isCompacted || next >= observation.compactRevision) {
        report(
          'Watch Resumable',
          `is canceled for a compaction at revision ${observation.compactRevision}, which has not removed revision ${next}`,
        );
      }
    }
    if (observation.kind !== 'events') continue;

    // After a reconnection, the first event must be the log's next one for this watch.
    if (resumedFrom !== undefined) {
      countOccasions(occasions, 'Watch Resumable');
      const expected = watchedEvents.find(({ kv }) => kv.modRevision >= resumedFrom!);
      if (expected !== undefined && expected.kv.modRevision !== observation.events[0]?.kv.modRevision)
        report(
          'Watch Resumable',
          `should resume with ${describeEvent(expected)}, but gets ${observation.events.map(describeEvent).join(', ')}`,
        );
      resumedFrom = undefined;
    }

    // Each event must be in the log, with the same previous value.
    for (const property of ['Watch Ordered', 'Watch Unique', 'Watch Reliable'])
      countOccasions(occasions, property, observation.events.length);
    for (const event of observation.events) {
      const ofRevision = watchedEvents.filter(({ kv }) => kv.modRevision === event.kv.modRevision);
      if (ofRevision.length > 1) countOccasions(occasions, 'Watch Atomic');
      const logged = ofRevision.find(({ type, kv }) => type === event.type && isSame(kv, event.kv));
      if (logged === undefined) {
        const expected = ofRevision.map(({ type, kv }) => `${type} ${describeKeys([kv])}`).join(', ') || 'no event';
        report('Watch Reliable', `gets ${event.type} ${describeKeys([event.kv])}, where the log has ${expected}`);
      } else if (
        !isSame(event.previous, watch.previousKv ? logged.previous : undefined) &&
        !hasLostPrevious(event, log)
      ) {
        const [found, expected] = [event.previous, watch.previousKv ? logged.previous : undefined].map((kv) =>
          kv === undefined ? 'none' : describeKeys([kv]),
        );
        report(
          'Watch Reliable',
          `${describeEvent(event)} has the wrong previous value: expected ${expected}, found ${found}`,
        );
      }
    }
  }
  return found;
}

/** etcd leaves out a previous value that was compacted. */
function hasLostPrevious({ kv, previous }: WatchEvent, { states }: ReplayedLog): boolean {
  return previous === undefined && states.some(({ compactRevision }) => compactRevision === kv.modRevision);
}

function isSame(a: KeyValue | undefined, b: KeyValue | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return (
    a.key === b.key &&
    a.value.text === b.value.text &&
    a.createRevision === b.createRevision &&
    a.modRevision === b.modRevision &&
    a.version === b.version &&
    a.leaseId === b.leaseId
  );
}

/** The last event on the watched keys up to `revision`, if the watch has yet to receive it. */
export function owedEvent(watch: RecordedWatch, { events }: ReplayedLog, revision: number): WatchEvent | undefined {
  const last = events.findLast(({ kv }) => kv.modRevision <= revision && coversKey(kv.key, watch));
  return last !== undefined && last.kv.modRevision >= nextRevisionOf(watch) ? last : undefined;
}
