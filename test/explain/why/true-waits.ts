/* What the tests of the request dialog share: which requests to open, and whether a run bears out the statement of a row. */

import { bisector } from 'd3-array';
import type { Wait } from '../../../src/explain/why/wait-chain.ts';
import { waitText } from '../../../src/explain/why/wait-text.ts';
import type { Observations } from '../../../src/model/observations.ts';
import { attemptsOf } from '../../../src/run/recording/attempts.ts';
import { slowestRequest } from '../../../src/run/recording/counted.ts';
import type { Recording } from '../../../src/run/recording/recording.ts';
import type { InspectedRun } from '../../../src/run/run.ts';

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

type Member = InspectedRun['members'][number];

function stateOf({ up, condition, process, metrics, commitIndex, appliedIndex }: Member) {
  return {
    up,
    isPaused: condition.isPaused,
    hasLeader: metrics.hasLeader.value === 1,
    isReading: process?.parts.reads.isBusy === true,
    commitIndex,
    appliedIndex,
  };
}
type MemberState = ReturnType<typeof stateOf>;

/** Samples of the members' own state. They are read from the running members, and owe nothing to a recording. */
export class StateSamples {
  private readonly samples: { readonly atUs: number; readonly states: readonly MemberState[] }[] = [];
  private members: readonly Member[] = [];

  /** Takes a sample at every event of these topics. */
  constructor(observations: Observations, topics: readonly ('usage' | 'messages' | 'requests' | 'disks')[]) {
    const sample = ({ atUs }: { readonly atUs: number }): void => {
      if (this.members.length > 0) this.samples.push({ atUs, states: this.members.map(stateOf) });
    };
    for (const topic of topics) observations.subscribe(topic, sample);
  }

  /** Pass it to `runScenario`. */
  readonly inspect = ({ members }: InspectedRun): void => {
    this.members = members;
  };

  /** A member's states within a period. The instants at its ends are left out, since the state changes there. */
  during(member: number, { fromUs, toUs }: Pick<Wait, 'fromUs' | 'toUs'>): readonly MemberState[] {
    const { left, right } = bisector(({ atUs }: { readonly atUs: number }) => atUs);
    const within = this.samples.slice(right(this.samples, fromUs), left(this.samples, toUs));
    return within.map(({ states }) => states[member]!);
  }

  /** The highest index that any member has applied. */
  get maxApplied(): number {
    return this.samples.reduce((most, { states }) => Math.max(most, ...states.map((each) => each.appliedIndex)), 0);
  }
}

/** The statement of a wait, with `M` in place of each member, and `MESSAGE` in place of the kind of Raft message. */
export function patternOf(recording: Recording, wait: Wait): string {
  const text = waitText(recording, wait).replace(new RegExp(`\\b(${recording.members.join('|')})\\b`, 'g'), 'M');
  return wait.message === undefined ? text : text.replace(/\bthe .*?(?= (from|to|was) )/, 'the MESSAGE');
}

/** Whether the statement of a wait, as a user reads it, was true of the members that it names for the whole wait. */
export function isBorneOut(
  { recording, samples }: { readonly recording: Recording; readonly samples: StateSamples },
  row: number,
  wait: Wait,
): boolean {
  const { fromUs, toUs, message = Number.NaN } = wait;
  const { disks, moments, members } = recording;
  const named = waitText(recording, wait)
    .split(/[ ']/)
    .flatMap((word) => (members.includes(word) ? members.indexOf(word) : []));
  const member = named[0]!;
  const always = (test: (state: MemberState) => boolean): boolean => samples.during(member, wait).every(test);
  const hasHappened = (us: number | undefined): boolean => us! <= fromUs;
  const isPending = (us: number | undefined): boolean => !(us! < toUs);

  // The attempts, the message and the disk writes that the statement is about.
  const attempts = attemptsOf(recording, row);
  const own = attempts.filter((attempt) => attempt.member === member && hasHappened(attempt.sentUs));
  const { from, to, queuedUs, sentUs, writtenUs, arrivedUs, processedUs, droppedUs } = recording.messages.columns;
  const goes = (sender: number | undefined, receiver: number | undefined): boolean =>
    from[message] === sender && to[message] === receiver;
  const writes = (isBackend: number, since: Float64Array, until: Float64Array): boolean =>
    disks.member.some(
      (writer, i) =>
        writer === member && disks.isBackend[i] === isBackend && hasHappened(since[i]) && isPending(until[i]),
    );

  const checks: Readonly<Record<string, () => boolean>> = {
    'the client had not sent the request': () => attempts.every(({ sentUs }) => isPending(sentUs)),
    'the client had not sent the request again': () =>
      attempts.every(({ sentUs }) => hasHappened(sentUs) || isPending(sentUs)) &&
      attempts.some(({ failedUs }) => hasHappened(failedUs)),
    'M had not received the request': () => own.some(({ receivedUs }) => isPending(receivedUs)),
    "the client had not received M's response": () => own.some(({ executedUs }) => hasHappened(executedUs)),
    'the request was queued at M': () => own.some((each) => hasHappened(each.receivedUs) && isPending(each.begunUs)),
    'M was in an earlier ReadIndex round': () =>
      always(({ isReading }) => isReading) && own.some(({ roundUs }) => isPending(roundUs)),
    'M had no read index for the request': () =>
      always(({ isReading }) => isReading) && own.some(({ confirmedUs }) => isPending(confirmedUs)),
    'M had not applied the read index': () => own.some(({ entry }) => always((each) => each.appliedIndex < entry)),
    'M had not committed the write': () =>
      own.some(({ entry }) => {
        const minIndex = entry >= 0 ? entry : samples.maxApplied + 1;
        return always(({ commitIndex }) => commitIndex < minIndex);
      }),
    'M had not executed the request': () =>
      own.some((each) => hasHappened(each.receivedUs) && isPending(each.executedUs)),
    'M had restarted without the request': () =>
      always(({ up }) => up) &&
      moments.some(
        (moment) =>
          moment.kind === 'crashed' &&
          moment.member === members[member] &&
          hasHappened(moment.atUs) &&
          own.some(({ receivedUs }) => receivedUs <= moment.atUs),
      ),
    'M had not sent the MESSAGE to M': () =>
      goes(member, named[1]) && hasHappened(queuedUs[message]) && isPending(writtenUs[message]),
    'the MESSAGE was in flight from M to M': () =>
      goes(member, named[1]) && hasHappened(writtenUs[message]) && arrivedUs[message]! >= toUs,
    'the MESSAGE from M to M was undelivered': () =>
      goes(member, named[1]) && hasHappened(sentUs[message]) && Number.isNaN(processedUs[message]),
    'the MESSAGE from M to M was lost': () =>
      goes(member, named[1]) && hasHappened(droppedUs[message]) && Number.isNaN(processedUs[message]),
    'M had not processed the MESSAGE from M': () =>
      goes(named[1], member) && hasHappened(arrivedUs[message]) && isPending(processedUs[message]),
    'M was down': () => always(({ up }) => !up),
    'M was hung': () => always(({ isPaused }) => isPaused),
    'M knew no leader': () => always(({ up, hasLeader }) => up && !hasLeader),
    "M's WAL write had not reached the disk": () => writes(0, disks.askedUs, disks.begunUs),
    "M's disk was syncing the WAL": () => writes(0, disks.begunUs, disks.endedUs),
    "M's database commit had not reached the disk": () => writes(1, disks.askedUs, disks.begunUs),
    "M's disk was syncing the database": () => writes(1, disks.begunUs, disks.endedUs),
  };
  return checks[patternOf(recording, wait)]?.() ?? false;
}
