/*
 * The lesson on leader election. Playback pauses at each of the `stops`, at `atUs`, after playing the `leadUs` before it.
 * A `guess` is a quiz question that the run answers. In the final `attempt`, the reader restarts the dead leader.
 */
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import { durationText } from '../../words/duration.ts';
import { decisiveVoteUs, electionsOf } from '../stage/elections.ts';
import type { ScenarioLesson } from './lesson.ts';
import { afterInjection, electedUs, firstMoment, halfWayUs, injectedUs, leaderAt, newLeader } from './moments.ts';

const SCENARIO = `\
name: election

cluster:
  version: "3.5"
  members: 3
  leader: m1
  raft: { pre-vote: false }

network:
  members:
    egress: { delay: 30ms }

workload:
  kind: idle

faults:
  - { at: 2s, action: crash, target: m1 }

allow-quorum-loss: true

stop:
  after: 7s
`;

const FOLLOWERS = ['m2', 'm3'];
/** Hidden before the first guess: terms are not introduced yet, and the timers would reveal the answer. */
const HIDDEN_AT_FIRST = ['term', 'countdown'] as const;

/** Finds the time at which the first heartbeat after `sinceStartUs` is halfway to its receiver. */
const heartbeatAfter =
  (sinceStartUs: number) =>
  ({ recording }: JudgedRun): number | undefined =>
    halfWayUs(recording, { type: 'MsgHeartbeat', afterUs: recording.startUs + sinceStartUs });

export const election: ScenarioLesson = {
  name: 'election',
  title: 'An election',
  summary: 'How the others find a new leader when theirs has died, and why each term has only one.',
  topics: ['leader', 'heartbeat', 'term', 'vote', 'crash'],
  isBare: true,
  scenario: SCENARIO,
  stops: [
    {
      atUs: (run) => (heartbeatAfter(400_000)(run) ?? Number.NaN) + 60_000,
      hides: HIDDEN_AT_FIRST,
      text: () =>
        'Three computers, the *members*, keep copies of the same data. One of them, m1, is the *leader*: every change goes through it.',
    },
    {
      atUs: heartbeatAfter(600_000),
      leadUs: 130_000,
      hides: HIDDEN_AT_FIRST,
      text: () =>
        'Ten times a second, the leader tells its *followers* that it is still there. This is the *heartbeat*.',
    },
    {
      atUs: heartbeatAfter(1_100_000),
      leadUs: 450_000,
      hides: HIDDEN_AT_FIRST,
      text: () => 'The ring around a follower is its election timer. It runs down, and each heartbeat resets it.',
    },
    {
      atUs: afterInjection(400_000),
      leadUs: 800_000,
      hides: HIDDEN_AT_FIRST,
      text: () => 'Now m1 dies. Nobody announces that. The heartbeats just stop, and nothing tops up the rings.',
    },
    {
      guess: {
        question:
          'Each follower has drawn the length of its timer at random. The rings are covered now: who will run out first?',
        options: FOLLOWERS,
        firstKey: 2,
        hides: ['ring'],
        answer: (run) => FOLLOWERS.indexOf(firstMoment(run, 'campaigned')?.member ?? ''),
      },
      atUs: (run) => (firstMoment(run, 'campaigned')?.atUs ?? Number.NaN) - 1000,
      leadUs: 2e6,
      hides: ['term'],
      text: (run) => {
        const { atUs = 0, member } = firstMoment(run, 'campaigned') ?? {};
        return `After ${durationText(atUs - (injectedUs(run) ?? 0))} of silence, the ring of ${member} is empty. It has had enough.`;
      },
    },
    {
      atUs: (run) => halfWayUs(run.recording, { type: 'MsgVote', afterUs: injectedUs(run) ?? Number.NaN }),
      text: (run) =>
        `${newLeader(run)} calls an election, which starts a new *term*. It votes for itself, and asks the others for their votes.`,
    },
    {
      atUs: ({ recording }) => decisiveVoteUs(recording, electionsOf(recording)),
      text: (run) => {
        const winner = newLeader(run);
        const voter = FOLLOWERS.find((name) => name !== winner);
        return `${voter} gives ${winner} its vote. Every member has one vote per term, and may not take it back.`;
      },
    },
    {
      atUs: (run) => (electedUs(run) ?? Number.NaN) + 15_000,
      text: (run) =>
        `Two votes out of three are a *majority*, so ${newLeader(run)} leads. Nobody else can win this term: there are not enough votes left.`,
    },
  ],
  attempt: {
    guess: {
      question: 'Suppose that m1 is started again. It was the leader when it died. Who leads then?',
      options: ['m1 again', 'The new leader'],
      answer: (run) => (leaderAt(run, run.recording.endUs) === 'm1' ? 0 : 1),
    },
    button: 'Start m1 again',
    edits: () => [{ path: 'faults[0].for', value: '3s' }],
    isDone: ({ settings }) => settings.faults[0]?.forUs !== 0,
    atUs: ({ recording }) => recording.endUs - 1e6,
    leadUs: 1_600_000,
    outcome: (run) => {
      const leader = leaderAt(run, run.recording.endUs);
      return leader === 'm1'
        ? 'm1 was back in time to stand for election itself, and has won. It leads by its new votes, not by its old ones.'
        : `Every member starts as a follower. m1 hears a heartbeat from a newer term, and follows ${leader}. A leader has no right to its old job.`;
    },
  },
};
