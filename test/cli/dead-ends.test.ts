/* Inputs that used to leave new users stuck. For each of them, the output must suggest a next step. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { Stream } from '../../src/engine/streams.ts';
import { emptyFolder, invoke } from './invoke.ts';

const SCENARIO = 'name: small\nworkload: { kind: sequential, operations: put, count: 5 }\n';

function fileWith(name: string, text: string): string {
  const file = join(emptyFolder(), name);
  writeFileSync(file, text);
  return file;
}

test.each([
  'assertions: [errors = 0]',
  'assert: errors = 0',
  'thresholds: { errors: 0 }',
  'must: [put_latency_p99 < 100ms, errors = 0]',
  'stop: { expect: [errors = 0] }',
])('the hint for the unknown key in "%s" suggests `expect`', async (line) => {
  const { stderr, exitCode } = await invoke('run', fileWith('s.yaml', SCENARIO + line));
  expect(exitCode).toBe(2);
  expect(stderr).toContain('hint: did you mean expect?');
});

test.each([
  ['errors < 1%', 'failed_request_share < 1%'],
  ['errors < 2%', 'failed_api_call_share'],
  ['unanswered <= 0.5 %', 'failed_request_share <= 0.5 %'],
  ['api_calls_failed < 2%', 'failed_api_call_share < 2%'],
])('the error for the assertion %s suggests %s', async (written, meant) => {
  const { stderr, exitCode } = await invoke('run', 'hello', '--expect', written);
  expect(exitCode).toBe(2);
  expect(stderr).toContain(meant);
});

describe('an assertion on operations_refused', () => {
  const file = () => fileWith('s.yaml', `${SCENARIO}expect: [operations_refused = 0]`);

  test('passes with a warning that suggests the `errors` metric if there is no admin operation', async () => {
    const { stderr, exitCode } = await invoke('run', file(), '--set', 'faults=[{at: 1ms, action: crash, target: m3}]');
    expect(exitCode).toBe(0);
    expect(stderr).toMatch(/no admin operation.*assert errors.*passed: operations_refused = 0/s);
  });

  test('gets no warning if the scenario or a cell has an admin operation', async () => {
    const faults = '[{at: 1ms, action: compact, target: leader}]';
    expect((await invoke('run', file(), '--set', `faults=${faults}`)).stderr).not.toContain('no admin operation');
    expect((await invoke('sweep', file(), '--vary', `faults=[],${faults}`)).stderr).not.toContain('no admin operation');
  });
});

test('the summary of a sweep and its exit code agree about an assertion on a size', async () => {
  const { stdout, exitCode } = await invoke('sweep', 'hello', '--vary', 'members=3,5', '--expect', 'peer_sent < 200kB');
  expect([exitCode, stdout.split('\n')[0]]).toEqual([
    1,
    'Failed: peer_sent < 200kB, at members = 5 (passed up to members = 3).',
  ]);
});

test('scrape options cause a warning without --openmetrics', async () => {
  const args = ['run', fileWith('s.yaml', SCENARIO), '--scrape-interval', '1s', '--start-time', '2026-03-01'];
  const { stderr, exitCode } = await invoke(...args);
  expect([exitCode, stderr.match(/has no effect without --openmetrics/g)?.length]).toEqual([0, 2]);
  expect((await invoke(...args, '--openmetrics', '-')).stderr).not.toContain('no effect');
});

test("a balancer's error points to a guide that covers the whole balancer API", { tags: 'long' }, async () => {
  // This balancer throws on purpose: its error lists every property of the objects that it has received.
  const code = `const seen = new Set();
    const note = (name, object) => Object.keys(object).forEach((key) => seen.add(name + '.' + key));
    export default { name: 'spy', summary: 'lists its arguments',
      remember: (channel) => note('channel', channel),
      newPicker: (ready, env) => ({
        pick: () => ({ kind: 'complete', subconnection: ready[0] }),
        ended(end) {
          for (const [name, object] of Object.entries({ env, end, call: end.call, subconnection: ready[0] })) note(name, object);
          throw new Error([...seen].join(' '));
        },
      }) };`;
  const { stderr } = await invoke(
    'run',
    'hello',
    '--balancer',
    fileWith('spy.mjs', code),
    '--set',
    'client.proxy=true',
  );
  const guide = readFileSync(new URL(`../../${/hint: (\S+\.md)/.exec(stderr)![1]}`, import.meta.url), 'utf8');
  const methods = Object.getOwnPropertyNames(Stream.prototype).filter((name) => name !== 'constructor');
  const names = [
    ...stderr.match(/\b(env|end|call|channel|subconnection)\.\w+/g)!,
    ...methods.map((name) => `stream.${name}`),
  ];
  expect(names).toEqual(expect.arrayContaining(['end.placedUs', 'channel.endStreams', 'stream.pickFrom']));
  expect(names.filter((name) => !guide.includes(`\`${name}`))).toEqual([]);
});

test.each([
  ['sweep hello --vary', 'election-timeout=500ms 1 2'],
  ['sweep hello --vary', 'delay=0ms 15ms'],
  ['sweep hello --vary', 'delay=0ms..45ms step=15ms'],
  ['sweep hello --vary', 'balancer=round-robin pick-leader'],
  ['sweep hello --vary', 'seed=1 2'],
  ['run hello --set', 'client.endpoints=m1 m2'],
  ['run hello', '--metrics=wait_p99 errors'],
  ['run hello --metrics', 'put_* errors'],
  ['run hello --metrics', 'put_latency_p99 errors'],
  ['drill hello --failures', 'leader-dies zone-gone'],
  ['compare hello --failure-rate', 'member=2/year repair=4h'],
  ['atlas --members', '3 5'],
])(
  'a list separated by spaces instead of commas is rejected with a hint about PowerShell quoting: `%s %s`',
  async (command, list) => {
    const outcome = await invoke(...command.split(' '), list);
    expect(outcome).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('quote it so that PowerShell') });
  },
);

test('a value with spaces gets no hint about quotes if the error is elsewhere', async () => {
  const outcome = await invoke('run', 'hello', '--set', 'description=my cluster', '--set', 'members=many');
  expect(outcome).toMatchObject({ exitCode: 2, stderr: expect.not.stringContaining('PowerShell') });
});

test.each([
  ['packet-loss', 'loss: 40%', 'ratio'],
  ['packet-loss', 'loss: 40', 'ratio'],
  ['packet-loss', 'rate: 40%', 'ratio'],
  ['clock-drift', 'drift: 1.1', 'rate'],
])("in a %s fault, the key in %s suggests the fault's option %s", async (action, entry, option) => {
  const fault = `faults: [{ at: 3s, action: ${action}, target: m3, ${entry} }]`;
  expect((await invoke('run', fileWith('s.yaml', SCENARIO + fault))).stderr).toContain(`hint: did you mean ${option}?`);
});

test.each([
  ['run a.yaml b.yaml', 'etcdsim compare a.yaml b.yaml'],
  ['run hello --title Three zones', 'hint: put a value with spaces in quotes'],
  ['check --mutant all --waive election-quorum', 'hint: remove --waive'],
])('`%s` is rejected with a hint', async (line, hint) => {
  expect(await invoke(...line.split(' '))).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(hint) });
});
