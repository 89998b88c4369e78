import { expect, test } from 'vitest';
import { parseScenario } from '../../../src/scenario/index.ts';
import type { Advice, Change } from '../../../src/tools/advise/advice.ts';
import { adviceReport } from '../../../src/tools/advise/report.ts';
import { situationOf } from '../../../src/tools/advise/situation.ts';
import { calmDocument } from '../../../src/tools/advise/variant.ts';
import { unbroken } from '../../../src/words/number.ts';
import { printed } from './advised.ts';

const document = calmDocument({ name: 'mine', workload: { kind: 'sequential', operations: 'put', count: 10 } });
const parsed = parseScenario(JSON.stringify(document), 'mine.yaml');
if (!parsed.ok) throw new Error('expected a sound scenario');
const today = { document, scenario: parsed.scenario };

const around = (mean: number, half: number) => ({ mean, ciLow: mean - half, ciHigh: mean + half, n: 8 });
const latency = (
  kind: Change['kind'],
  to: string,
  [before, after, half]: readonly [number, number, number],
): Change => ({
  kind,
  to,
  measure: 'latency',
  before,
  after,
  difference: around(after - before, half),
  gain: 1 - after / before,
});
const SHORT = { heartbeatMs: 50, electionMs: 500 };
const STEP = { seeds: 10, unsafeSeeds: 0, leaderlessMs: 1, limitMs: 1000, writes: 500, failed: 0, longestWaitMs: 5 };
const TIMEOUTS: Change = {
  ...latency('timeouts', '50/500', [1.12, 0.56, 0.05]),
  measure: 'outage',
  timeouts: SHORT,
  rollout: { order: 'leader-last', isSafe: true, steps: [{ ...STEP, timeouts: SHORT }] },
};
const ADVICE: Advice = {
  scenario: 'mine',
  goal: 'mix',
  members: 3,
  situation: situationOf(parsed.scenario),
  runs: 200,
  fixRollout: undefined,
  tradeOffs: [],
  measuredFsyncs: 0,
  warnings: [],
  health: {
    status: 'healthy',
    before: {
      symptoms: [],
      runs: 3,
      runSec: 1,
      leadersLost: 0,
      lostQuorum: 0,
      leaderlessRatios: [0, 0, 0],
      requests: 30,
      failed: 0,
      unanswered: 0,
      waiting: 0,
      errors: [],
      outlook: [],
    },
    cure: [],
    after: undefined,
    tried: [],
    together: [],
  },
  changes: [TIMEOUTS, latency('leader', 'm2', [30, 20, 1])],
  rejected: [latency('balancer', 'nearest', [20, 19.5, 0.1])],
  slowLeaders: [],
  timeouts: [
    { whose: 'today', heartbeatMs: 100, electionMs: 1000, outage: around(1.12, 0.1) },
    { whose: 'advice', ...SHORT, outage: around(0.56, 0.05) },
  ].map((row) => ({ ...row, counted: { elections: 0, watchedSec: 910 }, needlessPerMonth: 0, survivesPause: true })),
};

test('the advice report leads with the main change, gives its commands, and embeds a run for each option tried', () => {
  const { sections, content } = adviceReport(ADVICE, today);
  expect(sections.map(({ answer }) => answer)).toEqual([
    'Set the election timeout to 500 ms.',
    'To roll out timeouts 50 / 500 ms: restart one member at a time, the leader last.',
    'No leader after a crash: 0.56 s as advised, 1.12 s today.',
  ]);
  expect(sections[0]!.reason).toContain(
    'Also let m2 lead. The mean etcd request latency is then 20 ms instead of 30 ms.',
  );
  // Each snippet is one box.
  expect(sections[1]!.commands).toEqual([
    expect.stringContaining('\n--heartbeat-interval=50 --election-timeout=500\n'),
    expect.stringMatching(/^\($.*^\)$/ms),
  ]);
  const opened = content.runs.map((run) => {
    const found = parseScenario(content.scenarios['scenario' in run ? run.scenario : -1]!, 'run.yaml');
    if (!found.ok) return found.errors;
    const { cluster, client, faults } = found.scenario;
    const timeout = cluster.members[0]!.raft.electionTimeoutUs / 1000;
    return [cluster.members.length, cluster.leader, client.balancer.name, timeout, faults.length].join(' ');
  });
  expect(opened).toEqual([
    '3  round-robin 500 1',
    '3 m2 round-robin 1000 0',
    '3 m2 nearest 1000 0',
    '3  round-robin 1000 1',
    '3  round-robin 500 1',
  ]);
});

test('the advice report says "Nothing to gain" if there are no changes', () => {
  const nothing = { ...ADVICE, changes: [], rejected: [], timeouts: [] };
  expect(adviceReport(nothing, today).sections).toMatchObject([
    { answer: 'Nothing to gain: leave everything as it is.' },
  ]);
});

const textOf = (changes: Partial<Advice>): string => printed(adviceReport({ ...ADVICE, ...changes }, today).sections);

test('the advice report neither recommends a trade-off nor predicts more than it has counted', () => {
  const text = textOf({ changes: [], tradeOffs: [TIMEOUTS] });
  expect(text).toMatch(/^No change is recommended\.\nTimeouts of 50 \/ 500 ms are a trade-off/m);
  expect(text).toContain(unbroken('none in 15 min'));
});

test('a change without a safe rollout has no commands', () => {
  const steps = [{ ...STEP, unsafeSeeds: 7, leaderlessMs: 25_000 }];
  const text = textOf({
    changes: [],
    rejected: [{ ...TIMEOUTS, rollout: { order: 'leader-last', isSafe: false, steps } }],
  });
  expect(text).toContain('In 7 of 10 seeds, there was no leader for up to 25 s');
  expect(text).not.toMatch(/--election-timeout|etcdctl|Nothing to gain/);
});

test('the brief advice report has the settings, and says where the shell scripts are', () => {
  const brief = printed(adviceReport(ADVICE, today, { isBrief: true }).sections);
  expect(brief).toContain('--heartbeat-interval=50 --election-timeout=500');
  expect(brief).not.toContain('etcdctl');
  expect(brief).toMatch(/shell commands.*--report.*--out/s);
  expect(textOf({ changes: [], tradeOffs: [TIMEOUTS] })).toContain('etcdctl');
});
