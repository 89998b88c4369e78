/*
 * The lesson on a partitioned leader. Playback pauses at each of the `stops`, at `atUs`, after playing the `leadUs` before
 * it. A `guess` is a quiz question that the run answers. In the final `attempt`, the reader turns on CheckQuorum. The page
 * draws log entries as "squares", which are hollow until they are committed.
 */
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import { durationText } from '../../words/duration.ts';
import type { ScenarioLesson } from './lesson.ts';
import { afterInjection, electedUs, firstMoment, firstRequest, injectedUs, newLeader } from './moments.ts';

const SCENARIO = `\
name: split-brain

cluster:
  version: "3.5"
  members: 3
  leader: m1
  raft: { check-quorum: false }

network:
  members:
    egress: { delay: 30ms }

client:
  balancer: round-robin
  request-timeout: 5s

workload:
  kind: open-loop
  operations: put
  rate: 5/s
  arrivals: even

faults:
  - { at: 1s, action: partition, target: m1, for: 4s }

stop:
  after: 12s
`;

const healedUs = (run: JudgedRun): number => firstMoment(run, 'fault-ended')?.atUs ?? Number.NaN;
const steppedDownUs = (run: JudgedRun): number =>
  firstMoment(run, 'stepped-down', ({ member }) => member === 'm1')?.atUs ?? Number.NaN;

/** When m1 has got the new leader's log. */
function caughtUpUs(run: JudgedRun): number {
  const fromUs = healedUs(run);
  return run.recording.states[0]!.committed.atUs.find((atUs) => atUs > fromUs) ?? Number.NaN;
}

/** Whether a write began and succeeded during the partition, through m1 (`old`) or through another member (`new`). */
function confirms(run: JudgedRun, side: 'old' | 'new'): boolean {
  const [fromUs, toUs] = [injectedUs(run) ?? Number.NaN, healedUs(run)];
  const confirmed = firstRequest(
    run,
    ({ member, issuedUs, endedUs, error }) =>
      (member === 0) === (side === 'old') && issuedUs > fromUs && endedUs < toUs && error === -1,
  );
  return confirmed !== undefined;
}

export const splitBrain: ScenarioLesson = {
  name: 'split-brain',
  title: 'A partition, and why there is no split brain',
  summary: 'What happens when the network is cut, and two members call themselves leader.',
  topics: ['partition', 'split brain', 'CheckQuorum'],
  scenario: SCENARIO,
  stops: [
    {
      atUs: afterInjection(400_000),
      leadUs: 800_000,
      text: () =>
        'A *partition*: the network between m1 and the other two is cut. All three still run, and the apiserver still reaches all three.',
    },
    {
      atUs: electedUs,
      leadUs: 2e6,
      text: (run) =>
        `The other two elect ${newLeader(run)}. m1 hears nothing of that. Now two members call themselves leader, each in its own term.`,
    },
    {
      guess: {
        question:
          'Both get writes. If both confirmed them, there would be two truths: a *split brain*. Who says "saved"?',
        options: ['Both', 'Only m1', 'Only the new leader'],
        answer: (run) => (confirms(run, 'old') ? (confirms(run, 'new') ? 0 : 1) : 2),
      },
      atUs: (run) => (electedUs(run) ?? Number.NaN) + 550_000,
      leadUs: 550_000,
      pointsAt: 'log',
      text: () =>
        'm1 stores what it gets, but finds no quorum. Its squares stay hollow, and those requests wait. Only one side of a cut can have a majority.',
    },
    {
      atUs: (run) => caughtUpUs(run) + 50_000,
      leadUs: 1_600_000,
      text: () =>
        'The network is repaired. m1 sees the newer term and follows. Its hollow squares are overwritten, which breaks no promise: it never said "saved".',
    },
  ],
  attempt: {
    guess: {
      question:
        'We had turned off *CheckQuorum*, which makes a leader count who still answers. With it, when does m1 give up?',
      options: ['During the partition', 'Only afterwards'],
      answer: (run) => (steppedDownUs(run) < healedUs(run) ? 0 : 1),
    },
    button: 'Turn on CheckQuorum',
    edits: () => [{ path: 'cluster.raft.check-quorum', value: true }],
    isDone: ({ settings }) => settings.cluster.members.every(({ raft }) => raft.checkQuorum),
    atUs: (run) => steppedDownUs(run) + 100_000,
    leadUs: 2_400_000,
    outcome: (run) =>
      `m1 gives up by itself after ${durationText(steppedDownUs(run) - (injectedUs(run) ?? 0))}, as it does in etcd. The data was safe without that. But now m1 knows that it is of no use to clients.`,
  },
};
