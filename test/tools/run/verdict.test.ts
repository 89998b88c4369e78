import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { explainRun, parseScenario } from '../../../src/index.ts';
import { emptyFolder, inShell, invoke } from '../../cli/invoke.ts';

const TEXT = `
name: two-faults
cluster: { leader: m1 }
client: { request-timeout: 1s }
workload: { kind: open-loop, operations: put, rate: 20/s }
stop: { after: 6s }
faults:
  - { at: 3s, action: clock-jump, target: m3 }
  - { at: 1s, action: crash, target: leader, for: 3s }
`;

function written(text = TEXT): string {
  const file = join(emptyFolder(), 'scenario.yaml');
  writeFileSync(file, text);
  return file;
}

const plain = (text: string): string =>
  text
    .replace(/&(#39|#x27|apos);/g, "'")
    .replace(/\s+/g, ' ')
    .trim();

test("a run's verdict is the same in the terminal, the reports and the library API", async () => {
  const { answer, reason, cause } = explainRun(parseScenario(TEXT), { cache: false }).verdict;
  const whole = `Observed: ${answer} ${reason} ${cause}`;
  const file = written();
  const [junit, report] = [`${file}.xml`, `${file}.html`];
  const { stdout, stderr } = await invoke('run', file, '--expect', 'errors = 0', '--junit', junit, '--report', report);
  expect(plain(stdout).slice(-whole.length)).toBe(whole);
  expect(plain(stderr)).toContain(whole);
  expect(plain(readFileSync(junit, 'utf8'))).toContain(whole);
  const html = plain(readFileSync(report, 'utf8'));
  for (const part of [answer, reason, cause]) expect(html.includes(`>${part}<`), part).toBe(true);
  expect(plain((await invoke('sweep', file, '--replications', '1', '--expect', 'errors = 0')).stderr)).toContain(whole);
});

test("a run's JSON output includes the causes only with --explain", async () => {
  const file = written();
  const without = JSON.parse((await invoke('run', file, '--format', 'json')).stdout);
  const { causes, verdict, ...rest } = JSON.parse((await invoke('run', file, '--explain', '--format', 'json')).stdout);
  expect(causes).toEqual([
    { fault: 0, effect: 'none' },
    { fault: 1, effect: 'cause' },
  ]);
  expect(verdict.cause).toContain("m1's crash");
  expect(rest).toEqual(without);
});

test('a healthy run ends with a summary, unless --metrics asks for certain values', async () => {
  expect((await invoke('run', 'hello')).stdout).toMatch(/\n\nObserved: A request takes .*\n$/);
  expect((await invoke('run', 'hello', '--metrics', 'errors')).stdout).not.toContain('Observed:');
  expect((await invoke('run', 'hello', '--metrics', 'errors', '--explain')).stdout).toContain('Observed:');
});

test.each([
  ['errors > 0', 'Assertions: 1 failed | 1 passed (2)'],
  ['errors < 1', 'Assertions: 0 failed | 2 passed (2)'],
])('a run that expects %s ends with the tally of its assertions', async (assertion, tally) => {
  const { stderr } = await invoke('run', 'hello', '--expect', assertion, '--expect', 'errors = 0');
  expect(stderr.split('\n').slice(-3)).toEqual(['passed: errors = 0', tally, '']);
});

test('the latency of all requests gets a row only if it differs from the other rows', async () => {
  expect((await invoke('run', 'hello')).stdout).toMatch(/^wait /m);
  const onlyWrites = ['run', 'hello', '--set', 'workload.operations=put'];
  expect((await invoke(...onlyWrites)).stdout.match(/^(wait|put_latency)\b/gm)).toEqual(['put_latency']);
  expect((await invoke(...onlyWrites, '--metrics', '*')).stdout).toMatch(/^wait /m);
});

test('slow disks on all members are one cause, but --explain and the library test each disk', {
  tags: 'slow',
}, async () => {
  const disks = ['m1', 'm2', 'm3'].map(
    (name) => `  - { at: 1s, action: slow-disk, target: ${name}, extra: 2s, for: 2s }`,
  );
  const text = TEXT.replace(/.*action: crash.*/, disks.join('\n'));
  const { stdout } = await invoke('run', written(text), '--jobs', '1');
  expect(stdout).toContain('Shown by experiment: The slow disk on m1, m2 and m3 (1 to 3 s) caused the outage');
  expect(stdout).toContain("m3's clock jump");
  expect(stdout).not.toContain("'s slow disk");
  expect((await invoke('run', written(text), '--jobs', '1', '--explain')).stdout).toContain("m1's slow disk");
  expect(explainRun(parseScenario(text), { cache: false, budget: 1e7 }).causes).toHaveLength(4);
});

test('the verdict can name a plug-in fault as the cause', { tags: 'slow' }, async () => {
  const file = written(TEXT.replace('action: crash', 'action: flapping, period: 1500ms, times: 1'));
  const { stdout } = await invoke('run', file, '--fault', 'examples/flapping-fault.js', '--jobs', '1');
  expect(plain(stdout)).toMatch(/"flapping" on m1 \(1 to 4 s\) caused/);
});

test('a run leaves the definitions of its metrics to `list metrics`', async () => {
  const { stdout } = await invoke('run', written(), '--jobs', '1');
  expect(stdout).toMatch(/^no_writes +\d.*descriptions: etcdsim list metrics$/ms);
  expect(stdout).not.toContain('Time in which no leader');
  expect((await invoke('list', 'metrics', 'no_writes')).stdout).toContain('Time in which no leader');
});

test('a run with streams has a row for each stream, and only its data has those for each kind of request', async () => {
  const streams = '{ writes: { operation: put, count: 5 }, reads: { operation: get, count: 5 } }';
  const file = written(`name: streams\nworkload: { kind: mixed, streams: ${streams} }`);
  const { stdout } = await invoke('run', file, '--jobs', '1');
  expect(stdout.match(/^(wait|\w*latency\w*)(?= )/gm)).toEqual(['wait', 'latency_reads', 'latency_writes']);
  for (const format of ['csv', 'json'])
    expect((await invoke('run', file, '--format', format, '--jobs', '1')).stdout).toContain('put_latency_mean');
});

test('the verdict on a failed assertion appears only once if stderr is redirected to stdout', {
  tags: ['bash', 'long'],
}, async () => {
  const { stdout } = await inShell(`etcdsim run ${written()} --expect 'errors = 0' --jobs 1 2>&1`);
  expect(stdout).toContain('failed: errors = 0');
  expect(stdout.match(/Observed:/g)).toHaveLength(1);
  expect(stdout).toMatch(/\n\nfailed: errors = 0\n.*\nAssertions: 1 failed .*\n$/);
});

test('three kinds of damage get a line each in the terminal, and stay one paragraph in JSON', {
  tags: 'long',
}, async () => {
  const file = written(
    TEXT.replace(/.*clock-jump.*/, '  - { at: 7s, action: slow-disk, target: leader, extra: 150ms, for: 4s }').replace(
      'after: 6s',
      'after: 12s',
    ),
  );
  const { stdout } = await invoke('run', file, '--jobs', '1');
  const items = /^Observed:\n(.*?)^Shown/ms.exec(stdout)![1]!.split(/^- /m).slice(1).map(plain);
  expect(items).toHaveLength(3);
  const { verdict } = JSON.parse((await invoke('run', file, '--explain', '--format', 'json', '--jobs', '1')).stdout);
  expect(`${verdict.answer} ${verdict.reason}`).toBe(items.join(' '));
});

test('a run gets the larger budget only without assertions', { tags: 'slow' }, async () => {
  expect((await invoke('run', 'backup', '--expect', 'errors = 0')).stdout).toContain(
    'The effect of the faults is not known',
  );
  expect((await invoke('run', 'backup')).stdout).toContain('Shown by experiment');
});

test('under Kubernetes, an assertion on errors points to api_calls_failed', async () => {
  const file = written('{ name: k, workload: { kind: kubernetes, nodes: 2 }, stop: { after: 2s } }');
  const { stderr } = await invoke('run', file, '--expect', 'errors = 0');
  expect(stderr).toContain('not measured; under Kubernetes, assert api_calls_failed');
});
