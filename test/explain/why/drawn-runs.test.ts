// @module-tag long
/* Holds the request dialog against the members' own state, in drawn runs with partitions, slow disks, pauses and hedging. */

import { sum } from 'd3-array';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readScenario } from '../../../src/explain/read-scenario.ts';
import { type RequestStory, requestStory } from '../../../src/explain/why/request-story.ts';
import { waitText } from '../../../src/explain/why/wait-text.ts';
import { Observations } from '../../../src/model/observations.ts';
import { followRequest } from '../../../src/page/stage/followed-request.ts';
import { Ways } from '../../../src/page/stage/ways.ts';
import { attemptsOf } from '../../../src/run/recording/attempts.ts';
import { Recorder } from '../../../src/run/recording/recorder.ts';
import { runScenario } from '../../../src/run/run.ts';
import { SEEDS, Sometimes } from '../../seeds.ts';
import { isBorneOut, notableRows, patternOf, StateSamples } from './true-waits.ts';

const BASE = `
name: drawn
cluster: { leader: m1 }
allow-quorum-loss: true
workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 40/s, count: 240 }
stop: { after: 20s }
`;

/** Each action, and what the dialog calls it after its target's name. */
const NOUNS: Readonly<Record<string, string>> = {
  partition: 'partition from its peers',
  'partition, from: all': 'partition from everyone',
  'slow-disk, extra: 300ms': 'slow disk',
  'slow-disk, extra: 1500ms': 'slow disk',
  pause: 'hang',
  crash: 'crash',
  'egress-delay, delay: 300ms': 'egress delay',
  'message-loss, ratio: 0.4': 'message loss',
};

const fault = fc.record({
  action: fc.constantFrom(...Object.keys(NOUNS)),
  target: fc.constantFrom('m1', 'm2', 'm3'),
  atMs: fc.integer({ min: 0, max: 4000 }),
  forMs: fc.integer({ min: 200, max: 4000 }),
});
type DrawnFault = typeof fault extends fc.Arbitrary<infer Value> ? Value : never;

/** No two faults have the same target, so none can end another, and each lasts exactly as long as the plan says. */
const plan = fc.uniqueArray(fault, { minLength: 1, maxLength: 3, selector: ({ target }) => target });

const settings: fc.Arbitrary<Readonly<Record<string, string>>> = fc.record(
  {
    seed: fc.integer({ min: 1, max: 1e6 }).map(String),
    'cluster.members': fc.constantFrom('3', '5'),
    'network.members.egress.delay': fc.constantFrom('0ms', '5ms', '40ms'),
    'client.balancer': fc.constantFrom('round-robin', 'pick-leader', 'random'),
    'client.request-timeout': fc.constantFrom('1s', '2s', '8s'),
    'client.hedging': fc.constantFrom('{ delay: 20ms }', '{ delay: 150ms, attempts: 3 }'),
  },
  { requiredKeys: ['seed', 'cluster.members', 'network.members.egress.delay', 'client.request-timeout'] },
);

function sampledRun(drawn: Readonly<Record<string, string>>, faults: readonly DrawnFault[]) {
  const written = faults.map(
    ({ action, target, atMs, forMs }) => `{ at: ${atMs}ms, target: ${target}, for: ${forMs}ms, action: ${action} }`,
  );
  const set = Object.entries({ ...drawn, faults: `[${written.join(', ')}]` }).map(([path, value]) => ({ path, value }));
  const parsed = readScenario(BASE, { set });
  if (!parsed.ok) throw new Error(parsed.errors[0]!.message);
  const { scenario, document } = parsed;
  const observations = new Observations();
  const recorder = new Recorder(
    observations,
    scenario.cluster.members.map(({ name }) => name),
  );
  const samples = new StateSamples(observations, ['usage', 'messages', 'requests', 'disks']);
  const { inspect } = samples;
  const output = runScenario(scenario, { replication: 0, document, version: 'test', observations, inspect });
  return { recording: recorder.finish(output), samples };
}

/** The rows that the plan calls for beside a request. @param startUs when the plan's times begin */
function plannedRows(faults: readonly DrawnFault[], { issuedUs, tookUs }: RequestStory, startUs: number) {
  return faults.flatMap(({ action, target, atMs, forMs }) => {
    const fromUs = Math.max(issuedUs, startUs + 1000 * atMs);
    const toUs = Math.min(issuedUs + tookUs, startUs + 1000 * (atMs + forMs));
    return fromUs < toUs ? { text: `${target}'s ${NOUNS[action]}`, periods: [{ fromUs, toUs }] } : [];
  });
}

