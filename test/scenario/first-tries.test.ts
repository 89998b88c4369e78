/*
 * Covers input that new users are likely to try: short names, scenarios that are valid only with their axes, and
 * alternative spellings.
 */

import { describe, expect, test } from 'vitest';
import { runSweep } from '../../src/library.ts';
import { formatScenarioError, type ParseOptions, parseScenario, SHIPPED_CHOICES } from '../../src/scenario/index.ts';

const PLAIN = 'name: a\nworkload: { kind: sequential, operations: put, count: 5 }\n';
const FAR = `${PLAIN}network: { hosts: { m3: { egress: { delay: 50ms } } } }\n`;

/** @param flags `path=value` for `--set`, and `path=a,b` for `--vary` */
function read(text: string, flags = '', options: ParseOptions = {}) {
  const all = [...flags.matchAll(/(\S+)=(\S+)/g)].map(([, path, value]) => ({ path: path!, value: value! }));
  const set = all.filter(({ value }) => !value.includes(','));
  const vary = all.filter((each) => !set.includes(each)).map(({ path, value }) => ({ path, values: value.split(',') }));
  const parsed = parseScenario(text, 'a.yaml', { set, vary, ...options });
  const said = (parsed.ok ? parsed.warnings : parsed.errors).map((each) => formatScenarioError(each, '')).join('\n');
  return { said, scenario: parsed.ok ? parsed.scenario : undefined };
}

describe('a short name', () => {
  test.each([
    [FAR, 'delay=1ms,2ms', '--vary "network.hosts.m3.egress.delay=1ms,2ms"'],
    [FAR, 'delay=1ms', '--set network.hosts.m3.egress.delay=1ms'],
    [`${FAR}sweep: { axes: { delay: [1ms] } }`, '', 'network.hosts.m3.egress.delay: [1ms]'],
    [
      `${FAR}sweep: { axes: { d: { cases: { a: { delay: 1ms }, b: { delay: 2ms } } } } }`,
      '',
      'network.hosts.m3.egress.delay: 1ms',
    ],
    [
      `${PLAIN}cluster: { members: [m1, { name: m2, disk: { fsync: 9ms } }, m3] }`,
      'fsync=1ms',
      '--set "cluster.members[1].disk.fsync=1ms"',
    ],
  ])('gets a warning if the file sets that key only under another path: %#', (text, flags, line) => {
    const { said, scenario } = read(text, flags);
    expect(scenario).toBeDefined();
    expect(said.match(/ means (network.members.egress.delay|cluster.disk.fsync), not/g)).toHaveLength(1);
    expect(said.split('\n').at(-1)).toBe(`  ${line}`);
  });

  test.each([
    [PLAIN, 'delay=1ms'],
    [FAR, 'network.members.egress.delay=1ms'],
    [FAR, 'delay=1ms network.hosts.m3.egress.delay=5ms,9ms'],
    [
      `${PLAIN}network: { members: { egress: { delay: 1ms } }, clients: { egress: { delay: 1ms } } }`,
      'delay=2ms members=5',
    ],
  ])('gets no warning if its meaning is unambiguous: %#', (text, flags) => {
    expect(read(text, flags).said).toBe('');
  });

  test('works as an axis in a file, including flag overrides and error positions', () => {
    const text = `${PLAIN}sweep: { axes: { balancer: [ROUND-ROBIN, random] } }`;
    expect(read(text).scenario!.sweep.axes).toEqual([{ path: 'client.balancer', values: ['round-robin', 'random'] }]);
    expect(read(text, 'balancer=nearest').scenario!.sweep.axes).toEqual([]);
    expect(read(text.replace('random', 'randum')).said).toMatch(/^a.yaml:3:42: /);
  });

  test("can refer to a plug-in's option in flags, axes and named cases", () => {
    const mine = { name: 'Random', summary: '', options: { p: { type: 'ratio', default: 0, help: '' } } } as const;
    const choices = { ...SHIPPED_CHOICES, balancers: [...SHIPPED_CHOICES.balancers, mine] };
    const text = `${PLAIN}client: { balancer: Random }\n`;
    const chosen = { name: 'Random', options: { p: 1 } };
    expect(read(PLAIN, 'p=1 balancer=Random', { choices }).scenario!.client.balancer).toEqual(chosen);
    expect(
      read(`${text}sweep: { axes: { d: { cases: { a: { p: 1 } } } } }`, 'd=a', { choices }).scenario!.client.balancer,
    ).toEqual(chosen);
    expect(read(`${text}sweep: { axes: { p: [1] } }`, '', { choices }).scenario!.sweep.axes[0]!.path).toBe(
      'client.balancer.p',
    );
  });

  test("gets a hint with another setting's path if its value belongs to that setting", () => {
    expect(read(PLAIN, 'distribution=normal').said).toContain('--set network.members.egress.distribution=normal');
  });

  test("can be used to read a cell's axis value in the library API", async () => {
    const { rows, cells } = await runSweep(PLAIN, { vary: { delay: ['1ms'] }, jobs: 1 });
    expect([rows[0]!.cell['delay'], cells[0]!.cell['delay']]).toEqual(['1ms', '1ms']);
    expect(Object.keys(rows[0]!.cell)).toEqual(['network.members.egress.delay']);
  });
});

