/*
 * The lesson on quorums. Playback pauses at each of the `stops`, at `atUs`, after playing the `leadUs` before it. A
 * `guess` is a quiz question that the run answers. In the final `attempt`, the reader kills a third member.
 */
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import { durationText } from '../../words/duration.ts';
import { type ScenarioLesson, yesOrNo } from './lesson.ts';
import {
  firstRequest,
  halfWayUs,
  injectedUs,
  lastInjectedUs,
  type RecordedRequest,
  responseHalfWayUs,
  tookUs,
  writesAfter,
} from './moments.ts';

const SCENARIO = `\
name: majority

cluster:
  version: "3.5"
  members: 5
  leader: m1

network:
  members:
    egress: { delay: 100ms }

client:
  balancer: pick-leader
  request-timeout: 20s

workload:
  kind: sequential
  operations: put
  think-time: 300ms

faults:
  - { at: 3s, action: crash, target: m4 }
  - { at: 3s, action: crash, target: m5 }

allow-quorum-loss: true

stop:
  after: 8s
`;

/** A write while all is well. */
const earlyWrite = (run: JudgedRun): RecordedRequest | undefined =>
  firstRequest(run, ({ issuedUs }) => issuedUs > run.recording.startUs + 1e6);

/** The first write after two members died. */
const lateWrite = (run: JudgedRun): RecordedRequest | undefined =>
  firstRequest(run, ({ issuedUs }) => issuedUs > (injectedUs(run) ?? Number.NaN));

/** When the first message of this type after the request's proposal is halfway to its receiver. */
const halfWay = (run: JudgedRun, type: string, request = earlyWrite(run)): number | undefined =>
  halfWayUs(run.recording, { type, afterUs: request?.proposedUs ?? Number.NaN });

const stillWrites = (run: JudgedRun): boolean => writesAfter(run, lastInjectedUs(run));

export const majority: ScenarioLesson = {
  name: 'majority',
  title: 'Quorum: why a write needs a majority',
  summary: 'Why one copy is too few, five are not needed, and three of five are just right.',
  topics: ['quorum', 'log', 'commit', 'replication', 'apiserver'],
  scenario: SCENARIO,
  stops: [
    {
      atUs: (run) => (earlyWrite(run)?.proposedUs ?? Number.NaN) + 15_000,
      leadUs: 40_000,
      pointsAt: 'clients',
      text: () =>
        'This is the *apiserver*, which keeps the data of Kubernetes in etcd. It has sent a new value to m1, and its request waits for an answer.',
    },
    {
      atUs: (run) => halfWay(run, 'MsgApp'),
      pointsAt: 'log',
      text: () =>
        "The little squares are each member's *log*, its list of changes. Only m1 has the newest one. It is hollow: if m1 died now, it might be lost.",
    },
    {
      atUs: (run) => halfWay(run, 'MsgAppResp'),
      text: () =>
        'The others store their copies and say so. m1 needs only two answers: three of five are a majority, also called a *quorum*.',
    },
    {
      atUs: (run) => responseHalfWayUs(earlyWrite(run)),
      text: () => 'Now the change is *committed*: m1 fills its square, and answers "saved".',
    },
    {
      atUs: (run) => (earlyWrite(run)?.endedUs ?? Number.NaN) + 20_000,
      text: () =>
        'Why three? A new leader needs three votes, too. Any three members include one that has the change, and it votes for nobody who lacks it.',
    },
    {
      guess: yesOrNo('Five members, two die. Can one still write?', stillWrites),
      atUs: (run) => responseHalfWayUs(lateWrite(run)),
      leadUs: 900_000,
      text: (run) =>
        `m1, m2 and m3 are still a quorum. The apiserver notices nothing: this write takes ${durationText(tookUs(lateWrite(run)))}, as before.`,
    },
  ],
  attempt: {
    guess: yesOrNo('A third member dies, but the leader lives. Can one still write?', stillWrites),
    button: 'Kill m3, too',
    edits: ({ settings }) => [
      { path: `faults[${settings.faults.length}]`, value: { at: '5s', action: 'crash', target: 'm3' } },
    ],
    isDone: ({ settings }) => new Set(settings.faults.map(({ target }) => target)).size > 2,
    atUs: (run) => Math.min(run.recording.endUs, lastInjectedUs(run) + 900_000),
    leadUs: 1_200_000,
    outcome: (run) =>
      stillWrites(run)
        ? 'Three members are at work again, and that is a quorum. Writes go on.'
        : 'Two of five are not a quorum. The last square stays hollow and the request waits. Nothing confirmed is lost, but all stands still until a third is back.',
  },
};
