/* Tests that a built-in which a later release adds never takes the name of a user's plug-in. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, onTestFinished, test } from 'vitest';
import { drills } from '../../../src/analysis/drills/drills.ts';
import { prepareForDrills } from '../../../src/analysis/drills/prepare.ts';
import { invariants } from '../../../src/checking/invariants/index.ts';
import { wordsOfFault } from '../../../src/explain/words/fault-words.ts';
import { choicesWith, description, loadPlugIns, PlugInUse } from '../../../src/host/plug-ins/index.ts';
import { RESERVED_NAMES } from '../../../src/host/plug-ins/reserved-names.ts';
import { Observations } from '../../../src/model/observations.ts';
import { workloads } from '../../../src/model/workload/index.ts';
import { runScenario } from '../../../src/run/index.ts';
import { namesOf, parseScenario, SHIPPED_CHOICES } from '../../../src/scenario/index.ts';
import { emptyFolder, invoke } from '../../cli/invoke.ts';

test('a plug-in keeps its name and options even if a newer built-in balancer has the same name', async () => {
  const file = join(emptyFolder(), 'mine.mjs');
  writeFileSync(
    file,
    `export default {
      name: 'nearest-healthy',
      summary: 'a test',
      options: { place: { type: 'whole-number', min: 0, default: 0, help: 'which member' } },
      newPicker: (ready, env) => ({ pick: () => ({ kind: 'complete', subconnection: ready[env.options.place] }) }),
    };`,
  );
  const args = ['--balancer', file, '--set', 'client.balancer.place=2', '--expect', 'request_share_m3 = 1'];
  expect(await invoke('run', 'hello', ...args)).toMatchObject({ exitCode: 0 });
});

const EXAMPLES = [
  'sticky-balancer.js',
  'flapping-fault.js',
  'burst-workload.js',
  'applied-order-invariant.js',
  'variants/ranked-timeouts.js',
].map((name) => fileURLToPath(new URL(`../../../examples/${name}`, import.meta.url)));

const SCENARIO = `
name: test
cluster: { members: 3, variant: ranked-timeouts }
client: { balancer: sticky }
workload: { kind: burst, size: 3, bursts: 2, pause: 100ms }
faults: [{ at: 10ms, action: flapping, target: m2, times: 2, period: 10ms }]
`;

/** Loads a plug-in of every kind, and returns the result of a run with all of them, and what a drill makes of that scenario. */
async function outcomeWithPlugIns() {
  const plugIns = await loadPlugIns(EXAMPLES);
  const choices = choicesWith(plugIns.map(description));
  const parsed = parseScenario(SCENARIO, 'test.yaml', { choices });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  const options = { replication: 0, document: parsed.document, version: 'test', plugIns: new PlugInUse(plugIns) };
  const faultNouns: string[] = [];
  const observations = new Observations();
  observations.subscribe('faults', (event) => {
    if (event.kind === 'fault-struck') faultNouns.push(wordsOfFault(event).noun);
  });
  const { metrics } = runScenario(parsed.scenario, { ...options, observations }).result;
  return {
    metrics,
    faultNouns,
    drillSettings: prepareForDrills({ text: SCENARIO, fileName: 'test.yaml', choices }).set,
  };
}

/** Adds a built-in to a list until the test ends. It differs from the plug-in of that name in every way that the code asks about. */
function addBuiltIn(list: readonly object[], name: string): void {
  const options = { other: { type: 'whole-number', default: 1, help: 'an option that the plug-in lacks' } };
  (list as object[]).push({ ...list[0], name, kind: name, property: name, options, isMomentary: true });
  onTestFinished(() => void (list as object[]).pop());
}

