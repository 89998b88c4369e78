import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { findingsText } from '../../../../src/tools/import/explain/presentation.ts';
import { findingsIn } from '../../../../src/tools/import/imported.ts';
import { readText } from '../../../../src/tools/import/sources/files.ts';
import { SEEDS } from '../../../seeds.ts';
import { wholeLogs } from './excerpts.ts';
import { recordedIn } from './oracle.ts';

/* A single bad value in the output of a healthy real cluster must prevent the diagnosis "no problem". */

const NO_PROBLEM = /no problem|All clear|nothing is wrong/;
const HEALTHY = recordedIn(new URL('real-incidents.json.br', import.meta.url)).filter(({ name }) => name === 'healthy');
const caseText = (name: string): string => readFileSync(new URL(`cases/${name}`, import.meta.url), 'utf8');
/** The status of a real cluster, with its alarms removed. */
const STATUS = caseText('both-alarms.txt').replace(/"errors":\[.*?\]/g, '"errors":[]');

function answer(files: Readonly<Record<string, string>>): string {
  const parsedInputs = Object.entries(files).flatMap(([source, text]) => readText(text, source)!);
  return findingsText(findingsIn(parsedInputs, { betweenSec: 60 })).replace(/\s+/g, ' ');
}

function withNth(text: string, pattern: RegExp, nth: number, change: (value: string) => unknown): string {
  let seen = 0;
  return text.replace(new RegExp(pattern, 'gm'), (value) => (seen++ === nth ? String(change(value)) : value));
}

const field = (name: string): RegExp => new RegExp(`(?<="${name}":)(?:\\d+|\\[\\])`);
/** A cell of a status table, counted from "is leader". */
const cell = (n: number): RegExp => new RegExp(`(?<=B \\|(?:[^|\\n]*\\|){${n}})[^|\\n]+(?=\\|)`);
const words = fc.lorem({ maxCount: 60 });
const plus = (min: number) => fc.integer({ min, max: 1e7 }).map((by) => (value: string) => BigInt(value) + BigInt(by));
const set = (values: fc.Arbitrary<unknown>) => values.map((value) => () => value);
const errors = fc.oneof(words, fc.constantFrom('alarm:CORRUPT', 'memberID:1 alarm:NOSPACE', 'etcdserver: no leader'));

type Spoiler = readonly [RegExp, fc.Arbitrary<(value: string) => unknown>];

const IN_JSON: readonly Spoiler[] = [
  ...['cluster_id', 'leader', 'raftTerm', 'revision'].map((name) => [field(name), plus(1)] as const),
  ...['raftIndex', 'raftAppliedIndex'].map((name) => [field(name), plus(5000)] as const),
  [field('leader'), set(fc.constant(0))],
  [field('dbSize'), set(fc.constant(2 ** 31))],
  [field('errors'), set(errors.map((error) => JSON.stringify([error])))],
];
const IN_TEXT: readonly Spoiler[] = [
  [cell(0), fc.constant((value: string) => value.includes('false'))],
  [cell(2), plus(1)],
  [cell(3), plus(6000)],
  [cell(4), plus(6000)],
  [cell(5), set(errors)],
  [/is healthy.*/, set(errors.map((error) => `is unhealthy: ${error}`))],
  [/(?<=took = ).*/, set(fc.constant('3.2s'))],
  [/(?<=took = .*)$/, set(errors.map((error) => `\n${error}`))],
];

const FATAL: readonly ((error: string) => string)[] = [
  (error) => JSON.stringify({ level: 'fatal', caller: 'novel/a.go:1', msg: 'gave up', error }),
  (error) => JSON.stringify({ level: 'panic', caller: 'mvcc/a.go:1', msg: error }),
  (error) => `2099-01-01 00:00:00.000000 C | novel: ${error}`,
  (error) => `panic: ${error}`,
  (error) => `fatal error: ${error}`,
];

describe.for(SEEDS)('diagnosing randomly altered output (seed %i)', (seed) => {
  it.for([
    { form: 'JSON', texts: [STATUS], spoilers: IN_JSON },
    { form: 'text', texts: HEALTHY.map(({ etcdctl }) => etcdctl), spoilers: IN_TEXT },
  ])('a $form status with one bad value is never reported as healthy', async ({ texts, spoilers }) => {
    for (const text of texts) expect(answer({ text })).toMatch(NO_PROBLEM);
    for (const [pattern, changes] of spoilers) {
      const property = fc.property(fc.constantFrom(...texts), fc.nat(2), changes, (text, nth, change) => {
        expect(answer({ text: withNth(text, pattern, nth, change) })).not.toMatch(NO_PROBLEM);
      });
      await fc.assert(property, { seed, numRuns: 12 });
    }
  });

  it('an unknown fatal log line is quoted in full as the likely cause', { tags: 'long' }, async () => {
    const logs = HEALTHY.filter(({ version }) => version < '3.6').map((each) => wholeLogs(each).files);
    for (const files of logs) expect(answer(files)).toMatch(NO_PROBLEM);
    const [clusters, forms] = [fc.constantFrom(...logs), fc.constantFrom(...FATAL)];
    const property = fc.property(clusters, fc.nat(2), forms, words, (files, nth, form, some) => {
      const [name, error] = [Object.keys(files)[nth]!, `${some} `.repeat(9).trim()];
      const said = answer({ ...files, [name]: `${files[name]}${form(error)}\n` });
      expect(said).not.toMatch(NO_PROBLEM);
      expect(/Likely cause: \S+ exited with "(.*?)"/.exec(said)?.[1]).toContain(error);
      expect(answer({ status: `${STATUS}\n${form(error)}\n` })).not.toMatch(NO_PROBLEM);
    });
    await fc.assert(property, { seed, numRuns: 25 });
  });
});

