import { describeOutcome, describeRequest } from '../../checking/history/etcd-words.js';
import { actionText, type CoreAction, type CoreStep } from './core/schedule.js';
import type { DiagramNote } from './diagram-rows.js';
import type { CheckedRun } from './subject.js';

/** The events of these steps say it all. */
const SILENT: readonly CoreAction[] = ['receive', 'campaign'];
const FAULTS: readonly CoreAction[] = ['crash', 'power-loss', 'stall-disk', 'stall-apply'];

/** The steps of the core, for its diagram. */
export function stepRows(steps: readonly CoreStep[], names: readonly string[]): DiagramNote[] {
  return steps
    .filter(({ action }) => !SILENT.includes(action))
    .map((step) => ({
      kind: 'note',
      atUs: step.atMs * 1000,
      member: names[step.member - 1]!,
      text: actionText(step, names),
      isFault: FAULTS.includes(step.action),
    }));
}

/** The calls of the clients, their responses, and the events of their watches. */
export function callRows({ operations, watches }: NonNullable<CheckedRun['history']>): DiagramNote[] {
  const calls = operations.flatMap(({ client: member, request, outcome, invokedUs, returnedUs }): DiagramNote[] => {
    const call = { kind: 'note', atUs: invokedUs, member, text: describeRequest(request) } as const;
    if (outcome === undefined || returnedUs === undefined) return [call];
    const text = `${request.kind} -> ${outcome.kind === 'error' ? outcome.code : describeOutcome(outcome)}`;
    return [
      call,
      { ...call, atUs: returnedUs, text, from: outcome.kind === 'error' ? undefined : outcome.header.member },
    ];
  });
  const seen = watches.flatMap(({ client: member, name, observations }) =>
    observations.map((each): DiagramNote => {
      const what =
        each.kind === 'events' ? each.events.map(({ kv }) => `${kv.key} @${kv.modRevision}`).join(', ') : each.kind;
      return { kind: 'note', atUs: each.atUs, member, text: `watch ${name}: ${what}` };
    }),
  );
  return [...calls, ...seen];
}
