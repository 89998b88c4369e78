/*
 * The part of a verdict that says which of an operator's requests etcd refused. `verdict.ts` calls it.
 *
 * Example: `At 15 s, etcd refused m2's membership change: "etcdserver: unhealthy cluster".`
 */

import { groupBy } from '../../engine/index.js';
import type { FaultEvent } from '../../model/faults/index.js';
import { sentences } from '../../words/list.js';
import { timesText } from '../../words/number.js';
import { wordsOfFault } from '../words/fault-words.js';
import type { SummarizedRun } from './answer.js';
import { secondsText } from './observed.js';

type Refusal = Extract<FaultEvent, { kind: 'operation-refused' }>;

/** One sentence for each fault and error; empty if nothing was refused. A step that a retry got through is left out. */
export function refusalsText({ summary: { moments } }: SummarizedRun): string {
  const isOvercome = ({ step, index, atUs }: Refusal): boolean =>
    step !== undefined && moments.some((end) => end.kind === 'fault-ended' && end.index === index && end.atUs > atUs);
  const refusals = moments.filter((moment) => moment.kind === 'operation-refused').filter((each) => !isOvercome(each));
  const groups = groupBy(refusals, ({ index, member, error }) => JSON.stringify([index, member, error]));
  return sentences(...[...groups.values()].map(refusalText));
}

function refusalText(repeated: readonly Refusal[]): string {
  const first = repeated[0]!;
  const { noun } = wordsOfFault(first);
  const what = first.step === undefined ? noun : `the step ${first.step} of ${noun}`;
  const time = secondsText(first.atUs);
  if (repeated.length === 1) return `At ${time}, etcd refused ${what}: "${first.error}".`;
  return `From ${time} on, etcd refused ${what} ${timesText(repeated.length)}: "${first.error}".`;
}
