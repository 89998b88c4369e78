import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { emptyFolder, invoke } from '../../cli/invoke.ts';

test('a sampled sweep ranks the settings by their effect, and labels its figure by balancer', async () => {
  const folder = emptyFolder();
  const { stdout } = await invoke(
    ...'sweep hello --set workload.operations=put --set workload.count=12 --samples 16 --jobs 1'.split(' '),
    ...['--vary', 'client.request-timeout=5s..9s', '--vary', 'delay=20ms..60ms'],
    ...['--vary', 'balancer={one-of: [round-robin, pick-leader]}', '--metrics', 'wait_mean,errors', '--out', folder],
  );
  const ranking = [...stdout.matchAll(/^(\S.*?) {2,}[+-][01]\.\d\d {2}(.*)$/gm)].map(([, name, effect]) => [
    name,
    effect,
  ]);
  expect(ranking).toEqual([
    ['one-way delay', 'rises with it'],
    ['balancer', expect.stringMatching(/^(higher with round robin|lower with pick leader)$/)],
    ['request-timeout', 'not significant'],
  ]);
  // No sample has a partner with the other balancer, so there are no ratios and no empty fields.
  expect(stdout).not.toMatch(/compared with| -$/m);
  expect(existsSync(join(folder, 'ratio.svg'))).toBe(false);
  expect(readFileSync(join(folder, 'paper.svg'), 'utf8')).toMatch(/>round robin<.*>Member one-way delay \(ms\)</s);
});

test('a sampled sweep omits the rows in which a mostly zero metric is 0', async () => {
  const { stdout } = await invoke(
    ...'sweep hello --set workload.operations=put --set workload.count=3 --samples 8 --metrics errors --jobs 1'.split(
      ' ',
    ),
    ...['--vary', 'client.request-timeout=100ms..300ms', '--vary', 'delay=1ms..50ms'],
  );
  expect(stdout).toMatch(/^errors \(count\) .* [1-3]$/m);
  expect(stdout).not.toMatch(/ 0$/m);
  expect(stdout).toContain('0 in the samples that are not listed: errors');
});
