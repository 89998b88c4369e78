import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { CONTENT_ID, type ReportContent } from '../../../src/explain/report/content.ts';
import { textOfRun } from '../../../src/explain/report/run-list.ts';
import { metricsTable } from '../../../src/explain/report/run-section.ts';
import { simulate } from '../../../src/page/simulate.ts';
import type { RunResult } from '../../../src/run/result.ts';
import { emptyFolder, invoke } from '../../cli/invoke.ts';

const SMALL = ['--set', 'workload.count=20'];

/** Reads a report's embedded data, and the HTML that it shows without JavaScript. */
function read(file: string): { readonly content: ReportContent; readonly section: string; readonly html: string } {
  const html = readFileSync(file, 'utf8');
  const json = new RegExp(`<script type="application/json" id="${CONTENT_ID}">(.*?)</script>`, 's').exec(html)![1]!;
  const section = /<article id="report">.*?<\/article>/s.exec(html)![0];
  return { content: JSON.parse(json) as ReportContent, section, html };
}

/** Recomputes a run's metrics from the report alone. */
function metricsOf(content: ReportContent, place: number) {
  const run = content.runs[place]!;
  if ('counterexample' in run) throw new Error('expected the run of a scenario');
  const text = textOfRun(content, run);
  const answer = simulate({ text, replication: 0, version: content.version, record: false, files: content.files });
  if (answer.kind !== 'ran') throw new Error(JSON.stringify(answer));
  return answer.result.metrics;
}

