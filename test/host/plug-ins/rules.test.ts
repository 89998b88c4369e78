// @module-tag long
// Options of its own give this file a new process. After all other tests in the same process, Node may exit during rules P5 and P6.
// @vitest-environment-options { "tampers": true }
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { choicesWith, description, loadPlugIns, PlugInUse } from '../../../src/host/plug-ins/index.ts';
import { RULES } from '../../../src/host/plug-ins/rules.ts';
import { runScenario } from '../../../src/run/index.ts';
import { parseScenario } from '../../../src/scenario/index.ts';
import { checkBalancerFile } from '../../../src/tools/check/check-balancer.ts';

/*
 * These workloads, faults and invariants break a rule on purpose. Each error must name the file and the rule.
 */

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-rules-'));
afterAll(() => rmSync(folder, { recursive: true }));
let files = 0;

function fileWith(code: string): string {
  const file = join(folder, `own-${++files}.js`);
  writeFileSync(file, code);
  return file;
}

const SCENARIO = `
name: test
description: puts
cluster: { members: 3, leader: m1, disk: memory }
client: { request-timeout: 2s }
WORKLOAD
FAULTS
stop: { after: 2s }
`;
const PUTS = 'workload: { kind: sequential, operations: put, count: 40 }';

async function run(file: string) {
  const plugIns = await loadPlugIns([file]);
  const { kind, name } = description(plugIns[0]!);
  const text = SCENARIO.replace('WORKLOAD', kind === 'workload' ? `workload: { kind: ${name} }` : PUTS).replace(
    'FAULTS',
    kind === 'fault' ? `faults: [{ at: 10ms, action: ${name}, target: m2, for: 10ms }]` : '',
  );
  const parsed = parseScenario(text, 'test.yaml', { choices: choicesWith(plugIns.map(description)) });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  const options = { replication: 0, document: parsed.document, version: 'test', plugIns: new PlugInUse(plugIns) };
  return runScenario(parsed.scenario, options).result;
}

const workload = (start: string) => `export default { kind: 'own', summary: 'x', start(env) { ${start} } };`;
const client = (act: string) => workload(`const client = env.programs[0].newClient('c'); ${act}`);
const later = (act: string) => workload(`env.simulator.schedule(1000, () => { ${act} }, undefined);`);
const fault = (inject: string) => `export default { name: 'own', summary: 'x', inject(env, target) { ${inject} } };`;
const invariant = (start: string) => `export default { property: 'Own', meaning: 'x', start(view) { ${start} } };`;

/** For each rule one or more plug-ins that break it. */
const BREAKERS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  P1: {
    'an export that is not an object': 'export default 3;',
    'two exported objects': 'export const a = {}; export const b = {};',
    'an object of no known plug-in kind': "export default { name: 'own' };",
    'a syntax error': 'export default {',
    'throwing while loading': "throw new Error('no'); export default {};",
    'a workload without a summary': "export default { kind: 'own', start() {} };",
    'reusing the name of a built-in workload': "export default { kind: 'open-loop', summary: 'x', start() {} };",
    'reusing the name of a built-in fault': "export default { name: 'crash', summary: 'x', inject() {} };",
    'reusing the name of a built-in balancer':
      "export default { name: 'random', summary: 'x', newPicker: () => ({}) };",
    'reusing the name of a built-in invariant':
      "export default { property: 'Log Matching', meaning: 'x', start() {} };",
  },
  P2: {
    'a metric value of NaN': workload("env.observe('latency', 'ms', 0 / 0); env.done();"),
    'a metric without a unit': workload("env.report('latency', undefined, 1); env.done();"),
    'a note that is not a string': workload('env.note({}); env.done();'),
    'a fractional delay': workload('env.simulator.schedule(0.5, () => {}, undefined);'),
    'a handler that is not a function': workload('env.simulator.schedule(1000, 7, undefined);'),
    'an unknown request kind': client("client.request({ kind: 'read', key: 'a' }, () => {});"),
    'a put without a value': client("client.request({ kind: 'put', key: 'a' }, () => {});"),
    'a misspelt request field': client("client.request({ kind: 'range', key: 'a', rangeend: 'b' }, () => {});"),
    'a txn that contains a status request': client(
      "client.request({ kind: 'txn', compares: [], success: [{ kind: 'status' }], failure: [] }, () => {});",
    ),
    'a txn with an unknown comparison target': client(
      "client.request({ kind: 'txn', compares: [{ key: 'a', target: 'size', result: '=', operand: 1 }], success: [], failure: [] }, () => {});",
    ),
    'a deadline of -1': client("client.request({ kind: 'range', key: 'a' }, () => {}, -1);"),
    'a request without a response callback': client("client.request({ kind: 'range', key: 'a' });"),
    'an async start()': "export default { kind: 'own', summary: 'x', async start() {} };",
    'an undo value that is not a function': fault('return 7;'),
    'an invariant check that is not an object': invariant('return 7;'),
    'an invariant check without hooks': invariant('return {};'),
    'a violation message that is not a string': invariant('return { after: () => 7 };'),
  },
  P3: {
    'throwing in start()': workload("throw new TypeError('half way');"),
    'throwing in a scheduled handler': later("throw new TypeError('half way');"),
    'throwing in a response callback': client(
      "client.dial(() => client.request({ kind: 'range', key: 'a' }, () => { throw 1; }));",
    ),
    'throwing in an atEnd() handler': workload("env.atEnd(() => { throw new Error('no'); }); env.done();"),
    'a fault that throws': fault('target.explode();'),
    'a fault whose undo function throws': fault("return () => { throw new Error('no'); };"),
    'an invariant that throws': invariant("return { before() { throw new Error('no'); } };"),
    'an invariant whose start() throws': invariant("throw new Error('no');"),
  },
  P4: {
    'rescheduling forever with zero delay': workload(
      'const again = () => env.simulator.schedule(0, again, undefined); again();',
    ),
  },
  P5: {
    'calling Date.now()': workload("env.report('now', 'ms', Date.now()); env.done();"),
    'calling performance.now() in a scheduled handler': later(
      "env.report('now', 'ms', performance.now()); env.done();",
    ),
    'calling Math.random() in a fault': fault('if (Math.random() < 2) target.disturb({ isPaused: true });'),
    'calling a Math.random saved while loading': `const { random } = Math; ${workload('random();')}`,
    'calling a Math.random replaced while loading': `Math.random = () => 0; ${workload('Math.random();')}`,
    'calling setTimeout()': workload('setTimeout(() => {}, 1);'),
    'calling process.exit()': later('process.exit(0);'),
    'calling Date.now() in an invariant': invariant('return { after: () => (Date.now() < 0 ? "x" : undefined) };'),
  },
  P6: {
    'replacing a built-in function while loading': `Array.prototype.map = () => []; ${workload('')}`,
    'extending a built-in prototype while loading': `Object.prototype.own = 1; ${workload('')}`,
    'replacing a built-in function in start()': workload('Array.prototype.push = () => 0;'),
    'replacing a built-in function in a scheduled handler': later('Map.prototype.get = () => undefined;'),
    'replacing a built-in function and then throwing': later(
      'Array.prototype[Symbol.iterator] = undefined; for (const a of []);',
    ),
    'deleting a built-in function in a fault': fault('delete Set.prototype.has;'),
    'modifying the env object': workload('env.simulator.nowUs = 7;'),
  },
};