const NOTABLE = [
  'M knew no leader',
  'M was hung',
  'M was down',
  'M had not committed the write',
  'M was in an earlier ReadIndex round',
  "M's disk was syncing the WAL",
  'the MESSAGE from M to M was lost',
  'hedged',
  'retried',
  'a fault is listed',
  'a fault is left out',
];

/** Together they have all notable cases, some of which a seed could miss. */
const EXAMPLE = {
  seed: '1',
  'cluster.members': '3',
  'network.members.egress.delay': '40ms',
  'client.request-timeout': '8s',
};
const examples: [Readonly<Record<string, string>>, DrawnFault[]][] = [
  [EXAMPLE, [{ action: 'partition', target: 'm1', atMs: 1000, forMs: 3000 }]],
  [
    { ...EXAMPLE, 'client.hedging': '{ delay: 20ms }' },
    [
      { action: 'slow-disk, extra: 300ms', target: 'm2', atMs: 0, forMs: 2000 },
      { action: 'pause', target: 'm3', atMs: 500, forMs: 1000 },
      { action: 'crash', target: 'm1', atMs: 3000, forMs: 2000 },
    ],
  ],
];

test.each(SEEDS)("a request's rows were true, add up, and stand beside all faults in force (seed %i)", (seed) => {
  const sometimes = new Sometimes(...NOTABLE);
  const check = (drawn: Readonly<Record<string, string>>, faults: readonly DrawnFault[]): void => {
    const run = sampledRun(drawn, faults);
    const { recording } = run;
    const ways = new Ways(recording);
    const { issuedUs, endedUs } = recording.requests.columns;
    const others = issuedUs.keys().filter((row) => row % 31 === 30 && issuedUs[row]! >= recording.startUs);
    for (const row of new Set([...notableRows(recording), ...others])) {
      const story = requestStory(recording, row, undefined);
      const rows = story.attempts.flatMap((attempt) => attempt.rows);
      const waits = rows.flatMap((each) => each.waits).sort((a, b) => a.fromUs - b.fromUs);
      const endUs = endedUs[row] || recording.endUs;
      const about = `${row}: ${story.title}`;

      // The rows cover the request's time, and each was true.
      const joints = [issuedUs[row], ...waits.map(({ toUs }) => toUs)];
      expect([...waits.map(({ fromUs }) => fromUs), endUs], about).toEqual(joints);
      const totalUs = sum(rows, ({ us }) => us);
      expect(totalUs, about).toBe(endUs - issuedUs[row]!);
      const untrue = waits.filter((wait) => !isBorneOut(run, row, wait));
      expect(untrue, about).toEqual([]);
      for (const { text, waits: own } of rows.filter((each) => each.text !== 'shorter waits'))
        expect(new Set(own.map((wait) => waitText(recording, wait)))).toEqual(new Set([text]));

      // Exactly the faults in force are listed.
      expect(new Set(story.faults), about).toEqual(new Set(plannedRows(faults, story, recording.startUs)));

      // The diagram highlights every attempt, and every message that the rows show in flight.
      const { fromUs, toUs, includes } = followRequest(recording, row);
      const allWays = [...ways.between(fromUs, toUs, 1e6), ...ways.ofClients(fromUs, toUs, 1e6).ways];
      const keys = allWays.filter(includes).map(({ key }) => key);
      const inFlight = waits.filter(({ name }) => name === 'message').map(({ message }) => `m${message}`);
      const attempts = attemptsOf(recording, row);
      expect(keys, about).toEqual(expect.arrayContaining([...inFlight, ...attempts.map(({ key }) => `r${key}`)]));
      expect(story.attempts).toHaveLength(Math.max(1, attempts.length));

      for (const wait of waits) sometimes.saw(patternOf(recording, wait));
      for (const { isHedge } of attempts.slice(1)) sometimes.saw(isHedge ? 'hedged' : 'retried');
      sometimes.saw('a fault is listed', story.faults.length > 0);
      sometimes.saw('a fault is left out', story.faults.length < faults.length);
    }
  };
  fc.assert(fc.property(settings, plan, check), { seed, numRuns: 20, examples });
  expect(sometimes.missing()).toEqual([]);
});
