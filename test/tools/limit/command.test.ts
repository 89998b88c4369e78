// @module-tag long
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { contentOf, emptyFolder, interrupt, invoke } from '../../cli/invoke.ts';

const DELAY = 'network.members.egress.delay';
const PUTS = `
name: puts
cluster: { leader: m1 }
network: { members: { egress: { delay: 5ms } } }
client: { balancer: { name: fixed, to: m1 } }
workload: { kind: sequential, operations: put, count: 20 }
`;

function file(text = PUTS): string {
  const path = join(emptyFolder(), 'cluster.yaml');
  writeFileSync(path, text);
  return path;
}

async function limit(path: string, vary: string, assertion: string, ...more: readonly string[]) {
  const flags = ['--vary', vary, '--expect', assertion, '--jobs', '1', '--format', 'json', ...more];
  const { exitCode, stdout, stderr } = await invoke('limit', path, ...flags);
  expect(exitCode, stderr).toBe(0);
  return JSON.parse(stdout);
}

describe('limit', () => {
  test('finds the delay at which writes exceed a latency bound, and names the network as the bottleneck', async () => {
    const found = await limit(file(), `${DELAY}=0ms..100ms`, 'put_latency_mean < 61ms', '--precision', '1%');
    expect(found).toMatchObject({ unit: 'ms', own: 5, bottleneck: 'network', monotonic: true });
    expect(found.passes).toBeGreaterThan(19);
    expect(found.fails).toBeLessThan(20.4);
    expect(found.headroom).toBeCloseTo(found.passes / 5);
    const tried: { value: number; replications: number }[] = found.tried;
    const repeated = tried.filter((each) => each.replications > 1).map((each) => [each.value, each.replications]);
    expect(repeated).toEqual(
      expect.arrayContaining([
        [0, 3],
        [5, 3],
        [found.passes, 30],
      ]),
    );
  });

  test('tolerates failed runs as a sweep does, and says how many passed', { tags: 'slow' }, async () => {
    const [JITTER, plain] = ['network.members.egress.jitter', 'put_latency_max < 65ms'];
    const assertion = `${plain} in 80% of runs`;
    const flags = ['--set', 'workload.count=6', '--replications', '10'];
    const search = (expected: string) => limit('hello', `${JITTER}=0ms..60ms`, expected, '--precision', '2%', ...flags);
    const sweep = async (ms: number) =>
      (await invoke('sweep', 'hello', '--vary', `${JITTER}=${ms}ms`, '--expect', assertion, ...flags)).exitCode;
    const [strict, found] = [await search(plain), await search(assertion)];
    expect(found.passes).toBeGreaterThan(strict.fails);
    expect([await sweep(found.passes), await sweep(found.fails)]).toEqual([0, 1]);
    const { stdout } = await invoke('limit', 'hello', '--vary', `${JITTER}=0ms..60ms`, '--expect', assertion, ...flags);
    expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(/(8|9|10) of 10 runs passed put_latency_max < 65ms/);
  });

  test('says how many runs a suffix needs, if --replications gives fewer', async () => {
    const args = ['--vary', `${DELAY}=1ms..2ms`, '--expect', 'errors = 0 in 90% of runs', '--replications', '2'];
    expect((await invoke('limit', file(), ...args, '--jobs', '1')).stderr).toContain('it takes 10 replications');
  });

  test('lowers the limit if a later replication fails, in agreement with a full sweep', async () => {
    const JITTER = 'network.members.egress.jitter';
    const assertion = 'put_latency_max < 65ms';
    const flags = ['--set', 'workload.count=6', '--replications'];
    const search = (seeds: string) =>
      limit('hello', `${JITTER}=0ms..15ms`, assertion, '--precision', '2%', ...flags, seeds);
    const sweep = async (ms: number) =>
      (await invoke('sweep', 'hello', '--vary', `${JITTER}=${ms}ms`, '--expect', assertion, ...flags, '8')).exitCode;
    const [lucky, found] = [await search('1'), await search('8')];
    expect(found.fails).toBeLessThan(lucky.passes);
    expect([await sweep(found.passes), await sweep(found.fails)]).toEqual([0, 1]);
  });

  const OPEN = 'name: open\nworkload: { kind: open-loop, operations: put, rate: 50/s }\nstop: { after: 2s }';
  test.each([
    ['disk', PUTS, 'cluster.disk.fsync=1ms..1s', 'put_latency_mean < 100ms', []],
    ['cpu', OPEN, 'workload.rate=20/s..5000/s', 'put_latency_p99 < 300ms', ['cluster.cpu={cores: 1, speed: 0.05}']],
    ['quota', OPEN, 'workload.value-size=1kB..1MB', 'errors = 0', ['cluster.raft.quota-backend-bytes=20MB']],
    [
      'elections',
      OPEN,
      `${DELAY}=10ms..1500ms`,
      'leader_changes = 0',
      ['stop.after=10s', 'workload.rate=2/s', 'cluster.leader=m1'],
    ],
  ])('names the bottleneck: %s', async (bottleneck, text, vary, assertion, set) => {
    const found = await limit(
      file(text),
      vary,
      assertion,
      '--precision',
      '50%',
      ...set.flatMap((each) => ['--set', each]),
    );
    expect(found).toMatchObject({ bottleneck, relief: { assertions: [{ passes: true }] } });
    expect(found.passes).toBeLessThan(found.fails);
  });

  test('stops failing runs early and leaves their other assertions unmeasured, except at the limit', async () => {
    const flags = ['--expect', 'errors = 0', '--set', 'stop.after=4s', '--set', 'workload.rate=5/s'];
    const found = await limit(file(OPEN), 'cluster.disk.fsync=1ms..400ms', 'put_latency_max < 100ms', ...flags);
    const at = (value: number) => found.tried.find((each: { value: number }) => each.value === value);
    expect(at(found.fails)).toMatchObject({ stopped: false, assertions: [{ passes: false }, { passes: true }] });
    expect(at(found.fails).assertions[0].isLowerBound).toBeUndefined();
    expect(at(400)).toMatchObject({
      stopped: true,
      checked: true,
      replications: 1,
      assertions: [
        { isLowerBound: true, passes: false },
        { worst: null, passes: false },
      ],
    });
  });

  test('does not stop a run early if later requests could still make it pass', async () => {
    // The few requests of the first seconds take as long as an fsync. The many that follow are fast.
    const late = `
name: late
cluster: { leader: m1 }
client: { balancer: { name: fixed, to: m1 } }
workload:
  kind: mixed
  streams:
    writes: { operation: put, rate: 10/s, for: 3s }
    reads: { operation: get, consistency: serializable, keys: 1, rate: 1000/s, at: 3s }
stop: { after: 4s }`;
    const flags = ['--vary', 'cluster.disk.fsync=20ms..30ms', '--expect', 'wait_p95 < 50ms', '--replications', '1'];
    const { stdout, stderr } = await invoke('limit', file(late), ...flags, '--format', 'json');
    expect(stderr).not.toContain('fails');
    expect(JSON.parse(stdout)).toMatchObject({ passes: 30, fails: null });
  });

  test('supports assertions on drill metrics', async () => {
    const few = ['--precision', '50%', '--replications', '2', '--set', 'workload.rate=10/s'];
    const found = await limit(
      file(OPEN),
      'cluster.raft.election-timeout=500ms..8s',
      'drill.leader-dies.no_writes < 3s',
      ...few,
    );
    expect(found.bottleneck).toBe('elections');
    expect([found.passes >= 1000, found.fails <= 4500]).toEqual([true, true]);
  });

  test('reports null if the range contains no passing value or no failing value', async () => {
    expect(await limit(file(), `${DELAY}=1ms..4ms`, 'errors = 0')).toMatchObject({
      passes: 4,
      fails: null,
      bottleneck: null,
    });
    expect(await limit(file(), `${DELAY}=50ms..80ms`, 'put_latency_mean < 60ms')).toMatchObject({
      passes: null,
      fails: 50,
    });
    expect(await limit(file(), `${DELAY}=1ms..4ms`, 'operations > 20')).toMatchObject({
      bottleneck: 'unknown',
      relief: null,
    });
  });

  test('shows its progress, ends with the summary, and draws the threshold', async () => {
    const out = join(emptyFolder(), 'out');
    const flags = ['--vary', `${DELAY}=0ms..400ms`, '--expect', 'put_latency_mean < 500ms', '--jobs', '1'];
    const { stdout, stderr } = await invoke('limit', file(), ...flags, '--out', out, '--report', join(out, 'r.html'));
    expect(stderr).toMatch(/^200 ms fails: .*; limit: 100 ms to 200 ms$/m);
    const paragraphs = stdout.split('\n\n').map((text) => text.replace(/\s+/g, ' '));
    expect(paragraphs.at(-1)).toMatch(
      /passes up to a one-way delay of 1\d\d ms and fails at 1\d\d ms\. The bottleneck is the network\./,
    );
    expect(paragraphs.at(-2)).toMatch(/Beyond what was measured on real clusters: 3\d\d ms RTT/);
    expect(Object.keys(contentOf(out))).toEqual(
      expect.arrayContaining(['limit.csv', 'limit.json', 'limit.svg', 'manifest.json']),
    );
    expect(readFileSync(join(out, 'r.html'), 'utf8')).toMatch(
      /stroke-dasharray="6 4"\/><text[^>]*>assertion: &lt; 500 ms/,
    );
  });

  test.each([
    [['--expect', 'errors = 0'], 'expected --vary PATH=LOW..HIGH'],
    [['--vary', `${DELAY}=1ms..9ms`], 'expected an assertion'],
    [['--vary', `${DELAY}=1ms,9ms`, '--expect', 'errors = 0'], 'expected a range LOW..HIGH'],
    [['--vary', `${DELAY}=9ms..1ms`, '--expect', 'errors = 0'], 'the smaller end first'],
    [['--vary', `${DELAY}=1..9`, '--expect', 'errors = 0'], 'expected a duration'],
    [['--vary', 'workload.cuont=1..9', '--expect', 'errors = 0'], 'did you mean count'],
    [['--vary', `${DELAY}=1ms..2ms`, '--expect', 'api_latency_p99 < 1s'], 'no run has measured api_latency_p99'],
  ])('refuses %j', async (flags, message) => {
    const { exitCode, stderr } = await invoke('limit', file(), '--jobs', '1', ...flags);
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining(message)]);
  });

  test('exits with 130 when interrupted', async () => {
    const flags = ['--vary', 'workload.count=10..100000000', '--expect', 'errors = 0', '--jobs', '1'];
    expect((await interrupt('limit', file(), ...flags)).exitCode).toBe(130);
  });
});