it('the diagnosis is inconclusive and suggests comparing hashes if a member is one revision ahead', () => {
  const said = answer({ status: withNth(STATUS, field('revision'), 1, () => 39) });
  expect(said).toMatch(/not enough to call the cluster healthy.* 1\. Compare the data with endpoint hashkv/);
});

it('the diagnosis is inconclusive if the status covers only two members', () => {
  const said = answer({ status: STATUS.replace(/,\{"Endpoint":"[^"]*3".*/, ']') });
  expect(said).toMatch(/There is a quorum\. members unknown.* not enough/);
});

it('healthy metrics do not hide a problem that another source shows', () => {
  const scrapes = { a: caseText('scrapes-3.7/m1-1.prom'), b: caseText('scrapes-3.7/m1-2.prom') };
  expect(answer(scrapes)).toMatch(NO_PROBLEM);
  for (const other of ['alarm:CORRUPT\n', caseText('wal-crc.log')])
    expect(answer({ ...scrapes, other })).not.toMatch(NO_PROBLEM);
});

it.for(['corruption.log', 'wal-crc.log', 'diverged-revisions.txt', 'two-leaders.txt'])(
  'with %s, the advice for a full database is to copy the data first, without maintenance',
  (name) => {
    const steps = answer({ alarms: 'memberID:1 alarm:NOSPACE\n', [name]: caseText(name) }).split('What to do now:')[1];
    expect(steps).toMatch(/^ 1\. Copy every/);
    expect(steps).not.toMatch(/disarm|compact|defrag/);
  },
);

it('a fatal log line is the likely cause unless the member has started successfully since', () => {
  const line = (sec: number, text: string): string => `2026-03-09 08:11:${sec}.000000 ${text}\n`;
  const failed = line(10, 'C | etcdmain: odd') + line(11, 'I | etcdmain: etcd Version: 3.3.10');
  const stall = line(30, 'W | wal: sync duration of 9s, expected less than 1s');
  const serves = line(12, 'I | embed: ready to serve client requests');
  expect(answer({ log: failed + stall })).toMatch(/Likely cause: this member exited with "odd"/);
  expect(answer({ log: failed + serves + stall })).toMatch(/Likely cause: the disk.* Also: .*"odd".* has run since/);
});

it('a fatal line from etcdctl is not attributed to a member', () => {
  const log = '2026-03-09 08:10:00.1 C | pkg/flags: conflicting environment variable "ETCDCTL_CERT" is shadowed\n';
  expect(answer({ log })).toMatch(
    /State[^.]*\.\d, where the logs end: Whether .* Seen: a program exited with "conflicting/,
  );
});

it('the diagnosis cannot confirm a quorum after a member exits from a cluster of unknown size', () => {
  const lines = ['I | raft: raft.node: a1a1 elected leader b2b2 at term 7', 'C | raft: tocommit(9) is out of range'];
  const log = lines.map((line, i) => `2026-03-09 08:10:0${i}.1 ${line}\n`).join('');
  expect(answer({ log })).toMatch(/whether there is a quorum is unknown.* 1\. Copy every/);
});

it.for([
  ['uses a different URL scheme', 'http://c:2379', true],
  ['is the only possible leader', 'https://c:2379', false],
] as const)('a failing endpoint is not reported as down if it %s', ([, endpoint, leads]) => {
  const lines = [
    `Failed to get the status of endpoint ${endpoint} (context deadline exceeded)`,
    `https://a:2379, a1a1, 3.3.11, 20 kB, ${leads}, 4, 9`,
    'https://b:2379, b2b2, 3.3.11, 20 kB, false, 4, 9',
    'https://b:2379 is healthy: successfully committed proposal: took = 3ms',
  ];
  expect(answer({ status: lines.join('\n') })).toMatch(/There is a quorum: .* state unknown c, .* 1\. Check etcdctl/);
});

it('diverged data is detected without an applied index, and suspected if database sizes differ', () => {
  const old = caseText('diverged-revisions.txt').replace(/"raftAppliedIndex":\d+,/g, '');
  expect(answer({ old })).toContain("Likely cause: the members' data differ");
  const table = caseText('one-unhealthy.txt').split('$ etcdctl endpoint health')[0]!;
  expect(answer({ table })).toMatch(NO_PROBLEM);
  expect(answer({ table: table.replace('120 MB', '300 MB') })).toMatch(/not enough.* sizes differ.* hashkv/);
});

it('the diagnosis quotes the last line before an exit if the journal has no log levels', () => {
  const lines = ['etcd[8]: two odd folders', 'systemd[1]: etcd.service: Main process exited, code=exited, status=1'];
  const log = lines.map((line) => `Mar 09 08:10:00 a ${line}\n`).join('');
  expect(answer({ log })).toMatch(/Likely cause: a exited with "[^"]*two odd folders"/);
});

it.for(['2026-03-09 08:10:00.1 I | embed:', 'Mar 09 08:10:00 a etcd:'])(
  'a TLS error is recognized after the prefix %s',
  (prefix) => {
    const log = `${prefix} rejected connection from "192.0.2.1:5" (error "tls: bad certificate")\n`;
    expect(answer({ log })).toContain('Likely cause: TLS connections failed');
  },
);

it("etcdctl's warning about an unknown variable is no failed request", () => {
  const health = 'http://192.0.2.1:2379 is healthy: successfully committed proposal: took = 3.1ms\n';
  const warning =
    '2026-03-02 10:00:00.000000 W | pkg/flags: unrecognized environment variable ETCDCTL_ENDPOINT=http://192.0.2.1:2379\n';
  expect(answer({ health: warning + health })).not.toMatch(/failed|unrecognized/);
});
