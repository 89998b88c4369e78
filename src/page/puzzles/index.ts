/*
 * The playground's puzzles. The reader sets a puzzle's `knobs` (its controls), `cases` turns that choice into scenarios,
 * and `judge` passes or fails the run of each. If a puzzle has a `cost`, only a choice with the minimum cost solves it.
 */
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import { durationText } from '../../words/duration.ts';
import { capital } from '../../words/list.ts';
import { counted } from '../../words/number.ts';
import { firstRequest } from '../lessons/moments.ts';
import { type Choice, type Puzzle, type PuzzleOutcome, plainOptions } from './puzzle.ts';

/** When members are killed. The rest of the run is long enough for several elections. */
const INJECTION_US = 1_000_000;
const STEADY_WRITES = `\
client:
  request-timeout: 2s

workload:
  kind: open-loop
  operations: put
  rate: 10/s
  arrivals: even

allow-quorum-loss: true

stop:
  after: 9s
`;

function crashFaultsYaml(members: readonly string[]): string {
  const faults = members.map((name) => `  - { at: ${INJECTION_US / 1e6}s, action: crash, target: ${name} }\n`);
  return members.length === 0 ? '' : `\nfaults:\n${faults.join('')}`;
}

/** Passed if writes work again after the fault. */
function judgeRecovery(run: JudgedRun): PuzzleOutcome {
  const injectedUs = run.recording.startUs + INJECTION_US;
  const write = firstRequest(run, ({ issuedUs, error }) => issuedUs > injectedUs && error === -1);
  const fromUs = injectedUs - 300_000;
  if (write === undefined)
    return { isPassed: false, text: 'No write succeeds any more.', fromUs, toUs: injectedUs + 3e6 };
  const afterUs = write.endedUs - injectedUs;
  const text = afterUs < 500_000 ? 'Writes go on as before.' : `Writes work again after ${durationText(afterUs)}.`;
  return { isPassed: true, text, fromUs, toUs: write.endedUs + 500_000 };
}

const stopWrites: Puzzle = {
  name: 'stop-writes',
  title: 'Stop all writes',
  summary: 'Six members. Kill as few as possible, so that nobody can write.',
  topics: ['quorum', 'even number'],
  task: 'This cluster has six members. Stop all writes for good, and kill as few as possible.',
  hint: 'A quorum is more than half. How many of six is that?',
  moral:
    'A quorum of six is four, so three deaths stop it. Three stop a cluster of five, too: the sixth member adds nothing. That is why clusters have an odd size.',
  knobs: [
    {
      name: 'killed',
      label: 'Kill',
      options: plainOptions(['m1', 'm2', 'm3', 'm4', 'm5', 'm6']),
      start: [],
      picksMembers: true,
    },
  ],
  isBare: true,
  previewUs: INJECTION_US,
  cases: ({ killed = [] }) => [
    {
      name: '',
      scenario: `\
name: stop-writes

cluster:
  members: 6
  leader: m1

network:
  members:
    egress: { delay: 20ms }

${STEADY_WRITES}${crashFaultsYaml(killed)}`,
    },
  ],
  judge(run) {
    const outcome = judgeRecovery(run);
    return { ...outcome, isPassed: !outcome.isPassed };
  },
  cost: { of: ({ killed = [] }) => killed.length, min: 3, unit: 'death' },
};

const ZONES = ['a', 'b', 'c'];

const membersIn = (zone: string, choice: Choice): readonly string[] =>
  Array.from({ length: Number(choice[zone]?.[0]) }, (_, i) => `${zone}${i + 1}`);

