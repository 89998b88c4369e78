// @module-tag long
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ClusterView } from '../../../src/checking/invariants/cluster-view.ts';
import { describePlugIns } from '../../../src/host/jobs/describe.ts';
import { runSweep } from '../../../src/host/jobs/sweep.ts';
import { choicesWith, description, loadPlugIns, PlugInUse, recognise } from '../../../src/host/plug-ins/index.ts';
import type { Fault } from '../../../src/model/faults/index.ts';
import { runScenario } from '../../../src/run/index.ts';
import { parseScenario } from '../../../src/scenario/index.ts';
import { checkBalancerFile } from '../../../src/tools/check/check-balancer.ts';
import { contractOf } from '../../tools/check/contract/contract.ts';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const EXAMPLES = `${ROOT}examples/`;
const BAD = fileURLToPath(new URL('./bad/', import.meta.url));
/** Long enough that correct code does not time out on a busy machine. */
const PATIENCE_MS = 2000;

const sticky = `${EXAMPLES}sticky-balancer.js`;

const SCENARIO = `
name: test
description: puts
cluster: { members: 3, leader: m1, disk: ssd }
network: { members: { egress: { delay: 5ms } } }
client: { balancer: sticky }
workload: { kind: sequential, operations: put, count: 40 }
`;

async function run(text: string, files: readonly string[]) {
  const plugIns = await loadPlugIns(files);
  const parsed = parseScenario(text, 'test.yaml', { choices: choicesWith(plugIns.map(description)) });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  const options = { replication: 0, document: parsed.document, version: 'test', plugIns: new PlugInUse(plugIns) };
  return runScenario(parsed.scenario, options).result;
}

describe('the example balancer', async () => {
  const [plugIn] = await loadPlugIns([sticky]);
  contractOf(plugIn!.object);

  it('stays with one member until an error occurs', async () => {
    const calm = await run(SCENARIO, [sticky]);
    expect(calm.members.map(({ requests }) => requests['put'] ?? 0)).toEqual([40, 0, 0]);
    const faults =
      'client: { balancer: sticky, request-timeout: 1s }\nfaults: [{at: 200ms, action: pause, target: m1}]';
    const left = await run(
      SCENARIO.replace('client: { balancer: sticky }', faults).replace('leader: m1', 'leader: m2'),
      [sticky],
    );
    expect(left.metrics['errors']!.value).toBeGreaterThan(0);
    expect(left.members[1]!.requests['put']).toBeGreaterThan(10);
  });
});

describe('the example scenario', () => {
  const text = readFileSync(`${EXAMPLES}burst.yaml`, 'utf8').replace('./sticky-balancer.js', 'sticky');
  const files = ['burst-workload.js', 'flapping-fault.js', 'sticky-balancer.js'].map((name) => `${EXAMPLES}${name}`);

  it('runs its workload, balancer and fault', async () => {
    const { metrics, timeline } = await run(text, files);
    expect(metrics['burst_count']!.value).toBe(10);
    expect(metrics['burst_max']!.value).toBeGreaterThan(metrics['burst_min']!.value + 50);
    expect(timeline.map((entry) => entry.text)).toContain('flapping m1');
  });

  it('is rejected if its plug-ins are not loaded', () => {
    const parsed = parseScenario(text, 'burst.yaml');
    expect(parsed.ok).toBe(false);
    const messages = parsed.ok ? [] : parsed.errors.map(({ message }) => message).join('\n');
    expect(messages).toMatch(/no balancer "sticky"/);
    expect(messages).toMatch(/no fault "flapping"/);
    expect(messages).toMatch(/no workload "burst"/);
  });
});

describe('the example invariant', () => {
  it('reports an entry that is applied out of order, except after a restart', async () => {
    const [plugIn] = await loadPlugIns([`${EXAMPLES}applied-order-invariant.js`]);
    if (plugIn?.kind !== 'invariant') throw new Error('expected an invariant');
    const check = plugIn.object.start(new ClusterView([]));
    const applied = (index: number) =>
      ({
        atUs: 0,
        member: 'm1',
        kind: 'applied',
        entry: { index, term: 1, type: 'EntryNormal', data: undefined, dataBytes: 0 },
      }) as const;
    expect(check.after!(applied(1))).toBeUndefined();
    expect(check.after!(applied(2))).toBeUndefined();
    expect(check.after!(applied(2))).toBe('m1 applied 2 after 2');
    expect(
      check.after!({ atUs: 0, member: 'm1', kind: 'started', isRestart: true, term: 1, appliedIndex: 0 }),
    ).toBeUndefined();
    expect(check.after!(applied(1))).toBeUndefined();
  });
});

describe('the examples', () => {
  it('include one plug-in of each kind', async () => {
    const files = readdirSync(EXAMPLES).filter((name) => name.endsWith('.js'));
    const described = await describePlugIns(files.map((name) => `${EXAMPLES}${name}`));
    expect(described.map(({ kind }) => kind).sort()).toEqual(['balancer', 'fault', 'invariant', 'workload']);
    for (const { summary } of described) expect(summary).not.toBe('');
  });
});

