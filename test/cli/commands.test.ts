import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { RunResult, SweepRow } from '../../src/run/result.ts';
import { contentOf, emptyFolder, interrupt, invoke, resultsIn } from './invoke.ts';

const SMALL = ['--set', 'workload.count=20', '--set', 'network.members.egress.delay=5ms'];

describe('run', () => {
  test('--format json prints one object with the metrics, members and manifest', async () => {
    const { exitCode, stdout, stderr } = await invoke('run', 'hello', ...SMALL, '--seed', '7', '--format', 'json');
    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' });
    const result = JSON.parse(stdout) as RunResult;
    expect(result.metrics['operations']).toEqual({ value: 20, unit: 'count' });
    expect(result.metrics['put_latency_mean']!.unit).toBe('ms');
    expect(result.members.map(({ name, role }) => [name, role])).toEqual([
      ['m1', 'leader'],
      ['m2', 'follower'],
      ['m3', 'follower'],
    ]);
    expect(result.manifest).toMatchObject({ seed: '7', replication: 0, scenario: { name: 'hello' } });
    // The output contains nothing that depends on the machine or the current time.
    expect(stdout).not.toMatch(/20\d\d-\d\d-\d\dT|"node"|durationSec/);
  });

  test('prints identical output for the same seed, and different output for another seed', async () => {
    const command = ['run', 'hello', ...SMALL, '--format', 'json'];
    const first = await invoke(...command);
    expect(await invoke(...command)).toEqual(first);
    expect((await invoke(...command, '--seed', '2')).stdout).not.toBe(first.stdout);
  });

  test('--balancer is short for --set client.balancer', async () => {
    const short = await invoke('run', 'hello', ...SMALL, '--balancer', 'pick-leader', '--format', 'csv');
    const long = await invoke('run', 'hello', ...SMALL, '--set', 'client.balancer=pick-leader', '--format', 'csv');
    expect(short).toEqual(long);
    expect(short.stdout.split('\n')[0]).toBe('metric,unit,value,lower_bound');
  });

  test('prints the events, metrics and members by default', async () => {
    const { stdout } = await invoke('run', 'hello', ...SMALL);
    for (const words of ['start: m1 leads', 'median', 'p95', 'p99', 'put_latency', 'share', 'follower']) {
      expect(stdout).toContain(words);
    }
  });

  test('--metrics selects metrics by name or pattern in CSV, JSON and tables', async () => {
    const choice = ['--metrics', 'errors,put_latency', '--format', 'csv'];
    const { stdout } = await invoke('run', 'hello', ...SMALL, ...choice);
    const names = stdout.split('\n').map((line) => line.split(',')[0]);
    expect(names.slice(0, 3)).toEqual(['metric', 'errors', 'put_latency_count']);
    expect(names).toHaveLength(10);
    const json = await invoke('run', 'hello', ...SMALL, ...choice.with(-1, 'json'));
    expect(Object.keys(JSON.parse(json.stdout).metrics).sort()).toEqual(names.slice(1, -1).sort());
    const table = await invoke('run', 'hello', ...SMALL, '--metrics', '*_p99');
    expect(table.stdout).toContain('lget_latency_p99');
    expect(table.stdout).not.toContain('throughput');
  });

  test("--openmetrics - prints the members' metrics to stdout", async () => {
    const { stdout } = await invoke('run', 'hello', ...SMALL, '--openmetrics', '-');
    expect(stdout).toMatch(/^# TYPE etcd_[\s\S]*\n# EOF\n$/);
  });

  test('--out writes the results and a manifest, with machine details in a separate file', async () => {
    const folder = emptyFolder();
    const out = join(folder, 'deep', 'er');
    const { exitCode } = await invoke('run', 'hello', ...SMALL, '--out', out, '--openmetrics', join(folder, 'run.om'));
    expect(exitCode).toBe(0);
    const files = contentOf(out);
    expect(Object.keys(files)).toEqual([
      'machine.json',
      'manifest.json',
      'metrics.csv',
      'paper.svg',
      'run.json',
      'run.svg',
      'series.csv',
    ]);
    expect(JSON.parse(files['machine.json']!)).toMatchObject({ node: process.version });
    const metrics = readFileSync(join(folder, 'run.om'), 'utf8');
    expect(metrics).toMatch(/# EOF\n$/);
    expect(metrics).toMatch(/etcd_server_is_leader\{instance="m1",job="etcd"\} 1 1767225600\n/);
  });

  test.each(['', '/below', '/far/below'])('rejects --out FILE%s if FILE is an existing file', async (below) => {
    const file = join(emptyFolder(), 'taken');
    writeFileSync(file, 'mine');
    const { exitCode, stdout, stderr } = await invoke('run', 'hello', '--out', `${file}${below}`);
    expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' });
    expect(stderr).toMatch(/is a file, expected a folder/);
    expect(readFileSync(file, 'utf8')).toBe('mine');
  });

  test('rejects an --out folder that cannot be created', async () => {
    // Node's own recursive mkdir hangs on this path.
    if (!existsSync('/proc/self')) return;
    const { exitCode, stdout } = await invoke('run', 'hello', '--set', 'workload.count=1', '--out', '/proc/none/of/it');
    expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' });
  });
});

test.each([
  [
    ['check', '--runs', '1000000', '--seed', '1'],
    /^(no violation in \d+ runs? of .*|no run, so nothing was checked)$/m,
  ],
  [['check', '--mutant', 'all'], /^mutant /],
  [['atlas', '--replications', '20'], /^members /],
])('an interrupted %j prints its partial results and exits with 130', { tags: 'long' }, async (command, shown) => {
  const out = command[0] === 'check' ? ['--out', emptyFolder()] : [];
  const { exitCode, stdout } = await interrupt(...command, ...out);
  expect(exitCode).toBe(130);
  expect(stdout).toMatch(shown);
});

describe('bad arguments', () => {
  test.each([
    [['rnu', 'hello'], /unknown command 'rnu'\nhint: did you mean run\?/],
    [['run', 'hello', '--sede', '3'], /unknown option '--sede'\nhint: did you mean --seed\?/],
    [['run', 'helo'], /no scenario "helo".*\nhint: did you mean hello\?/],
    [['run', './nowhere.yaml'], /no such file/],
    [['run'], /missing required argument 'scenario'/],
    [['run', 'hello', 'again'], /expected one scenario, found 2 arguments/],
    [['run', 'hello', '--format', 'xml'], /Allowed choices are table, json, csv/],
    [['run', 'hello', '--set', 'client.balancer'], /Expected path=value/],
    [
      ['run', 'hello', '--set', 'client.balancr=x'],
      /--set client\.balancr: unknown key "balancr".*\nhint: did you mean/,
    ],
    [['run', 'hello', '--seed', '1.5'], /error: --seed: .*expected a whole number/],
    [['run', 'hello', '--balancer', 'pick-leder'], /error: --balancer: .*\nhint: did you mean pick-leader\?/],
    [['run', 'hello', '--metrics', 'etcd_network_snapshot_send_success'], /member's \/metrics\nhint: .*--openmetrics/],
    [['run', 'hello', '--metrics', 'put_latncy_mean'], /unknown metric\nhint: did you mean put_latency_mean\?/],
    [['compare', 'hello'], /hello: expected several values of client\.balancer.*\nhint: add --vary "client\.balancer=/],
    [['sweep', 'hello', '--jobs', '0'], /whole number from 1 to 1,000,000/],
    [['sweep', 'hello', '--resume'], /--resume needs --out/],
    [['sweep', 'hello', '--shard', '3/2'], /Expected i\/n/],
    [['sweep', 'hello', '--vary', 'client.balancer=round-robin,nobody'], /--vary client\.balancer=nobody: no balancer/],
    [
      ['sweep', 'hello', '--vary', 'clint.balancer=fixed'],
      /--vary clint\.balancer: unknown key "clint".*\nhint: did you mean client/,
    ],
    [['list', 'balancer'], /Allowed choices are balancers/],
    [['reproduce', 'latancy'], /no suite "latancy"\nhint: did you mean latency\?/],
    [['reproduce', '--reference', './no-such-folder'], /there is no folder/],
    [['lint'], /missing required argument/],
  ])('%j exits with 2 and explains the error', async (args, words) => {
    const { exitCode, stdout, stderr } = await invoke(...args);
    expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' });
    expect(stderr).toMatch(words);
    expect(stderr).not.toMatch(/^ +at /m);
  });
});

test('lint lists the recorded requests that a replay would skip', async () => {
  const folder = emptyFolder();
  const lines = ['Dial', 'range', 'WatchEvents', 'Txn'].map((m, i) =>
    JSON.stringify({ t0: i, t1: i, c: 1, m, key: '/a' }),
  );
  writeFileSync(join(folder, 'r.jsonl'), lines.join('\n'));
  writeFileSync(join(folder, 'r.yaml'), 'name: r\ndescription: r\nworkload: { kind: trace-replay, file: r.jsonl }\n');
  const { exitCode, stderr } = await invoke('lint', join(folder, 'r.yaml'));
  expect(exitCode).toBe(0);
  expect(stderr).toContain('r.jsonl: the replay skips requests');
  expect(stderr).toContain('range in line 2 and Txn in line 4');
});

describe('an invalid recording', () => {
  test.each([
    ['missing.jsonl', undefined, 'no such file'],
    ['folder.jsonl', 'a folder', 'a folder'],
    ['empty.jsonl', '', 'an empty file'],
    ['words.jsonl', 'not JSON\n', 'a line 1 that is not JSON'],
    ['plain.jsonl.gz', '{}', 'a line 1 without t0 and t1'],
    ['list.jsonl', '\n[1]\n', 'a line 2 that is not a JSON object'],
    ['timeless.jsonl', '{"t0":0,"c":1,"m":"Range"}\n', 'a line 1 without t0 and t1'],
    ['key.jsonl', '{"t0":0,"t1":1,"c":1,"m":"Range","key":5}\n', 'a line 1 with a wrong key'],
  ])('is rejected by lint, run and sweep: %s', async (name, content, found) => {
    const folder = emptyFolder();
    if (name.startsWith('folder')) mkdirSync(join(folder, name));
    else if (content !== undefined) writeFileSync(join(folder, name), content);
    const scenario = join(folder, 'replay.yaml');
    writeFileSync(scenario, `name: r\ndescription: r\nworkload: { kind: trace-replay, file: ${name} }\n`);
    const out = join(folder, 'out');
    for (const command of [
      ['lint', scenario],
      ['run', scenario, '--out', out],
      ['sweep', scenario, '--out', out],
    ]) {
      const { exitCode, stdout, stderr } = await invoke(...command);
      expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' });
      expect(stderr).toMatch(/replay\.yaml:3:\d+: workload\.file: expected a recording .*, found /);
      expect(stderr).toContain(`found ${found}`);
      expect(stderr).toMatch(/\nhint: /);
      expect(existsSync(out)).toBe(false);
    }
  });
});

describe('sweep', () => {
  const SMALL_SWEEP = ['sweep', 'hello', '--set', 'workload.count=5', '--replications', '2', '--jobs', '1'];
  const AXES = ['--vary', 'client.balancer=round-robin,pick-leader', '--vary', 'network.members.egress.delay=0ms,10ms'];
  const SWEEP = ['sweep', 'hello', '--set', 'workload.count=20', ...AXES, '--replications', '2'];

  test("each row contains the cell's settings, the mean, the confidence interval and the run count", async () => {
    const { stdout } = await invoke(...SWEEP, '--format', 'json', '--jobs', '1');
    const rows = JSON.parse(stdout) as SweepRow[];
    const statistics = ['mean', 'ciLow', 'ciHigh', 'n', 'median', 'p25', 'p75', 'baseline', 'ratio', 'axes'];
    expect(Object.keys(rows[0]!)).toEqual(['cell', 'metric', 'unit', ...statistics]);
    const mean = (balancer: string) =>
      rows.find(
        ({ cell, metric }) =>
          metric === 'put_latency_mean' &&
          cell['client.balancer'] === balancer &&
          cell['network.members.egress.delay'] === '10ms',
      )!;
    expect(mean('pick-leader').n).toBe(2);
    expect(mean('pick-leader').mean).toBeLessThan(mean('round-robin').mean);
    const csv = (await invoke(...SWEEP, '--format', 'csv', '--jobs', '1')).stdout;
    const [head, first] = csv.split('\n');
    expect(head).toBe(
      'balancer,delay_ms,metric,unit,mean,ci_low,ci_high,n,median,p25,p75,lower_bound,unfinished,missing,baseline,ratio_to_baseline,ratio_ci_low,ratio_ci_high,ratio_bound,speedup,speedup_ci_low,speedup_ci_high,speedup_bound',
    );
    expect(first).toMatch(/^round-robin,0,acknowledged_writes,count,/);
  });

  test('a single run has no confidence interval in JSON or CSV', async () => {
    const one = ['sweep', 'hello', '--set', 'workload.count=5', '--metrics', 'wait_mean'];
    const [row] = JSON.parse((await invoke(...one, '--format', 'json')).stdout);
    expect(row).toMatchObject({ n: 1, ciLow: null, ciHigh: null });
    const [, line] = (await invoke(...one, '--format', 'csv')).stdout.split('\n');
    expect(line).toMatch(/^wait_mean,ms,[\d.]+,,,1,[\d.]+,[\d.]+,[\d.]+,false,0,0$/);
    const compared = [...one, '--vary', 'client.balancer=random,nearest', '--format', 'json'].with(0, 'compare');
    const [difference] = JSON.parse((await invoke(...compared)).stdout);
    expect(difference).toMatchObject({ n: 1, ciLow: null, ciHigh: null });
  });

  test('stdout and the result files are identical with one worker and with two', { tags: 'long' }, async () => {
    const [one, two] = [join(emptyFolder(), 'one'), join(emptyFolder(), 'two')];
    const first = await invoke(...SWEEP, '--format', 'json', '--jobs', '1', '--out', one);
    const second = await invoke(...SWEEP, '--format', 'json', '--jobs', '2', '--out', two);
    expect(second.stdout).toBe(first.stdout);
    expect(Object.keys(contentOf(one))).toEqual([
      'cells.jsonl',
      'machine.json',
      'manifest.json',
      'paper.svg',
      'ratio-paper.svg',
      'ratio.svg',
      'runs.csv',
      'runs.parquet',
      'summary.md',
      'sweep.csv',
      'sweep.json',
      'sweep.svg',
    ]);
    expect(resultsIn(two)).toEqual(resultsIn(one));
  });

  test('the shards together contain exactly the runs of the whole sweep', { tags: 'long' }, async () => {
    const folder = emptyFolder();
    for (const shard of ['1/2', '2/2']) {
      await invoke(...SWEEP, '--jobs', '1', '--shard', shard, '--out', join(folder, shard.slice(0, 1)));
    }
    await invoke(...SWEEP, '--jobs', '1', '--out', join(folder, 'all'));
    const cells = (name: string) =>
      contentOf(join(folder, name))
        ['cells.jsonl']!.split('\n')
        .filter((line) => line.includes('"index"'));
    expect([...cells('1'), ...cells('2')].sort()).toEqual(cells('all').sort());
    expect(cells('1').length).toBe(4);
  });

  test('--resume continues an interrupted sweep and produces identical results', async () => {
    const folder = emptyFolder();
    const whole = await invoke(...SWEEP, '--jobs', '1', '--format', 'json', '--out', folder);
    const before = resultsIn(folder);
    // Imitate the journal of a process that died while writing a line.
    const [head, ...cells] = before['cells.jsonl']!.trimEnd().split('\n');
    writeFileSync(join(folder, 'cells.jsonl'), `${[head, ...cells.slice(2, 5)].join('\n')}\n${cells[5]!.slice(0, 40)}`);
    const anew = await invoke(...SWEEP, '--jobs', '1', '--out', folder);
    expect(anew).toMatchObject({ exitCode: 2, stdout: '' });
    expect(anew.stderr).toMatch(/three finished runs\nhint: continue with --resume/);
    const other = await invoke(...SWEEP, '--seed', '9', '--jobs', '1', '--resume', '--out', folder);
    expect(other).toMatchObject({ exitCode: 2, stdout: '' });
    expect(other.stderr).toMatch(/another sweep:\n {2}seed: 1, not 9\nhint/);
    const resumed = await invoke(...SWEEP, '--jobs', '1', '--format', 'json', '--resume', '--out', folder);
    expect(resumed).toMatchObject({ exitCode: 0, stdout: whole.stdout });
    expect(resultsIn(folder)).toEqual(before);
  });

  test('--resume starts from the beginning if the folder is empty', async () => {
    const folder = emptyFolder();
    const { exitCode, stdout } = await invoke(...SMALL_SWEEP, '--resume', '--out', folder);
    expect({ exitCode, printed: stdout !== '' }).toEqual({ exitCode: 0, printed: true });
    expect(Object.keys(contentOf(folder))).toContain('sweep.csv');
  });

  test('--resume rejects a journal that contains lines from another sweep', async () => {
    const folder = emptyFolder();
    const journal = join(folder, 'cells.jsonl');
    await invoke(...SMALL_SWEEP, '--seed', '2', '--out', folder);
    const others = readFileSync(journal, 'utf8').split('\n');
    await invoke(...SMALL_SWEEP, '--out', folder);
    const [head, cell] = readFileSync(journal, 'utf8').split('\n');
    writeFileSync(journal, `${[head, cell, others[2]].join('\n')}\n`);
    const { exitCode, stderr } = await invoke(...SMALL_SWEEP, '--resume', '--out', folder);
    expect(exitCode).toBe(2);
    expect(stderr).toMatch(/holds lines of more than one sweep/);
  });
});

describe('list, schema, lint, help', () => {
  test.each(['balancers', 'workloads', 'faults', 'scenarios', 'suites', 'metrics'])(
    'list %s gives a name and a summary for each entry',
    async (what) => {
      const table = await invoke('list', what);
      const json = await invoke('list', what, '--format', 'json');
      const listed = JSON.parse(json.stdout) as { name: string; summary: string }[];
      expect(listed.length).toBeGreaterThan(0);
      for (const { name, summary } of listed) {
        expect(table.stdout).toContain(name);
        expect(summary).not.toBe('');
      }
    },
  );

  test('schema prints a JSON Schema', async () => {
    const { stdout } = await invoke('schema');
    expect(JSON.parse(stdout)).toMatchObject({ type: 'object', required: ['name', 'workload'] });
  });

  test('lint reports on every file, even after an invalid one', async () => {
    const { exitCode, stdout, stderr } = await invoke('lint', 'hello', 'helo', 'leader-crash');
    expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' });
    expect(stderr).toMatch(/hello\.yaml: fine\nerror: no scenario "helo"[\s\S]*leader-crash\.yaml: fine\n/);
    expect((await invoke('lint', 'hello')).exitCode).toBe(0);
  });

  test.each(['run', 'sweep', 'lint', 'schema', 'list', 'reproduce'])('%s --help includes examples', async (command) => {
    const { exitCode, stdout } = await invoke(command, '--help');
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/Example/);
    // Each option that takes a value lists its choices or gives an example.
    for (const option of stdout.match(/^ {2}--[\s\S]*?(?=\n {2}-|\n\n)/gm) ?? []) {
      if (/<.*>/.test(option) && !/choices:/.test(option)) expect(option.replace(/\s+/g, ' ')).toMatch(/example: /);
    }
  });
});