describe('--report', () => {
  test('leaves out the columns that no metric fills', () => {
    const result = { metrics: { total: { value: 30, unit: 's' } } } as unknown as RunResult;
    expect(metricsTable(result)).toMatchObject({ head: ['', 'value'], rows: [{ cells: { length: 2 } }] });
  });

  test('writes a run report that reproduces the metrics and is readable without JavaScript', async () => {
    const file = join(emptyFolder(), 'run.html');
    const { stdout, stderr } = await invoke('run', 'hello', ...SMALL, '--format', 'json', '--report', file);
    const { content, section } = read(file);
    expect(metricsOf(content, 0)).toEqual(JSON.parse(stdout).metrics);
    expect(section).toMatch(/<strong>.+<\/strong>/);
    expect(section).toContain('<svg');
    expect(section).toContain('<title>etcd request latency: cumulative distribution</title>');
    expect(section).toContain('<table>');
    expect(stderr).toContain(file);
  });

  test('links each value of a sweep to a run that reproduces it', async () => {
    const file = join(emptyFolder(), 'sweep.html');
    const axes = [
      '--vary',
      'network.members.egress.delay=0ms,20ms',
      '--vary',
      'client.balancer=round-robin,pick-leader',
    ];
    await invoke('sweep', 'hello', ...SMALL, ...axes, '--replications', '1', '--report', file);
    const { content, section } = read(file);
    expect(content.runs).toHaveLength(4);
    const links = [...section.matchAll(/<a href="#run=(\d+)">([\d.]+) ms<\/a>/g)];
    expect(links).toHaveLength(4);
    for (const [, place, shown] of links) {
      expect(metricsOf(content, Number(place))['wait_mean']!.value).toBeCloseTo(Number(shown), 1);
    }
  });

  test('embeds the recording and the classifier that the scenario uses', async () => {
    const folder = emptyFolder();
    const scenario = join(folder, 'recorded.yaml');
    const call = (t0: number) => JSON.stringify({ t0, t1: t0 + 0.01, c: 1, m: 'Put', key: '/a', rb: 100, pb: 10 });
    writeFileSync(join(folder, 'calls.jsonl'), `${[0, 0.1, 0.3].map(call).join('\n')}\n`);
    writeFileSync(
      scenario,
      'name: recorded\nclient: { balancer: { name: pick-leader-forecast, model: recorded-ann } }\n' +
        'workload: { kind: trace-replay, file: calls.jsonl }\n',
    );
    const file = join(folder, 'recorded.html');
    const { stdout, stderr } = await invoke('run', scenario, '--format', 'json', '--report', file);
    expect(stderr).toContain('report:');
    const { content } = read(file);
    expect(Object.keys(content.files).sort()).toEqual(['calls.jsonl', 'recorded-ann']);
    expect(metricsOf(content, 0)).toEqual(JSON.parse(stdout).metrics);
  });

  test('names a plug-in that cannot be embedded, and omits the runs', { tags: 'long' }, async () => {
    const folder = emptyFolder();
    const file = join(folder, 'plug-in.html');
    writeFileSync(join(folder, 'delay.js'), 'export const first = 0;\n');
    const text = readFileSync('examples/sticky-balancer.js', 'utf8');
    writeFileSync(join(folder, 'sticky-balancer.js'), `import { first } from './delay.js';\nvoid first;\n${text}`);
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
    await invoke('run', 'hello', ...SMALL, '--balancer', join(folder, 'sticky-balancer.js'), '--report', file);
    const { content, section } = read(file);
    expect(content.runs).toEqual([]);
    expect(section).toContain('sticky-balancer.js');
  });

  test('names the violated property of a counterexample', { tags: 'slow' }, async () => {
    const folder = emptyFolder();
    const file = join(folder, 'bug.html');
    await invoke('check', '--mutant', 'duplicate-votes-counted', '--out', folder, '--report', file);
    const { content, section } = read(file);
    const { violation } = JSON.parse(readFileSync(join(folder, 'duplicate-votes-counted.json'), 'utf8'));
    expect(section).toContain(`${violation.property} is violated`);
    const again = join(folder, 'again.html');
    await invoke('replay', join(folder, 'duplicate-votes-counted.json'), '--report', again);
    expect(read(again).content).toEqual(content);
  });

  test('escapes HTML in the scenario text', async () => {
    const folder = emptyFolder();
    const hostile = '</script><script>alert(1)</script><img src=x onerror=alert(1)>';
    const scenario = join(folder, 'hostile.yaml');
    writeFileSync(
      scenario,
      `# ${hostile}\nname: hostile\ndescription: "${hostile}"\nworkload: { kind: sequential, operations: put, count: 5 }\n`,
    );
    const file = join(folder, 'hostile.html');
    await invoke('run', scenario, '--report', file);
    const { content, html } = read(file);
    expect(content.scenarios[0]).toContain(hostile);
    expect(html).not.toContain('<script>alert');
    expect(html).not.toContain('<img src=x');
  });

  test('rejects an invalid path without printing results or writing files', async () => {
    const folder = emptyFolder();
    mkdirSync(join(folder, 'a'));
    for (const place of [join(folder, 'a'), join(folder, 'none', 'b.html'), '']) {
      const { exitCode, stderr, stdout } = await invoke('run', 'hello', ...SMALL, '--report', place);
      expect([exitCode, stdout]).toEqual([2, '']);
      expect(stderr).toContain('--report');
    }
    expect(readdirSync(folder)).toEqual(['a']);
  });

  test('prints the HTML to stdout instead of the results if the path is -', async () => {
    const { stdout } = await invoke('run', 'hello', ...SMALL, '--report', '-');
    expect(stdout.startsWith('<!doctype html>')).toBe(true);
    expect(stdout.trimEnd().endsWith('</html>')).toBe(true);
  });
});

test('playground --out writes the playground to a file', async () => {
  const file = join(emptyFolder(), 'page.html');
  const { stdout } = await invoke('playground', '--out', file);
  expect(stdout).toBe(`${file}\n`);
  expect(readFileSync(file, 'utf8')).toContain('<div id="app"></div>');
});

test('a report uses readable names when it lists the other metrics that differ', async () => {
  const file = join(emptyFolder(), 'compare.html');
  const flags = ['--vary', 'client.balancer=round-robin,pick-leader', '--replications', '3', '--jobs', '1'];
  await invoke('compare', 'hello', ...flags, '--report', file);
  const [, others, flag] = /Other metrics that differ, with their range over all cells: (.*?)(--metrics \w+)/.exec(
    read(file).section,
  )!;
  expect(others).toContain('write latency (p99, ');
  expect(others).not.toContain('_');
  expect(flag).toBe('--metrics put_latency_mean');
});
