import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { scenarioIn } from '../../src/explain/sweep/axis-words.ts';
import { QUESTIONS } from '../../src/page/lessons/questions.ts';
import { BLANK_FORM, type SweepForm } from '../../src/page/sweep/form.ts';
import { offeredMetrics } from '../../src/page/sweep/metrics.ts';
import { planOf, type SweepPlan, variedText } from '../../src/page/sweep/plan.ts';
import { SweepSettings } from '../../src/page/sweep/settings.ts';
import { parseScenario } from '../../src/scenario/index.ts';
import { parsePath, valueAt } from '../../src/scenario/path.ts';
import { RUNS_ALL_TESTS } from '../all-tests.ts';
import { recorded } from './recorded.ts';

function scenarioOf(text: string) {
  const parsed = parseScenario(text, 'a.yaml', { sweep: 'ignored' });
  if (!parsed.ok) throw new Error(parsed.errors[0]!.message);
  return { text, settings: parsed.scenario, data: parsed.document };
}

const CRASH = scenarioOf(readFileSync('scenarios/leader-crash.yaml', 'utf8'));
const FORM: SweepForm = {
  ...BLANK_FORM,
  path: 'network.members.egress.delay',
  from: '0 ms',
  to: '9ms',
  points: 2,
  replications: 1,
};

describe('the settings in the sweep form', () => {
  const settings = new SweepSettings(CRASH.data);
  const found = (query: string) => [...settings.search(query)].map(({ path }) => path);

  test('are offered as a short list with readable names', () => {
    const titles = settings.useful().map(({ title }) => title);
    expect(titles).toEqual(expect.arrayContaining(['Election timeout', 'Heartbeat interval', 'Start of fault 1']));
    expect(titles.length).toBeLessThan(15);
  });

  test('can be searched by path or help text', () => {
    expect(found('Snapshot count')[0]).toBe('cluster.raft.snapshot-count');
    expect(found('cluster.cpu.cores')).toContain('cluster.cpu.cores');
    expect(found('fsync')[0]).toBe('cluster.disk.fsync');
    expect([found('no such words'), found(' ')]).toEqual([[], []]);
  });

  test('omit the parameters of a distribution that the scenario does not use', () => {
    expect(found('fsync uniform')).toEqual([]);
    const uniform = scenarioOf(`name: a
cluster: { disk: { fsync: { uniform: { min: 5ms, max: 6ms } } } }
workload: { kind: sequential, operations: put, count: 1 }`);
    expect(new SweepSettings(uniform.data).at('cluster.disk.fsync.uniform.min')?.range).toMatchObject({ to: '5ms' });
  });

  test('get a different range if the default range is invalid for the scenario', () => {
    const slow = scenarioOf(`name: a
cluster: { raft: { heartbeat-interval: 500ms, election-timeout: 5s } }
workload: { kind: sequential, operations: put, count: 1 }`);
    const rangeIn = ({ data }: typeof slow) => new SweepSettings(data).at('cluster.raft.election-timeout')?.range.from;
    expect([rangeIn(CRASH), rangeIn(slow)]).toEqual(['500ms', '5s']);
  });
});

describe('every setting in the sweep form has a valid suggested range', { tags: ['long'] }, () => {
  const files = readdirSync('scenarios').filter((file) => file.endsWith('.yaml'));
  const scenarios = [
    ...QUESTIONS.map(({ name, scenario }) => ({ name, text: scenario })),
    ...files.map((name) => ({ name, text: readFileSync(`scenarios/${name}`, 'utf8') })),
  ];
  // Outside the short list, a setting is checked once for each value that it has in a scenario. ETCDSIM_ALL_TESTS=1 checks it in
  // every scenario, which takes minutes.
  const checked = new Set<string>();

  test.for(scenarios)('in $name', { tags: 'slow' }, ({ text }) => {
    const scenario = scenarioOf(text);
    const settings = new SweepSettings(scenario.data);
    const useful = settings.useful().map(({ path }) => path);
    expect(useful.length).toBeGreaterThan(4);
    const problems: string[] = [];
    for (const path of settings.paths) {
      const key = JSON.stringify([path, valueAt(scenario.data, parsePath(path)!)]);
      if (checked.has(key) && !useful.includes(path) && !RUNS_ALL_TESTS) continue;
      const offered = settings.at(path);
      checked.add(key);
      if (offered === undefined) continue;
      const plan = planOf(scenario, { ...BLANK_FORM, path, ...offered.range }, settings);
      if ('problem' in plan) problems.push(`${path}: ${plan.problem}`);
    }
    expect(problems).toEqual([]);
  });
});

