import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { readValue } from '../../src/engine/index.ts';
import { metricHint } from '../../src/run/measuring/metric-search.ts';
import { exampleAt, yamlLine } from '../../src/scenario/examples.ts';
import { fullPath } from '../../src/scenario/find-path.ts';
import { formatScenarioError, parseScenario, SHIPPED_CHOICES } from '../../src/scenario/index.ts';
import { allOptions } from '../../src/scenario/option-at.ts';
import { formatPath } from '../../src/scenario/path.ts';
import { invoke } from '../cli/invoke.ts';

const PLAIN = 'name: a\nworkload: { kind: sequential, operations: put, count: 5 }\nstop: { after: 10s }\n';

function errorOf(...args: Parameters<typeof parseScenario>): string {
  const parsed = parseScenario(...args);
  return parsed.ok ? '' : formatScenarioError(parsed.errors[0]!);
}

test.for([
  ['quota', '1GB', 'cluster.raft.quota-backend-bytes=1GB'],
  ['bandwidth', '10Mbit', 'network.members.egress.rate=10Mbit'],
  ['learners', '1', 'action: add-learner, target: m4'],
  ['cluster.members.m3.disk.fsync', '5ms', '[m1, m2, { name: m3, disk: { fsync: 5ms } }]'],
  ['zones', '3', 'spread: [a, b, c]'],
  ['regions', '2', 'network.zones='],
  ['clients', '4', 'kind: closed-loop'],
  ['workload.rate', '10/s', 'kind: open-loop'],
  ['dealy', '1ms', 'network.members.egress.delay=1ms'],
  ['faults[0].at', '1s', 'action: crash'],
] as const)('the error for --set %s=%s suggests valid replacement flags', ([path, value, wanted]) => {
  const error = errorOf(PLAIN, 'a.yaml', { set: [{ path, value }] });
  expect(error).toContain(wanted);
  const set = [...error.matchAll(/^ {2}--set ["']?(.+?)=(.+?)["']?$/gm)].map((match) => ({
    path: match[1]!,
    value: match[2]!,
  }));
  expect(set).not.toEqual([]);
  expect(errorOf(PLAIN, 'a.yaml', { set })).toBe('');
});

test('a suggestion uses the same syntax as the invalid input: file, axis or --vary', () => {
  expect(errorOf(`${PLAIN}quota: 1GB`, 'a.yaml')).toContain('\n  cluster: { raft: { quota-backend-bytes: 1GB } }');
  expect(errorOf(`${PLAIN}sweep: { axes: { latency: [1ms, 2ms] } }`, 'a.yaml')).toContain(
    '\n  network.members.egress.delay: [1ms, 2ms]',
  );
  const vary = [{ path: 'quota', values: ['1GB', '2GB'] }];
  expect(errorOf(PLAIN, 'a.yaml', { vary })).toContain('\n  --vary "cluster.raft.quota-backend-bytes=1GB,2GB"');
});

test.for([
  ['latency', 'extra'],
  ['delay', 'extra'],
  ['duration', 'for'],
])('the error for the unknown fault option %s suggests %s', ([key, meant]) => {
  const text = `${PLAIN}faults: [{ at: 1s, action: slow-disk, target: m1, ${key}: 100ms }]`;
  expect(errorOf(text, 'a.yaml')).toContain(`did you mean ${meant}?`);
});

test('the error for an unknown one-letter key suggests removing the key', () => {
  expect(errorOf(`${PLAIN}a: 1`, 'a.yaml')).toContain('hint: remove it');
});

test.for(['a', 'east'])('the error for a zone %s written as a host list suggests a valid zones section', (zone) => {
  const parsed = parseScenario(`${PLAIN}network: { zones: { ${zone}: [m1] } }`, 'a.yaml');
  const line = parsed.ok ? '' : parsed.errors.find(({ message }) => message.startsWith('unknown key'))?.examples?.[0];
  expect(line).toContain('of: { m1: a');
  expect(errorOf(PLAIN + line, 'a.yaml')).toBe('');
});

