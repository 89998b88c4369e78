/*
 * The lesson on round robin and pick leader. Playback pauses at each of the `stops`, at `atUs`, after playing the `leadUs`
 * before it. In the final `attempt`, the reader guesses the effect of another balancer, and then runs it.
 */
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import { exactValue } from '../../run/measuring/bounds.ts';
import { durationText } from '../../words/duration.ts';
import { estimate, type ScenarioLesson } from './lesson.ts';
import { firstRequest, halfWayUs } from './moments.ts';

const SCENARIO = `\
name: in-turn

cluster:
  version: "3.6"
  members: 3
  leader: m1

network:
  members:
    egress: { delay: 30ms }

client:
  balancer: round-robin

workload:
  kind: kube-apiserver-init
  version: "1.36"
`;

/** When the first write that went to a follower was on its way to the leader, after the busy first seconds. */
function detourUs(run: JudgedRun): number | undefined {
  const { recording } = run;
  const request = firstRequest(
    run,
    ({ issuedUs, proposedUs, member }) => issuedUs > recording.startUs + 16e6 && proposedUs > 0 && member > 0,
  );
  return request && halfWayUs(recording, { type: 'MsgProp', afterUs: request.proposedUs });
}

/** How long the control plane took to start. */
const startUpTimeUs = ({ result }: JudgedRun): number => (exactValue(result.metrics['total']) ?? Number.NaN) * 1e6;

export const inTurn: ScenarioLesson = {
  name: 'in-turn',
  title: 'To each in turn, or to the leader only?',
  summary: 'What Kubernetes gains when its requests take no detour.',
  topics: ['Kubernetes', 'control plane', 'load balancing', 'round robin'],
  scenario: SCENARIO,
  stops: [
    {
      atUs: ({ recording }) => recording.startUs + 2e6,
      leadUs: 1e6,
      text: () =>
        'The *control plane* is the part of Kubernetes that decides what runs where. Here one starts up: its apiserver fills etcd, which is 30 ms away.',
    },
    {
      atUs: detourUs,
      leadUs: 20_000,
      text: () =>
        'It sends its requests to m1, m2 and m3 in turn. So two in three reach a follower, and take the detour to the leader.',
    },
    {
      atUs: ({ recording }) => recording.startUs + 20e6,
      leadUs: 3e6,
      shows: 'charts',
      text: () =>
        'Every dot is one request. Most lie on two lines: about 90 ms through the leader, and about 150 ms through a follower.',
    },
    {
      atUs: ({ recording }) => recording.endUs,
      leadUs: 3e6,
      shows: 'charts',
      text: (run) =>
        `There are hundreds of requests, and many wait for the one before. So the detours add up. The start takes ${durationText(startUpTimeUs(run))}.`,
    },
  ],
  attempt: {
    guess: estimate(
      'The apiserver can find out who leads, and send everything there. How long does the start take then?',
      { 'About 30 s': 30e6, 'About 50 s': 50e6, 'As long as before': 65e6 },
      startUpTimeUs,
    ),
    button: 'Send everything to the leader',
    edits: () => [{ path: 'client.balancer', value: 'pick-leader' }],
    isDone: ({ settings }) => settings.client.balancer.name !== 'round-robin',
    atUs: ({ recording }) => recording.endUs,
    outcome: (run) =>
      `It takes ${durationText(startUpTimeUs(run))}, and the upper line is almost gone. With many more clients that can change: then the leader has all the work to do alone.`,
  },
};
