/*
 * The lesson on stale reads. Playback pauses at each of the `stops`, at `atUs`, after playing the `leadUs` before it. A
 * `guess` is a quiz question that the run answers. In the final `attempt`, the reader switches from serializable reads
 * (`sget`) to linearizable ones (`lget`).
 */
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import { valueAt } from '../../run/recording/lookup.ts';
import { counted, countWord } from '../../words/number.ts';
import { type ScenarioLesson, yesOrNo } from './lesson.ts';
import {
  afterInjection,
  firstMoment,
  firstRequest,
  injectedUs,
  type RecordedRequest,
  responseHalfWayUs,
} from './moments.ts';

const SCENARIO = `\
name: stale-read

cluster:
  version: "3.5"
  members: 3
  leader: m1

network:
  members:
    egress: { delay: 30ms }

client:
  balancer: round-robin
  request-timeout: 5s

workload:
  kind: open-loop
  operations: { put: 1, sget: 1 }
  rate: 10/s
  arrivals: even

faults:
  - { at: 2s, action: partition, target: m3, for: 3s }

stop:
  after: 8s
`;

/** The index of m3, the partitioned member. */
const CUT_OFF = 2;

/** How many confirmed writes the member did not have when it answered a read. */
export function missingWrites(
  { recording: { states } }: JudgedRun,
  { member, executedUs, issuedUs }: RecordedRequest,
): number {
  const confirmed = Math.max(...states.map(({ applied }) => valueAt(applied, issuedUs)));
  return confirmed - valueAt(states[member]!.applied, executedUs);
}

/** The first serializable read that the partitioned member served while it lacked at least three writes. */
export function staleRead(run: JudgedRun): RecordedRequest | undefined {
  const { kinds } = run.recording.requests;
  return firstRequest(
    run,
    (request) =>
      kinds[request.kind] === 'stale read' &&
      request.member === CUT_OFF &&
      request.error < 0 &&
      missingWrites(run, request) >= 3,
  );
}

/** Whether the partitioned member answered a read before it was connected again. */
function answersAlone(run: JudgedRun): boolean {
  const [fromUs, toUs] = [injectedUs(run) ?? Number.NaN, firstMoment(run, 'fault-ended')?.atUs ?? Number.NaN];
  const isAnswered = ({ member, issuedUs, endedUs, error }: RecordedRequest): boolean =>
    member === CUT_OFF && error < 0 && issuedUs > fromUs && endedUs < toUs;
  return firstRequest(run, isAnswered) !== undefined;
}

/** When the partitioned member first has stored and applied all that the others have, after it is connected again. */
function caughtUpUs(run: JudgedRun): number | undefined {
  const healedUs = firstMoment(run, 'fault-ended')?.atUs ?? Number.NaN;
  const { states } = run.recording;
  const own = states[CUT_OFF]!;
  const isLevel = (log: 'stored' | 'applied', atUs: number): boolean =>
    states.every((other) => valueAt(other[log], atUs) <= valueAt(own[log], atUs));
  return own.applied.atUs.find((us) => us > healedUs && isLevel('stored', us) && isLevel('applied', us));
}

export const staleReadLesson: ScenarioLesson = {
  name: 'stale-read',
  title: 'Stale reads: quick answers may be old',
  summary: 'Why a fast read may return old data, and what it costs to be sure.',
  topics: ['stale read', 'linearizable', 'serializable', 'CAP', 'consistency'],
  scenario: SCENARIO,
  stops: [
    {
      atUs: afterInjection(650_000),
      leadUs: 1e6,
      pointsAt: 'log',
      text: () =>
        'm3 has lost contact with m1 and m2, but the apiserver still reaches it. The other two go on storing changes, and the log of m3 falls behind.',
    },
    {
      guess: yesOrNo('The apiserver asks m3 for a value, with the quick kind of read. Does m3 answer?', answersAlone),
      atUs: (run) => responseHalfWayUs(staleRead(run)),
      leadUs: 40_000,
      text: (run) => {
        const read = staleRead(run);
        return `It answers at once, although it lacks the last ${countWord(read ? missingWrites(run, read) : 0)} writes. This is a *stale read*, and nothing in the answer says so.`;
      },
    },
    {
      atUs: caughtUpUs,
      leadUs: 400_000,
      text: () =>
        'm3 is connected again and receives what it has missed. Its answers are as new as those of the others, until the next time.',
    },
  ],
  attempt: {
    guess: yesOrNo(
      'A *linearizable* read is never old: the member first asks the leader how much it must know. Does m3 answer those while it is cut off?',
      answersAlone,
    ),
    button: 'Ask for reads that are never old',
    edits: () => [{ path: 'workload.operations', value: { put: 1, lget: 1 } }],
    isDone: ({ recording }) => !recording.requests.kinds.includes('stale read'),
    atUs: afterInjection(2.5e6),
    leadUs: 2.5e6,
    outcome: (run) => {
      const { columns, kinds } = run.recording.requests;
      const late = columns.kind.filter(
        (kind, row) => kinds[kind] === 'read' && !(columns.endedUs[row]! - columns.issuedUs[row]! < 500_000),
      ).length;
      return `No answer is old now, but ${counted(late, 'read')} had to wait or failed. Always fresh, or always available: during a partition, a read cannot be both.`;
    },
  },
};
