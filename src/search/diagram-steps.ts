/* Describes the inputs of a counterexample, its scheduled steps and its clients' calls, as notes for its sequence diagram. */

import { describeInFull, describeOptions, describeOutcome, describeRange } from '../checking/history/etcd-words.ts';
import type { RecordedWatch, WatchObservation } from '../checking/index.ts';
import { actionText, type CoreAction, type CoreStep } from './core/schedule.ts';
import { BY_HEALING, type DiagramNote } from './diagram-rows.ts';
import type { CheckedRun } from './subject.ts';

/** The diagram already shows these steps through the events that they cause. */
const ACTIONS_WITHOUT_ROW: readonly CoreAction[] = ['receive', 'campaign'];
const FAULTS: readonly CoreAction[] = ['crash', 'power-loss', 'stall-disk', 'stall-acks', 'stall-apply'];
/** The steps other than faults that are key events. */
const KEY_ACTIONS: readonly CoreAction[] = ['compact', 'resume', 'transfer'];
const REQUESTS: readonly CoreAction[] = ['propose', 'read', 'change'];

/** The notes for the steps of a run of Raft alone (the *core*). */
export function stepRows(steps: readonly CoreStep[], names: readonly string[]): DiagramNote[] {
  return steps
    .filter(({ action }) => !ACTIONS_WITHOUT_ROW.includes(action))
    .map((step) => ({
      kind: 'note',
      atUs: step.atMs * 1000,
      member: names[step.member - 1]!,
      text: actionText(step, names),
      isFault: FAULTS.includes(step.action),
      isKey: KEY_ACTIONS.includes(step.action),
    }));
}

/**
 * The notes for the steps that the checker takes during *healing*, after the schedule's steps. It repeats its requests many times, so only
 * the last request of each kind is a key event.
 */
export function healingRows(steps: readonly CoreStep[], names: readonly string[]): DiagramNote[] {
  const shown = steps.filter(({ action }) => action !== 'tick' && !ACTIONS_WITHOUT_ROW.includes(action));
  const lastByAction = new Map(shown.map((step) => [step.action, step]));
  const isKey = (step: CoreStep): boolean => !REQUESTS.includes(step.action) || lastByAction.get(step.action) === step;
  return stepRows(shown, names).map((note, i) => ({
    ...note,
    text: `${note.text} ${BY_HEALING}`,
    isKey: isKey(shown[i]!),
  }));
}

/** The calls of the clients, their responses, and the events of their watches. */
export function callRows({ operations, watches }: NonNullable<CheckedRun['history']>): DiagramNote[] {
  const calls = operations.flatMap(({ client: member, request, outcome, invokedUs, returnedUs }): DiagramNote[] => {
    const call = { kind: 'note', atUs: invokedUs, member, text: describeInFull(request) } as const;
    if (outcome === undefined || returnedUs === undefined) return [call];
    const text = `${request.kind} -> ${outcome.kind === 'error' ? outcome.code : describeOutcome(outcome)}`;
    return [
      call,
      { ...call, atUs: returnedUs, text, from: outcome.kind === 'error' ? undefined : outcome.header.member },
    ];
  });
  const seen = watches.flatMap((watch) =>
    watch.observations.map(
      (each): DiagramNote => ({
        kind: 'note',
        atUs: each.atUs,
        member: watch.client,
        text: `watch ${watch.name}: ${observationText(watch, each)}`,
      }),
    ),
  );
  return [...calls, ...seen];
}

function observationText(watch: RecordedWatch, seen: WatchObservation): string {
  switch (seen.kind) {
    case 'created':
      return `created on ${describeRange(watch)}${describeOptions({ startRevision: watch.startRevision })}`;
    case 'events':
      return seen.events.map(({ type, kv }) => `${type} ${kv.key} @${kv.modRevision}`).join(', ');
    case 'progress':
      return `progress to revision ${seen.revision}`;
    case 'resumed':
      return `resumed from revision ${seen.fromRevision}`;
    case 'canceled':
      return `canceled, compacted at ${seen.compactRevision}`;
  }
}
