/*
 * The lesson on delay and the election timeout. Playback pauses at each of the `stops`, at `atUs`, after playing the
 * `leadUs` before it. A `guess` is a quiz question that the run answers. In the final `attempt`, the reader raises the
 * delay. The "rings" are the election timers, as the page draws them.
 */
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import { type ScenarioLesson, yesOrNo } from './lesson.ts';
import { afterInjection, electedUs, halfWayUs, newLeader } from './moments.ts';

const SCENARIO = `\
name: slow-network

cluster:
  version: "3.5"
  members: 3
  leader: m1

network:
  members:
    egress: { delay: 30ms }

workload:
  kind: idle

faults:
  - { at: 1s, action: egress-delay, target: m1, delay: 600ms }

stop:
  after: 6s
`;

const elects = (run: JudgedRun): boolean => electedUs(run) !== undefined;

export const slowNetwork: ScenarioLesson = {
  name: 'slow-network',
  title: 'A slow network changes nothing, until it changes everything',
  summary: 'What a follower really measures, and where the edge is.',
  topics: ['election timeout', 'timer', 'delay'],
  isBare: true,
  scenario: SCENARIO,
  stops: [
    {
      atUs: ({ recording }) => halfWayUs(recording, { type: 'MsgHeartbeat', afterUs: recording.startUs + 800_000 }),
      leadUs: 400_000,
      text: () =>
        "The length of a follower's timer is its *election timeout*. In etcd it lies between 1 and 2 s. A heartbeat is on its way for only 30 ms here.",
    },
    {
      guess: yesOrNo(
        'From now on, whatever m1 sends takes 600 ms: twenty times as long. Will there be an election?',
        elects,
      ),
      atUs: afterInjection(590_000),
      leadUs: 800_000,
      text: () =>
        'The rings sink while the first slow heartbeat is on its way. But it will arrive before they are empty.',
    },
    {
      atUs: afterInjection(2e6),
      leadUs: 1_500_000,
      text: () =>
        'And the rings are as full as ever. Heartbeats arrive ten times a second again, only later. A follower notices gaps, not delay.',
    },
  ],
  attempt: {
    guess: yesOrNo('What if the delay jumps to 2.5 s instead? Will there be an election?', elects),
    button: 'Make it 2.5 s',
    edits: () => [{ path: 'faults[0].delay', value: '2500ms' }],
    isDone: ({ settings }) => settings.faults[0]?.options['delay'] !== '600ms',
    atUs: (run) => electedUs(run) ?? afterInjection(2e6)(run),
    leadUs: 2_200_000,
    outcome: (run) =>
      elects(run)
        ? `This gap is longer than the rings. m1 is alive and its heartbeats are on their way, but too late: ${newLeader(run)} has been elected.`
        : 'That gap is still shorter than the rings, so nothing happens.',
  },
};
