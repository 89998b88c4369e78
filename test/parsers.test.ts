import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { judgeHistory, readHistory } from '../src/checking/index.ts';
import { readModel } from '../src/model/forecast/read-model.ts';
import { traceRecords } from '../src/run/trace-records.ts';
import { parseScenario } from '../src/scenario/index.ts';
import { pastedHistogram, pastedProblem } from '../src/scenario/pasted-histogram.ts';
import { readCounterexample } from '../src/tools/check/index.ts';
import { samplesOf } from '../src/tools/forecast/samples.ts';
import { importCluster } from '../src/tools/import/imported.ts';
import { readText } from '../src/tools/import/sources/files.ts';
import { mergeResults } from '../src/tools/sweep/parts.ts';
import { readJournal } from '../src/tools/sweep/read-journal.ts';
import { fromCopy } from '../src/tools/sweep/scenario-copy.ts';
import { emptyFolder } from './cli/invoke.ts';
import { SEEDS } from './seeds.ts';
import { page } from './tools/import/pages.ts';

/* For any input, a parser returns a result or throws a user-facing error. It never crashes or hangs. */

/** Errors that are meant for the user. */
const FOR_USERS = new Set(['UsageError', 'HistoryError', 'BadTrace', 'BadModel', 'BadDataSet', 'InvalidScenario']);

interface Parser {
  readonly samples: readonly string[];
  /** Parses a text, and processes the result as the corresponding command would. */
  readonly parse: (text: string) => unknown;
}

const shipped = (folder: string, end: string) =>
  readdirSync(new URL(`../${folder}/`, import.meta.url))
    .filter((name) => name.endsWith(end))
    .slice(0, 4)
    .map((name) => readFileSync(new URL(`../${folder}/${name}`, import.meta.url), 'utf8').slice(0, 20_000));

const put = { kind: 'put', key: 'a', value: { text: '1', sizeBytes: 1 } };
const kv = { key: 'a', value: put.value, createRevision: 2, modRevision: 2, version: 1, leaseId: 0 };
const header = { member: 'm1', revision: 2, raftTerm: 2 };
const HISTORY = [
  { client: 'c1', request: put, invokedUs: 0, returnedUs: 10, outcome: { kind: 'put', header } },
  {
    client: 'c2',
    request: { kind: 'range', key: 'a' },
    invokedUs: 20,
    returnedUs: 30,
    outcome: { kind: 'range', header, kvs: [kv], count: 1, more: false },
  },
  { client: 'c1', name: 'w', key: 'a', observations: [{ kind: 'created', atUs: 5, revision: 1 }] },
];
const RECORDING = ['{"t0":0,"t1":0.1,"c":1,"m":"Dial"}', '{"t0":0.2,"t1":0.3,"c":1,"m":"Range","key":"/a","pfx":true}'];
const STATUS = [{ Endpoint: 'http://m1:2379', Status: { header: { member_id: 17 }, version: '3.5.9', dbSize: 98304 } }];

const LIST = '{"members":[{"ID":161,"name":"m1"},{"ID":162,"name":"m2"},{"ID":163,"name":"m3"}]}';

/** Imports the texts, and checks that the resulting scenario is valid. */
function importText(...texts: readonly string[]): void {
  const readings = texts.flatMap((text, i) => readText(text, `file-${i}`) ?? []);
  const parsed = parseScenario(importCluster(readings).text, 'imported.yaml');
  if (!parsed.ok) expect(parsed.errors).toEqual([]);
}

