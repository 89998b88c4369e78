/*
 * The lesson on a write that is forwarded to a dead leader. Playback pauses at each of the `stops`, at `atUs`, after
 * playing the `leadUs` before it. A `guess` is a quiz question that the run answers. In the final `attempt`, the reader
 * changes the balancer.
 */
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import { durationText } from '../../words/duration.ts';
import { estimate, type ScenarioLesson, yesOrNo } from './lesson.ts';
import { electedUs, firstRequest, injectedUs, newLeader, type RecordedRequest, tookUs } from './moments.ts';

const SCENARIO = `\
name: lost-write

cluster:
  version: "3.5"
  members: 3
  leader: m1

network:
  members:
    egress: { delay: 100ms }

client:
  balancer: { name: fixed, to: m2 }
  request-timeout: 5s

workload:
  kind: sequential
  operations: put
  think-time: 2s
  dial-first: true

faults:
  - { at: 250ms, action: crash, target: m1 }

stop:
  after: 12s
`;

/** The first write that never got an answer. */
const lost = (run: JudgedRun): RecordedRequest | undefined => firstRequest(run, ({ error }) => error >= 0);

/** How long after the crash the client learnt of it. */
const noticedUs = (run: JudgedRun): number => (lost(run)?.endedUs ?? Number.NaN) - (injectedUs(run) ?? Number.NaN);

export const lostWrite: ScenarioLesson = {
  name: 'lost-write',
  title: 'The write that went to a dead leader',
  summary: 'Why a client can wait for seconds although the cluster works again.',
  topics: ['request timeout', 'lost write', 'retry'],
  scenario: SCENARIO,
  stops: [
    {
      atUs: (run) => (lost(run)?.proposedUs ?? Number.NaN) + 60_000,
      leadUs: 60_000,
      text: () =>
        'The apiserver writes through m2, which forwards the write to m1. But m1 has just died. m2 has done its part, and waits for the result.',
    },
    {
      atUs: (run) => (electedUs(run) ?? Number.NaN) + 150_000,
      leadUs: 2e6,
      text: (run) => `${newLeader(run)} has been elected, and the cluster works again. One request still waits.`,
    },
    {
      guess: yesOrNo(
        'Will the new leader finish that write?',
        (run) => (firstRequest(run, () => true)?.error ?? 0) < 0,
      ),
      atUs: (run) => lost(run)?.endedUs,
      leadUs: 3e6,
      text: (run) =>
        `The write is not in any log, and nobody sends it again. After ${durationText(tookUs(lost(run)))} the apiserver gives up. It cannot even tell whether the value was stored.`,
    },
  ],
  attempt: {
    guess: estimate(
      'Let the apiserver write to the leader itself. When does it learn that its write is in trouble?',
      { 'At once': 0, 'After the election': 1.5e6, 'After 5 s again': 5e6 },
      noticedUs,
    ),
    button: 'Send everything to the leader',
    edits: () => [{ path: 'client.balancer', value: 'pick-leader' }],
    isDone: ({ settings }) => settings.client.balancer.name !== 'fixed',
    atUs: (run) => lost(run)?.endedUs,
    leadUs: 300_000,
    outcome: (run) =>
      `The connection breaks, so the error comes ${durationText(noticedUs(run))} after the crash. The apiserver must still find out whether the value was stored, but it can begin now.`,
  },
};
