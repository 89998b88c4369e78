/* What the tests of the request dialog share: which requests to open, and whether a recording bears out a row. */

import type { Wait } from '../../../src/explain/why/wait-chain.ts';
import { attemptsOf } from '../../../src/run/recording/attempts.ts';
import { slowestRequest } from '../../../src/run/recording/counted.ts';
import type { Recording } from '../../../src/run/recording/recording.ts';

/** The rows of the slowest request, and of the first one with each combination of kind, member, error and sort of attempts. */
export function notableRows(recording: Recording): number[] {
  const { kind, error, issuedUs, member } = recording.requests.columns;
  const rows = new Map([['slowest', slowestRequest(recording)!]]);
  for (const [row, each] of error.entries()) {
    const hedges = attemptsOf(recording, row).map(({ isHedge }) => isHedge);
    const key = `${kind[row]} ${each} ${member[row]} ${hedges.slice(0, 3)}`;
    const isNotable = each >= 0 || (each === -1 && hedges.length > 1);
    if (isNotable && issuedUs[row]! >= recording.startUs && !rows.has(key)) rows.set(key, row);
  }
  return [...rows.values()];
}

/** Whether the recorded events bear out what a wait claims about its time. */
export function isBorneOut(
  recording: Recording,
  row: number,
  { name, member, peers, message, fromUs, toUs }: Wait,
): boolean {
  const { messages, disks, moments, members } = recording;
  const attempts = attemptsOf(recording, row);
  const own = attempts.filter((attempt) => attempt.member === member && attempt.sentUs <= fromUs);
  const before = moments.filter(
    (moment) => 'member' in moment && moment.member === members[member!] && moment.atUs <= fromUs,
  );
  switch (name) {
    case 'client':
      return attempts.every(({ sentUs }) => sentUs >= toUs);
    case 'retry':
      return attempts.some(({ failedUs }) => failedUs <= fromUs);
    case 'request':
      return own.some(({ receivedUs }) => !(receivedUs < toUs));
    case 'answer':
      return own.some(({ executedUs }) => executedUs <= fromUs);
    case 'queue':
    case 'round':
    case 'execute':
      return own.some(({ receivedUs, executedUs }) => receivedUs <= fromUs && !(executedUs < toUs));
    case 'message': {
      const { from, to, sentUs, arrivedUs } = messages.columns;
      const isInFlight = sentUs[message!]! <= fromUs && !(arrivedUs[message!]! < toUs);
      return isInFlight && from[message!] === member && to[message!] === peers![0];
    }
    case 'disk':
      return disks.askedUs.some((us, i) => disks.member[i] === member && us <= fromUs && disks.endedUs[i]! >= toUs);
    case 'down':
      return before.findLast(({ kind }) => kind === 'crashed' || kind === 'started')?.kind === 'crashed';
    case 'fault':
      return moments.some(({ kind, atUs }) => kind === 'fault-struck' && atUs <= fromUs);
    case 'restarted':
    case 'former-leader':
      return before.some(({ kind }) => kind === 'stepped-down' || kind === 'crashed');
    default:
      return true;
  }
}
