/*
 * The lesson on losing a data centre. Playback pauses at each of the `stops`, at `atUs`, after playing the `leadUs` before
 * it. A `guess` is a quiz question that the run answers. In the final `attempt`, the reader removes the witness.
 */
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import { durationText } from '../../words/duration.ts';
import { type ScenarioLesson, yesOrNo } from './lesson.ts';
import { afterInjection, electedUs, injectedUs, lastInjectedUs, newLeader, writesAfter } from './moments.ts';

const SCENARIO = `\
name: witness

cluster:
  version: "3.5"
  members: [a1, a2, b1, b2, w]
  leader: a1

network:
  zones:
    rtt:
      north: { south: 40ms, third: 40ms }
      south: { third: 40ms }
    of: { a1: north, a2: north, b1: south, b2: south, w: third, client1: south }

client:
  request-timeout: 5s

workload:
  kind: open-loop
  operations: put
  rate: 10/s
  arrivals: even

faults:
  - { at: 2s, action: crash, target: a1 }
  - { at: 2s, action: crash, target: a2 }

allow-quorum-loss: true

stop:
  after: 8s
`;

const writesAgain = (run: JudgedRun): boolean => writesAfter(run, lastInjectedUs(run));

export const witness: ScenarioLesson = {
  name: 'witness',
  title: 'Two data centres and a witness',
  summary: 'Why two places are not enough to survive the loss of one.',
  topics: ['zone', 'region', 'disaster', 'tie-breaker'],
  scenario: SCENARIO,
  stops: [
    {
      atUs: afterInjection(-50_000),
      leadUs: 600_000,
      text: () =>
        'Two data centres, north and south, have two members each. A fifth member, w, stands alone in a third place. It is the *witness*.',
    },
    {
      guess: yesOrNo('The north will lose its power, and the leader with it. Can one write afterwards?', writesAgain),
      atUs: afterInjection(400_000),
      leadUs: 450_000,
      text: () => 'The north is gone. Three of five members are left: b1, b2 and w. That is still a quorum.',
    },
    {
      atUs: electedUs,
      leadUs: 2e6,
      text: (run) =>
        `${newLeader(run)} has all three votes, and leads. ${durationText((electedUs(run) ?? 0) - (injectedUs(run) ?? 0))} after the loss of a whole data centre, writes work again.`,
    },
  ],
  attempt: {
    guess: yesOrNo('A third place costs money. Without the witness, can the south go on alone?', writesAgain),
    button: 'Remove the witness',
    edits: () => [{ path: 'cluster.members', value: ['a1', 'a2', 'b1', 'b2'] }, { path: 'network.zones.of.w' }],
    isDone: ({ settings }) => settings.cluster.members.length < 5,
    atUs: afterInjection(3e6),
    leadUs: 3_200_000,
    outcome: () =>
      'Two of four are not more than half. From the south, a dead north looks the same as a cut cable: if each half went on alone, there would be two truths.',
  },
};
