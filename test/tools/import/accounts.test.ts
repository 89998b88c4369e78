import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { importCluster } from '../../../src/tools/import/imported.ts';
import type { ParsedInput } from '../../../src/tools/import/parsed-input.ts';
import { readText } from '../../../src/tools/import/sources/files.ts';
import { summary } from '../../../src/tools/import/summary.ts';
import { emptyFolder, invoke } from '../../cli/invoke.ts';
import { page } from './pages.ts';

const pod = (...command: readonly string[]) =>
  `spec: { containers: [{ name: one, command: ${JSON.stringify(command)} }] }`;

/** What import used and ignored from each source. */
function accountsOf(files: Readonly<Record<string, string>>) {
  const parsedInputs = Object.entries(files).flatMap(([source, text]) => readText(text, source)!);
  const { accounts, warnings } = importCluster(parsedInputs, { betweenSec: 60 });
  return { ...Object.fromEntries(accounts.map(({ source, ...told }) => [source, told])), warnings };
}

test('import reports how each scrape was used, or why it was ignored', () => {
  const at = (sec: number, startSec = 1_700_000_000) =>
    page({ member: 'a', fsyncs: sec * 10, startSec, more: [`process_cpu_seconds_total ${sec}`] });
  const accounts = accountsOf({ 'a-1': at(10), 'a-2': at(20), 'a-3': at(70), 'a-4': at(70) });
  expect(accounts).toMatchObject({
    'a-1': { told: ['metrics of a'], unused: [] },
    'a-2': { told: [], unused: ['metrics of a, between its first and its last scrape'] },
    'a-3': { told: ['metrics of a, 60 s later'], unused: [] },
    'a-4': { told: [], unused: ['metrics of a, the same as in a-3'] },
  });
  expect(accountsOf({ 'a-1': at(10), 'a-2': at(5, 1_700_009_000) })).toMatchObject({
    'a-1': { told: [], unused: ['metrics of a, which has been restarted since'] },
  });
});

test('import reports how each flag was used, or why it was ignored', () => {
  const accounts = accountsOf({
    'a.txt': page({ member: 'a', fsyncs: 120 }),
    'etcd.yaml': pod(
      'etcd',
      '--name=a',
      '--trusted-ca-file=/a.crt',
      '--snapshot-count=5000',
      '--election-timeout=$(TIMEOUT)',
    ),
    'etcd.env': 'ETCD_SNAPSHOT_COUNT=777\n',
    'scheduler.yaml': pod('kube-scheduler'),
    'etcd.service': '[Service]\nExecStart=/usr/bin/etcd --name=b --heartbeat-interval=300\n',
  });
  expect(accounts).toMatchObject({
    'etcd.yaml': {
      told: ['snapshot-count 5000', 'heartbeat-interval 100ms by default'],
      unused: [
        'election-timeout, whose value $(TIMEOUT) is defined elsewhere',
        'flags that are not simulated: trusted-ca-file',
      ],
    },
    'etcd.env': { told: [], unused: ['snapshot-count 777, since etcd.yaml has 5000'] },
    'etcd.service': { unused: [expect.stringMatching(/^heartbeat-interval 300, since /)] },
    'scheduler.yaml': { told: [], unused: ['a pod with one, but without etcd'] },
  });
});

test('a member whose flags differ from the majority gets its own Raft settings', () => {
  const files = Object.fromEntries(
    ['a', 'b', 'c'].flatMap((member) => [
      [`${member}.txt`, page({ member, fsyncs: 120 })],
      [`${member}.yaml`, pod('etcd', `--name=${member}`, `--heartbeat-interval=${member === 'b' ? 200 : 100}`)],
    ]),
  );
  const { text } = importCluster(Object.entries(files).flatMap(([source, each]) => readText(each, source)!));
  expect(text).toMatch(
    /- name: b\n(?: {6}.*\n)*? {6}raft: \{ heartbeat-interval: 200ms \}|- name: b\n(?: {6}.*\n)*? {6}raft:\n {8}heartbeat-interval: 200ms/,
  );
  expect(text).toMatch(/^ {4}heartbeat-interval: 100ms/m);
});