test.for([
  ['fault', 'crash,pause', 'faults[0].action', 'crash,pause'],
  ['faults', 'crash,pause', 'faults[0].action', 'crash,pause'],
  ['consistency', 'linearizable,serializable', 'workload.operations', 'lget,sget'],
  ['verb', 'put,txn', 'workload.operations', 'put,txn'],
] as const)(
  'the error for --vary %s=%s infers the intended setting from the values',
  ([path, typed, meant, values]) => {
    for (const text of [PLAIN, `${PLAIN}faults: [{ at: 1s, action: crash, target: m1 }]`]) {
      const error = errorOf(text, 'a.yaml', { vary: [{ path, values: typed.split(',') }] });
      expect(error).toContain(`--vary "${meant}=${values}"`);
      const set = [...error.matchAll(/--set "(.+?)=(.+)"/g)].map((match) => ({ path: match[1]!, value: match[2]! }));
      expect(errorOf(text, 'a.yaml', { set, vary: [{ path: meant, values: values.split(',') }] })).toBe('');
    }
  },
);

test('a metric hint prefers a total to its breakdown, and quotes names that contain a space', () => {
  expect(metricHint('failed', ['user_calls_failed', 'user_calls_failed: *'])).toBe('did you mean user_calls_failed?');
  expect(metricHint('failed', ['user_calls_failed: *'])).toBe("did you mean 'user_calls_failed: *'?");
});

test('the error for an unknown fault suggests a fault whose help text matches', () => {
  expect(errorOf(`${PLAIN}faults: [{ at: 1s, action: kill, target: m1 }]`, 'a.yaml')).toContain('did you mean crash');
});

test('an ambiguous short name resolves to the setting that the file sets', () => {
  expect(fullPath('clients', 'workload: { kind: closed-loop, clients: 1 }')).toBe('workload.clients');
});

test('every setting accepts its example', () => {
  const refused = allOptions({}, SHIPPED_CHOICES).filter(
    ({ path, type }) => readValue(type, parse(yamlLine(exampleAt(path, type).value))).problems.length > 0,
  );
  expect(refused.map(({ path }) => formatPath(path))).toEqual([]);
});

test('p50 is an alias for the median, and informal metric names get a suggestion', async () => {
  const run = (...args: string[]) => invoke('run', 'hello', '--set', 'count=5', ...args);
  expect(await run('--metrics', 'wait_p50')).toEqual(await run('--metrics', 'wait_median'));
  expect((await run('--expect', 'wait_p50 < 1ms')).exitCode).toBe(1);
  expect((await run('--metrics', 'downtime')).stderr).toContain('did you mean no_writes');
  expect((await run('--metrics', 'failed_requests')).stderr).toContain('did you mean errors');
  expect((await run('--expect', 'p99 < 1s')).stderr).toContain('did you mean wait_p99');
});

test('`list` filters by keyword, and points to matches in other lists', async () => {
  const names = async (...args: string[]) =>
    JSON.parse((await invoke('list', ...args, '--format', 'json')).stdout).map(({ name }: { name: string }) => name);
  expect(await names('workloads', 'closed-loop')).toEqual(['closed-loop']);
  expect(await names('settings', 'bandwidth')).toContain('network.members.egress.rate');
  expect((await invoke('list', 'settings', 'learner')).stderr).toContain('etcdsim list faults learner');
});

test('a suggested axis keeps all its values, also if the first is a version that ends in 0', () => {
  const text = 'name: a\nworkload: { kind: kubernetes }\nstop: { after: 5s }';
  const vary = [{ path: 'version', values: ['1.20', '1.34'] }];
  expect(errorOf(text, 'a.yaml', { vary })).toContain('\n  --vary "workload.version=1.20,1.34"');
});