describe('a sweep', () => {
  test.each([
    'jitter=2ms delay=10ms,20ms',
    'leader=m5 members=5,7',
    'heartbeat-interval=500ms election-timeout=2500ms,5s',
  ])('is valid if all of its cells are valid: %s', (flags) => {
    expect(read(PLAIN, flags).said).toBe('');
    expect(read(PLAIN, `${flags} count=1,2`, { sweep: 'by-value' }).said).toBe('');
  });

  test('is rejected if any cell is invalid, and its axes cannot make a single run valid', () => {
    expect(read(PLAIN, 'leader=m5 members=5,3').said).toContain('no member "m5"');
    expect(read(PLAIN, 'leader=m5 members=5,4').said).toContain('no member "m5"');
    const text = `${PLAIN}sweep: { axes: { members: [5, 7] } }`;
    expect(read(text, 'leader=m5').said).toContain('no member "m5"');
    expect(read(text, 'leader=m5', { runsOnlyCells: true }).said).toBe('');
  });

  test('preserves case names that look like numbers', () => {
    const text = `${PLAIN}sweep: { axes: { d: { cases: { 3.1: {}, 3.10: { members: 5 }, 1.0: { members: 1 } } } } }`;
    expect(read(text).scenario!.sweep.axes[0]!.values).toEqual(['3.1', '3.10', '1.0']);
    expect(['3.1', '3.10', '1'].map((name) => read(text, `d=${name}`).scenario!.cluster.members.length)).toEqual([
      3, 5, 1,
    ]);
  });
});

describe('lenient parsing', () => {
  test.each([
    ['workload: { kind: SEQUENTIAL, operations: { PUT: "2" }, count: "5" }'],
    ['cluster: { members: "5", disk: NVMe, topology: Stacked, raft: { pre-vote: "false" } }'],
    ['client: { balancer: { name: Pick-Leader, literal: "true" } }'],
    ['faults: [{ at: 1s, action: Partition, target: Leader, from: ALL }]'],
  ])('ignores letter case and extra quotes: %s', (line) => {
    const text = (line.startsWith('workload') ? 'name: a\n' : PLAIN) + line;
    expect(read(text).said).toBe('');
    expect(read(text)).toEqual(read(text.toLowerCase().replaceAll('"', '')));
  });

  test.each(['description:', 'description: ""', 'faults:', 'network:'])(
    'treats an empty value as omitted: %s',
    (line) => {
      expect(read(PLAIN + line)).toEqual(read(PLAIN));
    },
  );

  test('preserves the letter case of user-defined names', () => {
    const { scenario } = read(
      `${PLAIN}cluster: { members: [Leader, SSD, b] }\nfaults: [{ at: 1s, action: crash, target: Leader }]`,
    );
    expect([scenario!.faults[0]!.target, scenario!.cluster.members[1]!.name]).toEqual(['Leader', 'SSD']);
  });

  test.each(['count="1.000"', 'count="010"', 'leader=M1', 'value-size=1Mb', 'delay="5"'])(
    'still rejects %s',
    (flag) => {
      expect(read(PLAIN, flag).scenario).toBeUndefined();
    },
  );
});
