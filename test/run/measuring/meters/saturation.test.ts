import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runScenario } from '../../../../src/run/index.ts';
import { resultWarnings } from '../../../../src/run/measuring/result-warnings.ts';
import { emptyFolder } from '../../../cli/invoke.ts';
import { invokeOn } from '../../../cli/invoke-scenario.ts';
import { OPTIONS, resolved } from '../../scenarios.ts';

/** Three seconds of writes to m1, which leads and has this CPU. */
const writesWith = (cpu: string, rate: string): string => `name: writes
cluster: { members: [{ name: m1, cpu: ${cpu} }, m2, m3], leader: m1 }
client: { balancer: pick-leader }
workload: { kind: open-loop, operations: put, rate: ${rate}, timeout: 1s }
stop: { after: 3s }`;

const SLOW = '{ cores: 1, speed: 0.05 }';

test.each([
  ['a member with a light load', '{ cores: 2 }', '100/s', false],
  ['a slow member', SLOW, '100/s', true],
  ['a slow member with a fraction of a core more', '{ cores: 1.5, speed: 0.03 }', '100/s', true],
  ['a member that uses up its quota', '{ cores: 0.05 }', '200/s', true],
  ['a member that waits for its neighbours', '{ neighbours: { busy: 95% } }', '200/s', true],
  ['a member with neighbours that leave it enough time', '{ neighbours: { busy: 50% } }', '200/s', false],
])('whether %s is saturated', (_, cpu, rate, isSaturated) => {
  const { metrics } = runScenario(resolved(writesWith(cpu, rate)), OPTIONS).result;
  expect(metrics['saturated_time']!.value > 0).toBe(isSaturated);
  expect(metrics['saturated_time']!.value).toBeLessThanOrEqual(3);
});

test.for([
  ['its neighbours', writesWith('{ neighbours: { busy: 95% } }', '200/s')],
  ['a closed loop', writesWith(SLOW, '').replace(/open-loop.*/, 'closed-loop, operations: put, clients: 16 }')],
])('a verdict says once which member was saturated by %s', { tags: 'long' }, async ([, scenario]) => {
  // With JSON on stdout, the verdict and the warnings both go to stderr.
  const { stderr } = await invokeOn('run', scenario!, '--explain', '--format', 'json', '--jobs', '1');
  const text = stderr.replace(/\s+/g, ' ');
  expect(text).toMatch(/Warning: the CPU of m1 was saturated for .* Under such a load/);
  expect(text.match(/\bsaturated\b/g), text).toHaveLength(1);
});

test.for([
  ['sweep', 'balancer=round-robin,pick-leader'],
  ['compare', 'client.balancer=round-robin,pick-leader'],
  ['compare', 'workload.value-size=1kB,2kB'],
])('%s along %s warns of saturation, in summary.md too', { tags: 'long' }, async ([command, axis]) => {
  const out = emptyFolder();
  const flags = ['--vary', axis!, '--replications', '1', '--out', out, '--jobs', '1'];
  const { text } = await invokeOn(command!, writesWith(SLOW, '100/s'), ...flags);
  for (const output of [text, readFileSync(join(out, 'summary.md'), 'utf8')])
    expect(output).toMatch(/a member's CPU was saturated for .* factor of two/);
});

test.each([
  [{ throughput: 100 }, []],
  [{ throughput: 20_000 }, [expect.stringContaining('20,000 requests per second')]],
  [{ throughput: 20_000, saturated_time: 2 }, [expect.stringContaining('saturated for 2 s')]],
])('a run with the metrics %j has at most one warning about its load', (metrics, expected) => {
  expect(resultWarnings([{ metrics }])).toEqual(expected);
});
