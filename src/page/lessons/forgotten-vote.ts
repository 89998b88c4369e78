/*
 * The lesson on finding a Raft bug. It replays a *schedule* (a test case of `etcdsim check`) with a *mutant* (a deliberate
 * bug). Playback pauses at each of the `stops`, at `atUs`, after playing the `leadUs` before it. A `guess` is a quiz
 * question that the run answers. In the final `attempt`, the reader repeats the run without the bug.
 */
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import { type CheckLesson, estimate } from './lesson.ts';
import { firstMoment, halfWayUs } from './moments.ts';

/** A counterexample to Election Safety for the mutant `vote-not-remembered`, as short as it gets: three members start, and nothing else. */
const SCHEDULE = {
  seed: 42488664,
  settings: {
    voters: 3,
    spares: 0,
    clients: 1,
    tickMs: 100,
    electionTicks: 5,
    preVote: false,
    checkQuorum: true,
    snapshotCount: 10_000,
    catchUpEntries: 4,
    maxInflight: 512,
    maxMessageBytes: 1_048_576,
    delayMs: 10,
    jitterMs: 0,
    fsyncMs: 20,
    balancer: 'round-robin',
    requestTimeoutMs: 800,
  },
  runMs: 500,
  steps: [],
};

/** The two members that ask for votes, in this order, and the one that both ask. */
function rolesIn({ recording }: JudgedRun) {
  const candidates = recording.moments.flatMap((moment) => (moment.kind === 'campaigned' ? [moment.member] : []));
  const [first = 'nobody', second = 'nobody'] = candidates;
  const voter = recording.members.find((member) => !candidates.includes(member)) ?? 'nobody';
  return { first, second, voter };
}

/** The number of members that have been elected. There was one election. */
function winnerCount({ recording }: JudgedRun): number {
  return recording.moments.filter(({ kind }) => kind === 'became-leader').length;
}

const LEADERS = { None: 0, One: 1, Two: 2 };

export const forgottenVote: CheckLesson = {
  name: 'bug',
  title: 'A bug in Raft, found by a test',
  summary: 'What goes wrong when a member forgets that it has voted.',
  topics: ['testing', 'safety', 'simulation', 'two leaders'],
  isBare: true,
  schedule: { schedule: SCHEDULE, mutant: 'vote-not-remembered', only: 'Election Safety' },
  stops: [
    {
      atUs: (run) => {
        const { second, voter } = rolesIn(run);
        return halfWayUs(run.recording, { type: 'MsgVote', afterUs: 0, from: second, to: voter });
      },
      leadUs: 55_000,
      text: (run) => {
        const { first, second, voter } = rolesIn(run);
        return `Three members have just started. ${first} and ${second} both want to lead, so ${voter} decides. ${first} has asked it first; the question from ${second} is on its way.`;
      },
    },
    {
      atUs: (run) => {
        const { second, voter } = rolesIn(run);
        return halfWayUs(run.recording, { type: 'MsgVoteResp', afterUs: 0, from: voter, to: second });
      },
      leadUs: 11_000,
      text: (run) => {
        const { first, second, voter } = rolesIn(run);
        return `${voter} has voted for ${first}, and should refuse ${second}. But we have built in a *bug*: ${voter} forgets that it has voted, and votes again.`;
      },
    },
    {
      guess: estimate('How many leaders will this term have?', LEADERS, winnerCount),
      atUs: ({ recording }) => recording.endUs,
      leadUs: 6_000,
      text: (run) => {
        const { first, second } = rolesIn(run);
        return `${first} and ${second} have two votes each, so both lead in the same term. A test that tries one random run after another has found this one, and stops it here.`;
      },
    },
  ],
  attempt: {
    guess: estimate(
      'A simulated run can be repeated exactly. How many leaders does it have if the members remember their votes?',
      LEADERS,
      winnerCount,
    ),
    button: 'Repeat it without the bug',
    schedule: { schedule: SCHEDULE },
    isDone: (run) => winnerCount(run) === 1,
    atUs: (run) => {
      const { second } = rolesIn(run);
      return firstMoment(run, 'leader-changed', ({ member }) => member === second)?.atUs;
    },
    leadUs: 25_000,
    outcome: (run) => {
      const { first, second, voter } = rolesIn(run);
      return `${voter} has refused ${second}, and ${first} leads alone. The same run that showed the bug now shows that it is gone.`;
    },
  },
};
