/*
 * The lesson on write latency. Playback pauses at each of the `stops`, at `atUs`, after playing the `leadUs` before it. A
 * `guess` is a quiz question that the run answers. In the final `attempt`, the reader changes the balancer.
 */
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import { durationText } from '../../words/duration.ts';
import { estimate, type ScenarioLesson } from './lesson.ts';
import { firstRequest, halfWayUs, type RecordedRequest, responseHalfWayUs, tookUs } from './moments.ts';

const SCENARIO = `\
name: three-delays

cluster:
  version: "3.5"
  members: 3
  leader: m1

network:
  members:
    egress: { delay: 100ms }

client:
  balancer: round-robin

workload:
  kind: sequential
  operations: put
  think-time: 200ms
  dial-first: true
  count: 12
`;

/** The first write that was sent to the leader (member 0), or to a follower. */
const firstWriteVia = (run: JudgedRun, member: 'leader' | 'follower'): RecordedRequest | undefined =>
  firstRequest(run, (request) => (request.member === 0) === (member === 'leader'));

const meanUs = ({ result }: JudgedRun): number => (result.metrics['wait_mean']?.value ?? Number.NaN) * 1000;

const SHORT_OPTIONS_US = { '100 ms': 100_000, '200 ms': 200_000, '300 ms': 300_000 };
const LONG_OPTIONS_US = { '300 ms': 300_000, '400 ms': 400_000, '500 ms': 500_000 };

export const threeDelays: ScenarioLesson = {
  name: 'three-delays',
  title: 'How long a write takes',
  summary: 'Which messages a write waits for, and what a detour through a follower costs.',
  topics: ['latency', 'round trip', 'forwarding'],
  scenario: SCENARIO,
  stops: [
    {
      atUs: (run) => (firstWriteVia(run, 'leader')?.proposedUs ?? Number.NaN) + 15_000,
      leadUs: 15_000,
      text: () =>
        'These members are far away: whatever they send takes 100 ms to arrive. A write has just reached m1, the leader.',
    },
    {
      guess: estimate('How long until the apiserver has its answer?', SHORT_OPTIONS_US, (run) =>
        tookUs(firstWriteVia(run, 'leader')),
      ),
      atUs: (run) => responseHalfWayUs(firstWriteVia(run, 'leader')),
      text: (run) =>
        `The copy, the reply to it, and the answer: three messages, one after another. That makes ${durationText(tookUs(firstWriteVia(run, 'leader')))}.`,
    },
    {
      guess: estimate('The next write goes to m2, a follower. How long will that one take?', LONG_OPTIONS_US, (run) =>
        tookUs(firstWriteVia(run, 'follower')),
      ),
      atUs: (run) =>
        halfWayUs(run.recording, {
          type: 'MsgProp',
          afterUs: firstWriteVia(run, 'follower')?.proposedUs ?? Number.NaN,
        }),
      leadUs: 50_000,
      text: () => 'A follower may not decide anything, so m2 *forwards* the write to m1. That is one message more.',
    },
    {
      atUs: (run) => responseHalfWayUs(firstWriteVia(run, 'follower')),
      leadUs: 400_000,
      text: (run) =>
        `And m2 may only answer when m1 has told it that the write is committed. Five messages instead of three: ${durationText(tookUs(firstWriteVia(run, 'follower')))}.`,
    },
  ],
  attempt: {
    guess: estimate(
      'Two writes in three take this detour, so the average is 430 ms. What is it if all go straight to the leader?',
      SHORT_OPTIONS_US,
      meanUs,
    ),
    button: 'Send everything to the leader',
    edits: () => [{ path: 'client.balancer', value: 'pick-leader' }],
    isDone: ({ settings }) => settings.client.balancer.name !== 'round-robin',
    atUs: ({ recording }) => recording.endUs,
    outcome: (run) =>
      `Now a write takes ${durationText(meanUs(run))} on average. No trick gets below three messages: they are the price of a quorum.`,
  },
};