const PARSERS: Readonly<Record<string, Parser>> = {
  'a history': {
    samples: [
      JSON.stringify(HISTORY),
      HISTORY.map((each) => JSON.stringify(each)).join('\n'),
      '0 :invoke :write 3\n0 :ok :write 3\n1 :invoke :cas [3 4]\n1 :info :cas [3 4]\n2 :invoke :read nil\n2 :ok :read 4\n',
    ],
    parse: (text) => judgeHistory(readHistory(text, 'file')),
  },
  'a counterexample': {
    samples: shipped('test/released/0.1.0-b9bc0c0/stored/counterexamples', '.json'),
    parse: readCounterexample,
  },
  'a recording': { samples: [RECORDING.join('\n')], parse: (text) => traceRecords(text, 'file') },
  'a model': { samples: shipped('models', '.json'), parse: (text) => readModel(text, 'file') },
  'a data set': {
    samples: [readFileSync(new URL('tools/forecast/header.csv', import.meta.url), 'utf8')],
    parse: (text) => samplesOf(text, 'file'),
  },
  'the journal of a sweep': {
    samples: ['0.1.0-b9bc0c0', '0.1.0-123462c4'].map((release) => {
      const path = new URL(`released/${release}/stored/sweep/cells.jsonl`, import.meta.url);
      return readFileSync(path, 'utf8').split('\n').slice(0, 3).join('\n');
    }),
    async parse(text) {
      const file = join(emptyFolder(), 'cells.jsonl');
      writeFileSync(file, text);
      const journal = await readJournal(file);
      await fromCopy(journal!.source, journal!.identity);
      mergeResults([journal!, journal!].map((part) => ({ ...part, folder: 'part', command: undefined })));
    },
  },
  'a pasted histogram': {
    samples: [page({ member: 'a', fsyncs: 50 })],
    parse: (text) => [pastedHistogram(text), pastedProblem(text)],
  },
  'an imported file': {
    parse: (text) => importText(text),
    samples: [
      page({ member: 'a', fsyncs: 500, puts: 900, roundTripsMs: { b: 10 } }),
      'from;to;rtt (ms)\na1;b2;10,5\n',
      ';m1;m2\nm1;0;10,5\nm2;10,5;0',
      '- --data-dir=/d\n- --election-timeout=2500\n- --quota-backend-bytes=8GiB',
      JSON.stringify(STATUS),
      '{"members":[{"ID":17,"name":"m1","clientURLs":["http://m1:2379"]}]}',
      'spec:\n  containers:\n  - command: [etcd, --name=m1, --heartbeat-interval, "250"]\n    env: [{ name: ETCD_SNAPSHOT_COUNT, value: "5" }]',
      'etcd:\n  local:\n    extraArgs: { election-timeout: "2500", initial-cluster: "m1=http://h:1,m2=http://h:2" }',
      '[Service]\nEnvironment="ETCD_NAME=m1"\nExecStart=/usr/bin/etcd --name m1 \\\n --heartbeat-interval $BEAT\n',
      'ETCD_INITIAL_CLUSTER="m1=http://h:1,m2=http://h:2"\nETCD_QUOTA_BACKEND_BYTES=8GiB\nARGS="--pre-vote"\n',
      '2026-01-01 I | embed: name = m1\n2026-01-01 I | embed: heartbeat = 250ms\n2026-01-01 I | embed: election = 2500ms\n',
      'etcd_server_has_leader{instance="m1:2381", job="etcd"} => 1 @[1700000000.123]\n',
    ],
  },
  'a file imported with a member list': {
    samples: [
      'PING m2 (192.0.2.2) 56(84) bytes of data.\n64 bytes from m2: icmp_seq=1 ttl=64 time=10.1 ms\n--- m2 ping statistics ---\n1 packets transmitted, 1 received, 0% packet loss\n',
      'HOST: m1   Loss%   Snt   Last   Avg  Best  Wrst StDev\n  1.|-- m2   0.0%    10   10.1  10.0   9.9  11.0   0.2\n',
      'm1: (groupid=0, jobs=1): err= 0\n  fsync/fdatasync/sync_file_range:\n    sync (usec): min=500, max=16.0k, avg=1300.08, stdev=1\n    sync percentiles (usec):\n     | 50.00th=[  800], 99.00th=[ 9000]\n',
      '8e9e05c52164694d, started, m4, http://m4:2380, http://m4:2379, false\nhttp://m1:2379, a1, 3.5.9, 1.2 GB, true, false, 2, 6, 6, \n',
    ],
    parse: (text) => importText(text, LIST),
  },
};

type Mutation = (text: string) => string;
const place = fc.nat({ max: 1_000_000 });

const mutation: fc.Arbitrary<Mutation> = fc.oneof(
  place.map(
    (at): Mutation =>
      (text) =>
        text.slice(0, at % (text.length + 1)),
  ),
  fc.tuple(place, fc.string({ unit: 'binary', maxLength: 3 })).map(
    ([at, other]): Mutation =>
      (text) => {
        const i = at % (text.length + 1);
        return text.slice(0, i) + other + text.slice(i + 1);
      },
  ),
  fc
    .tuple(place, fc.constantFrom('', '-1', '1e999', 'NaN', '{}', '[]', 'null', '"x"', '0', '99999999999999999999'))
    .map(
      ([at, value]): Mutation =>
        (text) => {
          const found = [...text.matchAll(/"[^"\n]*"|-?\d[\d.e+]*/g)];
          const one = found[at % Math.max(found.length, 1)];
          return one === undefined ? text : text.slice(0, one.index) + value + text.slice(one.index + one[0].length);
        },
    ),
  fc.tuple(place, place).map(
    ([from, to]): Mutation =>
      (text) => {
        const lines = text.split('\n');
        const line = lines[from % lines.length]!;
        return lines.toSpliced(to % lines.length, from % 2, line).join('\n');
      },
  ),
);

describe.each(Object.entries(PARSERS))('the parser for %s', (_, { samples, parse }) => {
  test.each(SEEDS)(
    'accepts corrupted input or throws a user-facing error (seed %i)',
    { tags: 'long' },
    async (seed) => {
      const mutated = fc
        .tuple(fc.constantFrom(...samples, ''), fc.array(mutation, { minLength: 1, maxLength: 3 }))
        .map(([text, mutations]) => mutations.reduce((so, mutate) => mutate(so), text));
      const any = fc.oneof({ weight: 5, arbitrary: mutated }, fc.string({ unit: 'binary' }));
      const property = fc.property(any, async (text) => {
        try {
          await parse(text);
        } catch (error) {
          if (!(error instanceof Error && FOR_USERS.has(error.name))) throw error;
        }
      });
      await fc.assert(property, { seed, numRuns: 300 });
    },
  );
});
