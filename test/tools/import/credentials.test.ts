/* All secrets in this file are made up. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { withoutCredentials } from '../../../src/tools/import/log/credentials.ts';
import { importing } from './imported.ts';

test.each([
  ['invalid auth token: MadeUpTokenOne.12', 'invalid auth token: ***'],
  [
    'has previously registered with discovery service token (https://discovery.example.org/5f3c9a1e7b2d4c6f).',
    'has previously registered with discovery service token (https://discovery.example.org/***).',
  ],
  ['discovery failed: http://192.0.2.1:2379/v2/keys/6c007a14-875d', 'discovery failed: http://192.0.2.1:2379/***'],
  [
    'authenticate:<name:root simple_token:MadeUp>" with result',
    'authenticate:<name:root simple_token:***>" with result',
  ],
  ['<name:\\"root\\" password:\\"correct horse battery\\" >"', '<name:\\"root\\" password:\\"***\\" >"'],
  ['password:"a \\"quoted\\" word" options:<>', 'password:"***" options:<>'],
  ['password:\\"a \\\\\\"quoted\\\\\\" word\\" >', 'password:\\"***\\" >'],
  ['hashedPassword:"JDJhJDEw" >', 'hashedPassword:"***" >'],
  ['{"user":"root","password": "two words"}', '{"user":"root","password": "***"}'],
  ['… "token":"cut off her', '… "token":"***'],
  ["PASSWORD='two words' failed", "PASSWORD='***' failed"],
  ['password: open sesame', 'password: ***'],
  ['token=abc,key-file=/etc/etcd/a.key', 'token=***,key-file=/etc/etcd/a.key'],
  ['password: hunter', 'password: ***'],
  ['password: correct horse battery, user: root', 'password: ***, user: root'],
  ['host=db password=a,b&c;d sslmode=disable', 'host=db password=*** sslmode=disable'],
  ['password=/starts-with-a-slash', 'password=***'],
  ['token: /9jAb/Qk3x+Zw==', 'token: ***'],
  ['invalid token: token: abc', 'invalid token: token: ***'],
  ['token "abc def" has expired', 'token "***" has expired'],
  ['deleting token abcdEFGHijklMNOP.42 for user root', 'deleting token *** for user root'],
  ['the password s3cr3tword is wrong', 'the password *** is wrong'],
  ['k3s server --token swordfish --debug', 'k3s server --token *** --debug'],
  ['etcdctl --user root:swordfish get a', 'etcdctl --user root:*** get a'],
  ['unrecognized: ETCDCTL_USER=root:swordfish', 'unrecognized: ETCDCTL_USER=root:***'],
  ['ETCDCTL_USER: root:swordfish', 'ETCDCTL_USER: root:***'],
  ['{"ETCDCTL_USER": "root:swordfish"}', '{"ETCDCTL_USER": "root:***"}'],
  ['bad flag "-u root:swordfish"', 'bad flag "-u root:***"'],
  ['args ["--user","root:swordfish"]', 'args ["--user","root:***"]'],
  ['curl -u root:swordfish failed', 'curl -u root:*** failed'],
  ['user=root pass=swordfish', 'user=root pass=***'],
  ['AWS_SECRET_ACCESS_KEY=abc/def', 'AWS_SECRET_ACCESS_KEY=***'],
  ['Authorization: Basic cm9vdDpwdw== refused', 'Authorization: Basic *** refused'],
  ['header "Bearer abc.def-123"', 'header "Bearer ***"'],
  ['cannot parse eyJhbGciOiJub25lIn0.eyJhIjoxfQ.c2ln', 'cannot parse ***'],
  [`cannot join with K10${'0a'.repeat(32)}::server:swordfish`, 'cannot join with ***'],
  ['cannot join with abcdef.0123456789abcdef', 'cannot join with ***'],
  ['open kine:swordfish@tcp(db:3306)/k3s', 'open kine:***@tcp(db:3306)/k3s'],
  ['get https://bob:swordfish@example.com/a', 'get https://***@example.com/a'],
])('hides the secret in %s', (message, shown) => {
  expect(withoutCredentials(message)).toBe(shown);
});

test.each([
  'failed to read token: /etc/etcd/jwt.key: permission denied',
  'failed to read token: open /var/run/secrets/kubernetes.io/serviceaccount/token: no such file or directory',
  'failed to read password: "./secrets/root": permission denied',
  'failed to read token: jwt.key: permission denied',
  'failed to read password: permission denied',
  'failed to get token: context deadline exceeded',
  'invalid --auth-token=jwt,pub-key=/etc/etcd/jwt.pub,priv-key=/etc/etcd/jwt.key,sign-method=RS256',
  'bad --token-file /etc/k3s/token, --key-file=/etc/etcd/server.key',
  'authentication failed, invalid user ID or password',
  'health check did not pass: context deadline exceeded',
  'simple token is not cryptographically signed',
  'invalid bearer token, service account token has expired',
  'range key:"/registry/secrets/default/a" took too long (1.2s)',
  'range key:"/registry/events/default/web-01.17a3b2c4d5e6f708" took too long',
  'lookup etcd-0.etcd on 10.0.0.10:53: no such host',
])('keeps %s', (message) => {
  expect(withoutCredentials(message)).toBe(message);
});

test('no output of import has a secret from a log, but the path of a key file stays', async () => {
  const log = [
    'I | etcdmain: etcd Version: 3.4.3',
    'I | etcdserver: name = n1',
    'W | auth: invalid auth token: SecretOne.12',
    'W | etcdserver: request "authenticate:<name:root simple_token:SecretTwo>" with result "size:50" took too long (1.2s) to execute',
    // A long message is quoted without its middle, where the name of the secret is.
    `W | etcdserver: refused ${'x '.repeat(60)}password:"${'SecretThree and '.repeat(12)}" for root`,
    'W | wal: sync duration of 3.2s, expected less than 1s',
    'C | etcdmain: failed to read token: /etc/etcd/jwt.key: permission denied, password=SecretFour',
  ].map((line, i) => `2027-01-05 04:47:2${i}.000000 ${line}\n`);
  const args = ['--no-run', '--out', 'twin.yaml', '--report', 'ticket.html'];
  const { folder, printed, exitCode } = await importing({ 'n1.log': log.join('') }, ...args);
  const [twin, report] = ['twin.yaml', 'ticket.html'].map((name) => readFileSync(join(folder, name), 'utf8'));
  expect(exitCode).toBe(0);
  for (const text of [printed, twin!, report!]) expect(text.match(/Secret(?:One|Two|Three|Four)/g)).toBeNull();
  for (const text of [printed, report!]) {
    expect(text.includes('/etc/etcd/jwt.key: permission denied')).toBe(true);
    expect(text.includes('invalid auth token: ***')).toBe(true);
  }
});