const lostZone: Puzzle = {
  name: 'lost-zone',
  title: 'Survive a lost zone',
  summary: 'Three zones, and any one may fail. Get by with the fewest members.',
  topics: ['zone', 'availability'],
  task: 'Any one of three zones may fail, with all members in it. Writes must go on. Use as few members as possible.',
  hint: 'No zone may hold half of the members, or more.',
  moral:
    'One member in each zone is enough. More members do not help as long as one zone holds half of them: it is the third place that counts.',
  knobs: ZONES.map((zone) => ({
    name: zone,
    label: `Members in zone ${zone}`,
    options: plainOptions(['0', '1', '2', '3']),
    start: [{ a: '3', b: '2' }[zone] ?? '0'],
  })),
  isBare: true,
  zones: ZONES,
  previewUs: INJECTION_US / 2,
  cases(choice) {
    const used = ZONES.filter((zone) => membersIn(zone, choice).length > 0);
    const members = used.flatMap((zone) => membersIn(zone, choice));
    return used.map((lost) => ({
      name: `Zone ${lost} fails`,
      scenario: `\
name: lost-zone

cluster:
  members: [${members.join(', ')}]
  leader: ${members[0]}

network:
  zones:
    rtt:
      a: { b: 20ms, c: 20ms }
      b: { c: 20ms }
    of: { ${members.map((name) => `${name}: ${name[0]}`).join(', ')}, client1: ${used.find((zone) => zone !== lost) ?? lost} }

${STEADY_WRITES}${crashFaultsYaml(membersIn(lost, choice))}`,
    }));
  },
  judge: judgeRecovery,
  cost: { of: (choice) => ZONES.flatMap((zone) => membersIn(zone, choice)).length, min: 3, unit: 'member' },
};

const fastApi: Puzzle = {
  name: 'fast-api',
  title: 'Keep the API under a second',
  summary: 'The members have 40 ms of one-way delay, and two of them have a bad day.',
  topics: ['Kubernetes', 'latency', 'load balancing'],
  task: 'Kubernetes runs on members with 40 ms of one-way delay, and two of them will have trouble. No API call may fail, or take over a second.',
  hint: 'Run it, and watch who has trouble. A quorum can do without a slow member. A request that was sent to it cannot.',
  moral:
    'A quorum never waits for a slow follower, but a request that was sent there does. So it takes both: a healthy leader, and requests that go only there.',
  knobs: [
    { name: 'members', label: 'Members', options: plainOptions(['3', '5']), start: ['3'] },
    { name: 'leader', label: 'The leader is', options: plainOptions(['m1', 'm2', 'm3']), start: ['m1'] },
    {
      name: 'balancer',
      label: 'Requests go',
      options: {
        'round-robin': 'to each in turn',
        'least-request': 'to the less busy',
        'writes-to-leader': 'to the leader if they write',
        'pick-leader': 'all to the leader',
      },
      start: ['round-robin'],
    },
  ],
  previewUs: 500_000,
  cases: ({ members, leader, balancer }) => [
    {
      name: '',
      scenario: `\
name: fast-api

cluster:
  version: "3.6"
  members: ${members}
  leader: ${leader}

network:
  members:
    egress: { delay: 40ms }

client:
  balancer: ${balancer}

workload:
  kind: kubernetes
  nodes: 10
  pods: 1/s

faults:
  - { at: 1s, action: slow-disk, target: m1, extra: 700ms, for: 3s }
  - { at: 6s, action: pause, target: m2, for: 2s }

stop:
  after: 10s
`,
    },
  ],
  judge({ result: { metrics }, recording: { startUs, endUs } }) {
    const metric = (name: string): number => metrics[name]?.value ?? Number.NaN;
    const [slow, failed] = [metric('api_calls_over_1s'), metric('api_calls_failed')];
    const longest = durationText(metric('api_latency_max') * 1000);
    const sentences = [
      slow === 0
        ? `The slowest of ${metric('api_calls')} API calls took ${longest}.`
        : `${counted(slow, 'API call')} took over a second, up to ${longest}.`,
      ...(failed === 0 ? [] : [`${counted(failed, 'call')} failed.`]),
    ];
    return {
      isPassed: slow === 0 && failed === 0,
      text: sentences.map(capital).join(' '),
      fromUs: startUs + 500_000,
      toUs: endUs,
    };
  },
};

/** From easy to hard. */
export const PUZZLES: readonly Puzzle[] = [stopWrites, lostZone, fastApi];