describe('a sweep with a plug-in', () => {
  const options = { text: SCENARIO, fileName: 'test.yaml', version: 'test', replications: 3, plugIns: [sticky] };
  const axes = [{ path: 'client.balancer', values: ['round-robin', 'sticky'] }];

  it('gives the same rows with one thread as with two', { tags: 'slow' }, async () => {
    const one = await runSweep({ ...options, axes, jobs: 1 });
    const two = await runSweep({ ...options, axes, jobs: 2 });
    expect(two.rows).toEqual(one.rows);
    expect(one.cells).toHaveLength(6);
  });

  it('names the plug-in that throws', async () => {
    const plugIns = [`${BAD}throws-later.js`];
    const text = SCENARIO.replace('sticky', 'throws-later').replace('40', '400');
    const error: unknown = await runSweep({ ...options, text, plugIns, jobs: 2 }).catch((thrown: unknown) => thrown);
    expect(String(error)).toMatch(/^PlugInError: .*throws-later\.js: \[B4\].*no more.*\n {2}in replication [0-2]$/);
  });
});

describe('a CommonJS file', () => {
  it.each([
    [
      'a compiler-generated default export',
      'Object.defineProperty(exports, "__esModule", { value: true }); exports.default = OBJECT;',
    ],
    ['a named export', 'exports.mine = OBJECT;'],
    ['module.exports', 'module.exports = OBJECT;'],
  ])('loads as a plug-in if it uses %s', async (_, code) => {
    const folder = mkdtempSync(join(tmpdir(), 'etcdsim-plug-in-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, 'mine.js');
    writeFileSync(join(folder, 'package.json'), '{ "type": "commonjs" }');
    writeFileSync(file, code.replace('OBJECT', "{ name: 'mine', summary: 'x', newPicker() {} }"));
    const [plugIn] = await loadPlugIns([file]);
    expect(plugIn).toMatchObject({ kind: 'balancer', object: { name: 'mine' } });
  });
});

it('an ES module in a CommonJS package gets a hint to use the .mjs extension', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-plug-in-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'package.json'), '{ "type": "commonjs" }');
  const file = join(folder, 'mine.js');
  for (const code of ["import { balancer } from 'etcdsim';", 'export default {};']) {
    writeFileSync(file, code);
    await expect(describePlugIns([file])).rejects.toThrow(/SyntaxError: .*\nhint: .* name it .*mine\.mjs$/);
  }
});

describe('a faulty plug-in is reported', () => {
  it.each([
    ['two-objects.js', /two-objects\.js: \[P1\] exports 2 objects, expected one/],
    ['no-kind.js', /no-kind\.js: \[P1\] exports an object, expected an object with one of newPicker/],
    ['not-there.js', /not-there\.js: \[P1\] no such file/],
    ['endless-file.js', /endless-file\.js: \[P4\] loading did not return/],
  ])('if its file cannot be loaded as a plug-in: %s', async (name, message) => {
    await expect(describePlugIns([`${BAD}${name}`], PATIENCE_MS)).rejects.toThrow(message);
  });

  it('if its file has a syntax error', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'etcdsim-plug-in-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, 'syntax.js');
    writeFileSync(file, 'export default { name: ;');
    await expect(describePlugIns([file], PATIENCE_MS)).rejects.toThrow(/syntax\.js: \[P1\] does not load: SyntaxError/);
  });

  it.each([
    ['throws-later.js', 'B4'],
    ['nonsense.js', 'B2'],
    ['clock.js', 'B9'],
  ])('if it violates a balancer rule: %s', async (name, rule) => {
    const { verdicts } = await checkBalancerFile(`${BAD}${name}`, { randomPlans: 0 }, PATIENCE_MS);
    expect(verdicts.filter(({ result }) => result === 'failed').map((verdict) => verdict.rule)).toEqual([rule]);
  });

  it('if its pick() never returns', { tags: 'slow' }, async () => {
    await expect(checkBalancerFile(`${BAD}endless.js`, {}, PATIENCE_MS)).rejects.toThrow(
      /endless\.js: \[B5\] pick did not return for 2 s/,
    );
  });

  it('if its workload handler throws', async () => {
    const text = SCENARIO.replace('sticky', 'round-robin').replace(/workload: .*/, 'workload: { kind: throwing }');
    await expect(run(text, [`${BAD}throwing-workload.js`])).rejects.toThrow(
      /throwing-workload\.js: \[P3\] a handler threw TypeError: half way/,
    );
  });

  it.each([
    ['disturbEgress(target.host, { delayUs: 5 })', /argument 1: expected a host's name, as in .*, found undefined/],
    ["disturbEgress('m1', { delay: 5 })", /argument 2: expected one of delayUs, .*, found delay/],
    ["disturbEgress('m1', { lossRatio: 30 })", /argument 2: lossRatio: expected a ratio, 0\.\.1, found 30/],
    ["disturbEgress('m1', '5ms')", /argument 2: expected an object/],
    ["block('m1', target)", /argument 2: expected a host's name, as in .*, found an object/],
  ])('if it passes an invalid argument to the network: %s', async (call, message) => {
    const inject = new Function('env', 'target', `return env.network.${call};`) as Fault['inject'];
    const plugIn = recognise('far.js', { name: 'far', summary: 'x', inject });
    const parsed = parseScenario(
      `${SCENARIO.replace('sticky', 'random')}faults: [{ at: 1ms, action: far, target: m1 }]`,
      'test.yaml',
      { choices: choicesWith([description(plugIn)]) },
    );
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
    const options = { replication: 0, document: parsed.document, version: 'test', plugIns: new PlugInUse([plugIn]) };
    expect(() => runScenario(parsed.scenario, options)).toThrow(message);
    expect(() => runScenario(parsed.scenario, options)).toThrow(/^far\.js: \[P2\] /);
  });

  it('if another balancer has the same name', async () => {
    await expect(loadPlugIns([sticky, sticky])).rejects.toThrow(/is a second balancer named sticky/);
  });
});