test('import takes member names from a manifest, and matches scrapes to them by ID', () => {
  const cluster = 'infra1=http://localhost:2380,infra2=http://192.0.2.2:2380';
  const manifest = pod(
    'etcd',
    '--name',
    'infra1',
    '--initial-cluster',
    cluster,
    '--initial-cluster-token=etcd-cluster',
  );
  expect(importCluster(readText(manifest, 'etcd.yaml')!).members.map(({ name }) => name)).toEqual(['infra1', 'infra2']);
  // This is the ID that etcd derives for a member at that address.
  const own = page({ member: 'a' }).replace('server_id="a1"', 'server_id="8e9e05c52164694d"');
  const parsedInputs = [...readText(own, 'x.txt')!, ...readText(manifest, 'etcd.yaml')!];
  expect(importCluster(parsedInputs).members).toMatchObject([
    { name: 'infra1', isSinceStart: true, scrapes: [{}] },
    { name: 'infra2' },
  ]);
});

test('import reports the metrics of other programs as unused', () => {
  const other = '# TYPE scheduler_pending_pods gauge\nscheduler_pending_pods 0\n';
  const { accounts } = importCluster([
    ...readText(page({ member: 'a' }), 'a.txt')!,
    ...readText(other, 'scheduler.txt')!,
  ]);
  expect(accounts[1]?.unused).toEqual(['metrics of a program other than etcd or kube-apiserver']);
});

test('a scrape is matched to its member even if the metrics port differs from the client port', () => {
  const list = JSON.stringify({ members: [{ ID: 161, name: 'infra1', clientURLs: ['https://192.0.2.1:2379'] }] });
  const [metrics] = readText(page({ member: 'a' }).replace(/^etcd_server_id.*\n/m, ''), 'x.txt')!;
  const parsedInputs = [...readText(list, 'list.json')!, { ...metrics!, endpoint: '192.0.2.1:2381' } as ParsedInput];
  expect(importCluster(parsedInputs).members.map(({ name }) => name)).toEqual(['infra1']);
});

test('import lists every file, with a reason for each unused one', async () => {
  const folder = emptyFolder();
  mkdirSync(join(folder, 'old'));
  writeFileSync(join(folder, 'a.txt'), page({ member: 'a', fsyncs: 120 }));
  writeFileSync(join(folder, 'old', 'b.txt'), page({ member: 'b', fsyncs: 120 }));
  writeFileSync(join(folder, 'notes.md'), 'Call the others.');
  writeFileSync(join(folder, 'c.txt'), '<!DOCTYPE html><html>401</html>');
  writeFileSync(join(folder, 'd.txt'), '');
  writeFileSync(join(folder, 'list.json'), '{"members":[]}');
  const tar = Buffer.alloc(1024);
  tar.write('m1.txt', 0);
  tar.write('ustar', 257);
  writeFileSync(join(folder, 'logs.tar.gz'), gzipSync(tar));
  const { stderr, exitCode } = await invoke('import', folder, '--no-run');
  expect(exitCode).toBe(0);
  expect(stderr).toMatch(/a\.txt\s+metrics of a, 60 min after its start/);
  expect(stderr).toMatch(/old.b\.txt\s+metrics of b/);
  expect(stderr).toMatch(/notes\.md\s+not used: import does not know what it is/);
  expect(stderr).toMatch(/c\.txt\s+not used: a web page/);
  expect(stderr).toMatch(/d\.txt\s+not used: an empty file/);
  expect(stderr).toMatch(/list\.json\s+not used: nothing/);
  expect(stderr).toMatch(/logs\.tar\.gz\s+not used: a tar archive; unpack it/);
  const alone = await invoke('import', join(folder, 'notes.md'));
  expect(alone).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('import does not know what this is') });
});

test('import reads the flags of several members from one start script', () => {
  const script = ['a', 'b']
    .map((name) => `NAME=${name}\nnohup ./etcd --name $NAME --heartbeat-interval=${name === 'a' ? 100 : 150} &\n`)
    .join('');
  const pages = ['a', 'b'].flatMap((member) => readText(page({ member, fsyncs: 120 }), `${member}.txt`)!);
  const { accounts } = importCluster([...pages, ...readText(`ETCD_VERSION=v3.5.9\n${script}`, 'start.sh')!]);
  expect(accounts[2]?.told).toEqual([
    'heartbeat-interval 100ms',
    'election-timeout 1s by default',
    'heartbeat-interval 150ms',
  ]);
});

test('the import summary lists members that have no metrics', () => {
  const cluster = importCluster(
    readText(
      page({ member: 'a', fsyncs: 120, more: ['etcd_network_active_peers{Local="a1",Remote="b2"} 1'] }),
      'a.txt',
    )!,
  );
  expect(summary(cluster)).toContain('no source has metrics of m1');
});