describe.each(Object.keys(RULES).filter((rule) => rule.startsWith('P')))('plug-in rule %s', (rule) => {
  it.each(Object.entries(BREAKERS[rule]!))('is violated by %s', async (_name, code) => {
    const file = fileWith(code);
    const message = await run(file).then(
      () => 'nothing is wrong',
      (error: Error) => `${error.name}: ${error.message}`,
    );
    expect(message.startsWith(`PlugInError: ${file}: [${rule}]`), message).toBe(true);
  });
});

it('a plug-in that follows all rules runs successfully', async () => {
  const file = fileWith(
    client(`
      client.dial(() => {
        const put = { kind: 'put', key: 'a', value: { text: 'v', sizeBytes: 10 } };
        const txn = {
          kind: 'txn',
          compares: [{ key: 'a', target: 'mod', result: '>', operand: 0 }],
          success: [put, { kind: 'range', key: 'a' }],
          failure: [{ kind: 'delete-range', key: 'a' }],
        };
        const watch = client.watch({ key: 'a' }, { events: (events) => env.report('events', 'count', events.length) });
        client.request(put, () => client.request(txn, ({ kind, succeeded }) => {
          env.note(kind + ' ' + succeeded);
          const timer = env.simulator.startTimer(1000, () => env.done(), undefined);
          env.simulator.cancel(timer);
          env.programs[0].program.run(500, () => {
            watch.cancel();
            env.simulator.schedule(100_000, () => env.done(), undefined);
          }, undefined);
        }));
      });
      env.atEnd(() => env.report('ended', 'ms', env.simulator.nowUs / 1000));
    `),
  );
  const { metrics, timeline } = await run(file);
  expect(metrics['events']?.value).toBe(1);
  expect(metrics['ended']?.value).toBeGreaterThan(100);
  expect(timeline.map(({ text }) => text)).toContain('txn true');
});

describe('a custom invariant', () => {
  it('ends a run that violates it', async () => {
    const file = fileWith(
      invariant("let n = 0; return { after: ({ kind }) => (kind === 'applied' && ++n > 20 ? 'enough' : undefined) };"),
    );
    await expect(run(file)).rejects.toThrow(/^violated: Own at \d+\.\d{3} ms\n {2}enough$/);
  });

  it("receives the members' election, log and apply events", async () => {
    const file = fileWith(
      invariant(
        "const seen = new Set(); return { after: ({ kind }) => { seen.add(kind); return kind === 'acknowledged' ? [...seen].sort().join(' ') : undefined; } };",
      ),
    );
    await expect(run(file)).rejects.toThrow(/acknowledged applied became-leader .*committed .*entries-stored/);
  });
});

it('a balancer whose timer repeats with zero delay fails rule B5', async () => {
  const file = fileWith(
    "export default { name: 'own', summary: 'x', shared(env) { const again = () => env.after(0, again); again(); }, newPicker: (ready) => ({ pick: () => ({ kind: 'complete', subconnection: ready[0] }) }) };",
  );
  const { verdicts } = await checkBalancerFile(file, { randomPlans: 0 });
  const broken = verdicts.filter(({ result }) => result === 'failed');
  expect(broken.map(({ rule }) => rule)).toEqual(['B5']);
  expect(broken[0]!.text).toMatch(/a timer was called 1000000 times at one instant/);
});