test('the sweep form does not offer the marks of faults as metrics', () => {
  const names = ['errors', 'not_injected: faults[0] (crash at 20 s)', 'unfinished: faults[1] (restart at 3 s)'];
  expect(offeredMetrics(names, names[1]).map(({ name }) => name)).toEqual(['errors']);
});

test("the sweep form gives metrics unique, readable names, and lists the question's metric first", () => {
  const { metrics } = recorded(QUESTIONS.at(-1)!.scenario).result;
  const offered = offeredMetrics(Object.keys(metrics), 'after_fault_new_leader');
  expect(offered[0]).toEqual({ name: 'after_fault_new_leader', title: 'Time to elect a new leader', isKey: true });
  expect(new Set(offered.map(({ title }) => title)).size).toBe(Object.keys(metrics).length);
  expect(offered.filter(({ title }) => title.includes('_'))).toEqual([]);
});

describe("the playground's sweep plan", () => {
  test("produces a command that uses short names and overrides the scenario's own sweep", () => {
    expect(planOf(CRASH, { ...FORM, metric: 'errors' })).toMatchObject({
      options:
        '--set "sweep={}" --vary "delay=0ms..9ms,points=2" --vary "balancer=round-robin,pick-leader" ' +
        '--baseline balancer=round-robin --metrics errors --replications 1',
    });
  });

  test.for([
    [{ baseline: 'pick-leader' }, 'balancer=pick-leader'],
    [{ baseline: '9ms' }, 'delay=9ms'],
    [{ balancer: 'nearest', otherBalancer: 'round-robin' }, 'balancer=nearest'],
    [{ otherBalancer: '', baseline: 'pick-leader' }, 'delay=0ms'],
  ] as const)('with the form values %o uses the baseline %s', ([change, baseline]) => {
    expect(planOf(CRASH, { ...FORM, ...change })).toMatchObject({
      options: expect.stringContaining(`--baseline ${baseline} `),
    });
  });

  test("keeps the options of the scenario's own balancer", () => {
    const own = scenarioOf(`name: a
client: { balancer: { name: pick-leader, poll-interval: 30s } }
workload: { kind: sequential, operations: put, count: 1 }`);
    const { text, set, scenario } = planOf(own, FORM) as SweepPlan;
    const cell = scenarioIn({ text, set, axes: scenario.sweep.axes }, { 'client.balancer': 'pick-leader' });
    expect(cell?.client.balancer).toEqual(own.settings.client.balancer);
    expect(variedText(planOf(own, FORM) as SweepPlan, 'Delay')).toBe(
      'The sweep varies "Delay" from 0 ms to 9 ms, and routes by round-robin or pick-leader. This overrides the scenario above. ' +
        'Balancer options: pick-leader with poll-interval = 30s.',
    );
  });

  test('enables the measurement that the selected metric requires', () => {
    expect(planOf(CRASH, { ...FORM, metric: 'recovery' })).toMatchObject({ scenario: { measure: ['recovery'] } });
  });

  test.for([
    { from: '' },
    { to: '5kB' },
    { to: '9ms;true' },
    { points: 1e9 },
    { replications: 0.5 },
    { path: 'plug-ins[0]' },
    { path: '__proto__.x' },
    { balancer: '' },
    { otherBalancer: './mine.js' },
    { metric: '--out' },
    { metric: 'errors,*' },
    { metric: 'errors\ntrue' },
  ])('rejects the form values %o', (change) => {
    expect(planOf(CRASH, { ...FORM, ...change })).toEqual({ problem: expect.stringMatching(/expected/i) });
  });
});
