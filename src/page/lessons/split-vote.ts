/*
 * The lesson on a split vote, which the scenario's seed produces. Playback pauses at each of the `stops`, at `atUs`, after
 * playing the `leadUs` before it. A `guess` is a quiz question that the run answers. In the final `attempt`, the reader
 * tries other seeds. The "rings" are the election timers, as the page draws them.
 */
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import { durationText } from '../../words/duration.ts';
import { countWord } from '../../words/number.ts';
import { electionsOf } from '../stage/elections.ts';
import { type ScenarioLesson, yesOrNo } from './lesson.ts';
import { afterInjection, electedUs, firstMoment, halfWayUs, newLeader } from './moments.ts';

const SCENARIO = `\
name: split-vote
seed: 11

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
  - { at: 2s, action: crash, target: m1 }

stop:
  after: 7s
`;

const campaignsIn = ({ recording }: JudgedRun): number => electionsOf(recording)[0]?.campaigns ?? 0;

export const splitVote: ScenarioLesson = {
  name: 'split-vote',
  title: 'A split vote',
  summary: 'What happens when two members want to lead at the same time, and how chance settles it.',
  topics: ['candidate', 'random timeout', 'tie'],
  isBare: true,
  scenario: SCENARIO,
  stops: [
    {
      atUs: afterInjection(500_000),
      leadUs: 800_000,
      text: () => 'The leader has died again. But this time, by chance, the two rings are almost the same length.',
    },
    {
      atUs: (run) => (secondCandidate(run)?.atUs ?? Number.NaN) + 4000,
      text: (run) => {
        const [first, second] = [firstMoment(run, 'campaigned'), secondCandidate(run)];
        const gapUs = (second?.atUs ?? 0) - (first?.atUs ?? 0);
        return `${first?.member} asks for votes. Only ${durationText(gapUs)} later, before the question has arrived, ${second?.member} asks as well. Now there are two *candidates*.`;
      },
      leadUs: 2e6,
    },
    {
      guess: yesOrNo(
        'Will one of them win this term?',
        (run) => firstMoment(run, 'became-leader')?.term === secondCandidate(run)?.term,
      ),
      atUs: bothRefuseUs,
      text: () =>
        'Each has already voted for itself, so both refuse. One vote each is not a majority. This is a *split vote*.',
    },
    {
      atUs: electedUs,
      leadUs: 2e6,
      text: (run) =>
        `If both waited equally long, they would tie for ever. So each has drawn a new ring at random. ${newLeader(run)} had the shorter one, and won the next term.`,
    },
  ],
  attempt: {
    guess: yesOrNo(
      'The same crash, with other random numbers. Will the vote be split again?',
      (run) => campaignsIn(run) > 1,
    ),
    button: 'Other random numbers',
    repeats: true,
    edits: ({ settings }) => [{ path: 'seed', value: Number(settings.seed) + 1 }],
    isDone: ({ settings }) => settings.seed !== '11',
    atUs: electedUs,
    leadUs: 2e6,
    outcome: (run) =>
      campaignsIn(run) === 1
        ? 'One member was early enough to be alone, as usual. The rings differ by up to a second, and a question arrives after 30 ms.'
        : `This time it took ${countWord(campaignsIn(run))} requests for votes until somebody won. It does happen, but seldom.`,
  },
};

/** The member that stood for election while the first one still did. */
function secondCandidate(run: JudgedRun) {
  const first = firstMoment(run, 'campaigned');
  return firstMoment(run, 'campaigned', ({ member }) => member !== first?.member, first?.atUs);
}

/** When both refusals are on their way: the later one has just left. */
function bothRefuseUs(run: JudgedRun): number {
  const { atUs: afterUs = Number.NaN, member: to = '' } = secondCandidate(run) ?? {};
  return (halfWayUs(run.recording, { type: 'MsgVoteResp', afterUs, to }) ?? Number.NaN) - 12_000;
}
