import { expect, test } from 'vitest';
import { readText } from '../../../src/tools/import/sources/files.ts';

/* etcdctl's output for the same members, including a learner, in each of its formats. */

const LIST_TABLE = `
+------------------+---------+------+-----------------------+-----------------------+------------+
|        ID        | STATUS  | NAME |      PEER ADDRS       |     CLIENT ADDRS      | IS LEARNER |
+------------------+---------+------+-----------------------+-----------------------+------------+
| 1234567890123456 | started |   m1 | http://192.0.2.1:2380 | http://192.0.2.1:2379 |      false |
| fd422379fda50e48 | started |   m2 | http://192.0.2.2:2380 | http://192.0.2.2:2379 |       true |
+------------------+---------+------+-----------------------+-----------------------+------------+
`;
const LIST_SIMPLE = `1234567890123456, started, m1, http://192.0.2.1:2380, http://192.0.2.1:2379, false
fd422379fda50e48, started, m2, http://192.0.2.2:2380, http://192.0.2.2:2379, true
`;
const LIST_FIELDS = `"ClusterID" : 17237436991929493444
"MemberID" : 1311768467284833366
"Revision" : 0
"RaftTerm" : 2
"ID" : 1311768467284833366
"Name" : "m1"
"PeerURL" : "http://192.0.2.1:2380"
"ClientURL" : "http://192.0.2.1:2379"
"IsLearner" : false

"ID" : 18249187646912138824
"Name" : "m2"
"PeerURL" : "http://192.0.2.2:2380"
"ClientURL" : "http://192.0.2.2:2379"
"IsLearner" : true

`;

test.each([
  ['table', LIST_TABLE],
  ['Unicode table', LIST_TABLE.replaceAll('|', '│').replaceAll('-', '─')],
  ['simple', LIST_SIMPLE],
  ['fields', LIST_FIELDS],
  [
    'Markdown',
    LIST_TABLE.replace(/^\+.*\n/gm, '').replace('IS LEARNER |\n', 'IS LEARNER |\n|---|---|---|---|---|---|\n'),
  ],
])('import parses `etcdctl member list` (format: %s)', (_, text) => {
  expect(readText(text, 'list')).toMatchObject([
    {
      kind: 'listed-member',
      memberId: '1234567890123456',
      name: 'm1',
      endpoints: ['http://192.0.2.1:2379'],
      isLearner: false,
    },
    { memberId: 'fd422379fda50e48', name: 'm2', peerUrls: ['http://192.0.2.2:2380'], isLearner: true },
  ]);
});

const STATUS_TABLE = `
+-----------------------+------------------+---------+---------+-----------+------------+-----------+------------+--------+
|       ENDPOINT        |        ID        | VERSION | DB SIZE | IS LEADER | IS LEARNER | RAFT TERM | RAFT INDEX | ERRORS |
+-----------------------+------------------+---------+---------+-----------+------------+-----------+------------+--------+
| http://192.0.2.1:2379 | 8211f1d0f64f3269 |  3.5.9  |  1.2 GB |     false |      false |         2 |          6 |        |
| http://192.0.2.2:2379 | fd422379fda50e48 |  3.5.9  |   25 kB |      true |      false |         2 |          6 |        |
+-----------------------+------------------+---------+---------+-----------+------------+-----------+------------+--------+
`;
const STATUS_OF_3_6 = `
| ENDPOINT | ID | VERSION | STORAGE VERSION | DB SIZE | IN USE | PERCENTAGE NOT IN USE | QUOTA | IS LEADER | IS LEARNER | RAFT TERM |
| http://192.0.2.1:2379 | 8211f1d0f64f3269 | 3.5.9 | 3.6.0 | 1.2 GB | 1.2 GB | 0% | 2.1 GB | false | false | 2 |
| http://192.0.2.2:2379 | fd422379fda50e48 | 3.5.9 | 3.6.0 | 25 kB | 25 kB | 0% | 2.1 GB | true | false | 2 |
`;
const STATUS_SIMPLE = `http://192.0.2.1:2379, 8211f1d0f64f3269, 3.5.9, 1.2 GB, false, false, 2, 6, 6, 
http://192.0.2.2:2379, fd422379fda50e48, 3.5.9, 25 kB, true, false, 2, 6, 6, 
`;
const field = (endpoint: string, id: string, size: number) => `"ClusterID" : 7292318270125341762
"MemberID" : ${id}
"Revision" : 1
"RaftTerm" : 2
"Version" : "3.5.9"
"DBSize" : ${size}
"Leader" : 18249187646912138824
"IsLearner" : false
"Errors" : []
"Endpoint" : "${endpoint}"
`;

test.each([
  ['table', STATUS_TABLE],
  ['3.6 table', STATUS_OF_3_6],
  ['simple', STATUS_SIMPLE],
  [
    'fields',
    [
      field('http://192.0.2.1:2379', '9372538179322589801', 1.2e9),
      field('http://192.0.2.2:2379', '18249187646912138824', 25_000),
    ].join('\n'),
  ],
])('import parses `etcdctl endpoint status` (format: %s)', (_, text) => {
  const common = { kind: 'member-status', version: '3.5.9', leaderId: 'fd422379fda50e48', isLearner: false };
  expect(readText(text, 'status')).toMatchObject([
    { ...common, endpoint: 'http://192.0.2.1:2379', memberId: '8211f1d0f64f3269', sizeBytes: 1.2e9, inUseBytes: 1.2e9 },
    { ...common, endpoint: 'http://192.0.2.2:2379', memberId: 'fd422379fda50e48', sizeBytes: 25_000 },
  ]);
});

test('import recognizes an unstarted member and the output of `etcdctl endpoint health`', () => {
  const unstarted = '1f, unstarted, , http://192.0.2.3:2380, , false\n';
  expect(readText(LIST_SIMPLE + unstarted, 'list')?.[2]).toMatchObject({
    memberId: '1f',
    isUnstarted: true,
  });
  const health = 'http://192.0.2.1:2379 is healthy: successfully committed proposal: took = 10.9ms\n';
  expect(readText(health, 'health')).toMatchObject([{ kind: 'endpoint-health', failure: undefined }]);
});

test('import uses the last entry for each member if a file has several etcdctl outputs', () => {
  const session = `$ etcdctl member list -w table${LIST_TABLE}\n$ etcdctl endpoint status -w table${STATUS_TABLE}\n$ !!${LIST_TABLE.replaceAll(' true', 'false')}`;
  const found = readText(session, 'session.txt')!;
  expect(found.map(({ kind }) => kind)).toEqual(['listed-member', 'listed-member', 'member-status', 'member-status']);
  expect(found[1]).toMatchObject({ name: 'm2', isLearner: false });
});

test('a database size that was replaced by dots is unknown', () => {
  expect(readText(STATUS_TABLE.replace('1.2 GB', '   ...'), 'status')?.[0]).toMatchObject({ sizeBytes: 0 });
});
