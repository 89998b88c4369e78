import { sentences } from '../../words/list.js';
import * as say from '../words/verdict-words.js';
import type { Verdict } from './answer.js';
import { causeOfOutage, causesText, missingMajority } from './cause.js';
import type { Facts } from './facts.js';
import { failuresText } from './failures.js';
import { isOutageWorthTelling } from './trouble.js';

/** How long a control plane took to start, or a recording to be replayed. */
export function startUpVerdict(facts: Facts): Verdict | undefined {
  const { kind } = facts.settings.workload;
  const isReplay = kind === 'trace-replay';
  const totalSec = facts.metric('total');
  if (totalSec !== undefined) {
    return {
      answer: say.upAfter(totalSec * 1e6, { isReplay, isDone: true }),
      reason: costOfTrouble(facts) ?? mostOfTheWait(facts),
      figure: { metric: 'total', unit: 'time' },
    };
  }
  if (kind !== 'kube-apiserver-init' && !isReplay) return undefined;
  const { endUs } = facts.recording;
  return {
    answer: say.upAfter(facts.sinceStart(endUs), { isReplay, isDone: false }),
    reason: costOfTrouble(facts) ?? missingMajority(facts, endUs) ?? mostOfTheWait(facts),
    figure: undefined,
  };
}

/** What a fault did to the start; undefined if nothing went wrong. */
function costOfTrouble(facts: Facts): string | undefined {
  const { outage, failedRows, faults } = facts;
  if (outage !== undefined && isOutageWorthTelling(facts)) {
    return sentences(causeOfOutage(facts, outage), failuresText(facts));
  }
  if (faults.length === 0 && failedRows.length === 0) return undefined;
  return sentences(causesText(facts), failuresText(facts));
}

/** How many questions the control plane has for etcd, and how long one takes. */
function mostOfTheWait({ routes, ended }: Facts): string {
  const [leaderUs, followerUs] = [true, false].map(
    (way) => routes.find(({ kind, isThroughLeader }) => isThroughLeader === way && kind === 'txn')?.medianUs,
  );
  const write = say.writeTakes(leaderUs, followerUs);
  return write === '' ? '' : sentences(say.sendsRequests(ended), write);
}
