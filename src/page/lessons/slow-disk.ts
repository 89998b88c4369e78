/*
 * The lesson on a leader with a slow disk. Playback pauses at each of the `stops`, at `atUs`, after playing the `leadUs`
 * before it. A `guess` is a quiz question that the run answers. In the final `attempt`, the reader makes the disk less
 * slow. The "rings" are the election timers, as the page draws them.
 */
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import { durationText } from '../../words/duration.ts';
import { type ScenarioLesson, yesOrNo } from './lesson.ts';
import { afterInjection, electedUs, firstMoment, injectedUs, newLeader } from './moments.ts';

const SCENARIO = `\
name: slow-disk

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
  rate: 10/s
  arrivals: even

faults:
  - { at: 2s, action: slow-disk, target: m1, extra: 3s, for: 4s }

stop:
  after: 9s
`;

const keepsLeader = (run: JudgedRun): boolean => electedUs(run) === undefined;

export const slowDisk: ScenarioLesson = {
  name: 'slow-disk',
  title: 'A slow disk topples a leader',
  summary: 'Why a computer that works, but answers late, is treated like a dead one.',
  topics: ['fsync', 'WAL', 'grey failure'],
  scenario: SCENARIO,
  stops: [
    {
      atUs: afterInjection(120_000),
      leadUs: 500_000,
      text: () =>
        "A change counts as stored only when it is on the disk. Now m1's disk gets into trouble: each write to it takes 3 s longer.",
    },
    {
      guess: yesOrNo('m1 itself is fine, and so is its network. Will it stay the leader?', keepsLeader),
      atUs: (run) => firstMoment(run, 'campaigned')?.atUs,
      leadUs: 2e6,
      text: (run) => {
        const { atUs = 0, member } = firstMoment(run, 'campaigned') ?? {};
        return `While m1 waits for its disk, it sends no heartbeats. To the others, that looks just like death. After ${durationText(atUs - (injectedUs(run) ?? 0))}, ${member} asks for votes.`;
      },
    },
    {
      atUs: electedUs,
      text: (run) =>
        `${newLeader(run)} leads. The cluster does not wait for its slowest member: a quorum with good disks is enough to go on.`,
    },
  ],
  attempt: {
    guess: yesOrNo('Let each write to the disk take only 0.3 s longer. Does m1 stay the leader now?', keepsLeader),
    button: 'Make the disk a little slow',
    edits: () => [{ path: 'faults[0].extra', value: '300ms' }],
    isDone: ({ settings }) => settings.faults[0]?.options['extra'] !== '3s',
    atUs: afterInjection(2e6),
    leadUs: 2e6,
    outcome: (run) =>
      keepsLeader(run)
        ? 'The heartbeats come late, but before the rings are empty. That is not only good: now every write waits for the slow disk, and nobody takes over.'
        : 'That is still too slow: the others lose patience and elect a new leader.',
  },
};