test('plug-ins of every kind give the same results after built-ins with their names are added', async () => {
  const before = await outcomeWithPlugIns();
  expect(before.metrics).toHaveProperty('burst_mean');
  expect(before.faultNouns).toContain('"flapping" on m2');

  const { balancers, faults, variants } = SHIPPED_CHOICES;
  const lists = {
    balancer: [balancers],
    fault: [faults],
    workload: [workloads, SHIPPED_CHOICES.workloads],
    invariant: [invariants],
    variant: [variants],
  };
  for (const { kind, name } of (await loadPlugIns(EXAMPLES)).map(description))
    for (const list of lists[kind]) addBuiltIn(list, name);

  expect(await outcomeWithPlugIns()).toEqual(before);
});

test('the reserved names are as many as in 1.7.0, and each belongs to a built-in', () => {
  const { balancers, faults, workloads, variants } = SHIPPED_CHOICES;
  const builtIns = [
    ...namesOf([...balancers, ...faults, ...workloads, ...variants]),
    ...invariants.map(({ property }) => property),
  ];
  const reserved = Object.values(RESERVED_NAMES);
  expect(reserved.map(({ length }) => length)).toEqual([15, 31, 15, 13, 1]);
  expect(builtIns).toEqual(expect.arrayContaining(reserved.flat()));
});

test('drills inject only faults with reserved names, and so never a plug-in', () => {
  const clusters = [
    '{ members: 3, version: "3.5" }',
    '{ members: [{ name: a, zone: x }, { name: b, zone: y }, { name: c, zone: z }] }\nnetwork: { zones: { rtt: { x: { y: 2ms, z: 2ms }, y: { z: 2ms } } } }',
  ];
  const actions = clusters.flatMap((cluster) => {
    const text = `name: test\ncluster: ${cluster}\nworkload: { kind: open-loop, rate: 10/s, operations: put }`;
    const { scenario } = prepareForDrills({ text, fileName: 'test.yaml' });
    return drills.flatMap(({ plan }) => {
      const injection = plan(scenario);
      if ('whyNot' in injection) return [];
      return [injection, ...(injection.alternatives ?? [])].flatMap(({ faults = [] }) =>
        faults.map(({ action }) => action),
      );
    });
  });
  expect(actions).toEqual(expect.arrayContaining(['crash', 'power-off', 'rolling-restart']));
  expect(RESERVED_NAMES.fault).toEqual(expect.arrayContaining(actions));
});

describe("a built-in metric never replaces a plug-in's", () => {
  /** Runs a workload that reports 7 under a name, either at once or at the end, and asserts that value. */
  async function runReporting(metric: string, when: 'first' | 'last' = 'last') {
    const file = join(emptyFolder(), 'own.mjs');
    const report = `env.report('${metric}', 'count', 7)`;
    writeFileSync(
      file,
      `export default {
        kind: 'own',
        summary: 'a test',
        start(env) {
          ${when === 'first' ? report : `env.atEnd(() => ${report})`};
          const put = { kind: 'put', key: 'k', value: { text: 'v', sizeBytes: 1 } };
          env.programs[0].newClient('own').request(put, () => env.done());
        },
      };`,
    );
    const scenario = join(file, '../own.yaml');
    writeFileSync(scenario, 'name: own\nplug-ins: [./own.mjs]\nworkload: { kind: own }\n');
    const { exitCode, stdout, stderr } = await invoke('run', scenario, '--format', 'json', '--expect', `${metric} = 7`);
    return { exitCode, metrics: JSON.parse(stdout).metrics, stderr };
  }

  test.each(['first', 'last'] as const)('leader_changes is kept with a warning, if it is reported %s', async (when) => {
    const { exitCode, metrics, stderr } = await runReporting('leader_changes', when);
    expect([exitCode, metrics['hidden: leader_changes']]).toEqual([0, { value: 0, unit: 'count' }]);
    expect(stderr).toMatch(/reports\s+its\s+own\s+leader_changes/);
  });

  test.each(['early_elections', 'quota_reached', 'slow_watch_streams', 'errors'])(
    '%s is kept without a warning, since no release has replaced it on a healthy run',
    async (metric) => {
      const { exitCode, stderr } = await runReporting(metric);
      expect(exitCode).toBe(0);
      expect(stderr).not.toMatch(/warning|not modelled/i);
    },
  );
});
