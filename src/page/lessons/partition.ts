/*
 * The lesson on a disruptive follower. Playback pauses at each of the `stops`, at `atUs`, after playing the `leadUs`
 * before it. A `guess` is a quiz question that the run answers. In the final `attempt`, the reader turns on PreVote.
 */
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import { durationText } from '../../words/duration.ts';
import { type ScenarioLesson, yesOrNo } from './lesson.ts';
import { electedUs, firstMoment, newLeader } from './moments.ts';

const SCENARIO = `\
name: partition

cluster:
  version: "3.5"
  members: 3
  leader: m1
  raft: { pre-vote: false }

network:
  members:
    egress: { delay: 30ms }

client:
  request-timeout: 5s

workload:
  kind: open-loop
  operations: put
  rate: 5/s
  arrivals: even

faults:
  - { at: 1s, action: partition, target: m3, for: 4s }

stop:
  after: 14s
`;

const stepDown = (run: JudgedRun) => firstMoment(run, 'stepped-down', ({ member }) => member === 'm1');
const keepsLeader = (run: JudgedRun): boolean => stepDown(run) === undefined;

export const partition: ScenarioLesson = {
  name: 'partition',
  title: 'Back from a partition, too loudly',
  summary: 'How a follower that was cut off brings down a healthy leader, and how PreVote prevents it.',
  topics: ['partition', 'PreVote', 'disruptive member'],
  scenario: SCENARIO,
  stops: [
    {
      atUs: (run) => (firstMoment(run, 'campaigned')?.atUs ?? Number.NaN) + 12_000,
      leadUs: 2e6,
      text: () =>
        'This time a follower is cut off. m3 cannot tell a dead leader from one that is out of reach, so it asks for votes. Nobody hears it.',
    },
    {
      atUs: (run) => (firstMoment(run, 'fault-ended')?.atUs ?? Number.NaN) - 1000,
      leadUs: 2e6,
      text: () => 'Each time m3 asks in vain, its term grows. m1 and m2 are a quorum, and work on in the old term.',
    },
    {
      guess: yesOrNo(
        'Now the network is repaired. Nothing was ever wrong with m1. Does it simply go on leading?',
        keepsLeader,
      ),
      atUs: (run) => stepDown(run)?.atUs,
      leadUs: 1e6,
      text: () =>
        'm1 hears from m3, and sees a higher term than its own. It must assume that there is a newer leader somewhere, and gives up.',
    },
    {
      atUs: electedUs,
      leadUs: 2e6,
      text: (run) => {
        const winner = newLeader(run);
        const gap = durationText((electedUs(run) ?? 0) - (stepDown(run)?.atUs ?? 0));
        return `Until ${winner} was elected${winner === 'm1' ? ' again' : ''}, nobody could write for ${gap}. A member that was not even needed has interrupted everybody.`;
      },
    },
  ],
  attempt: {
    guess: yesOrNo(
      'With *PreVote*, a member first asks whether it would get votes, and raises its term only then. Does m1 go on leading now?',
      keepsLeader,
    ),
    button: 'Turn on PreVote',
    edits: () => [{ path: 'cluster.raft.pre-vote', value: true }],
    isDone: ({ settings }) => settings.cluster.members.every(({ raft }) => raft.preVote),
    atUs: (run) =>
      firstMoment(run, 'leader-changed', ({ member, leader }) => member === 'm3' && leader !== undefined)?.atUs,
    leadUs: 3e6,
    outcome: (run) =>
      keepsLeader(run)
        ? 'm3 asked, got no promise, and kept its term. So it comes back quietly. etcd does this by default since version 3.5.'
        : 'There was an election all the same: PreVote does not help against everything.',
  },
};
