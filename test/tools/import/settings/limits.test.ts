/* The CPU and memory limits of etcd's container or unit reach the twin, or are named with a reason. */

import { expect, test } from 'vitest';
import { imported } from '../imported.ts';

const MIB = 2 ** 20;
const CLUSTER = '--initial-cluster=a=http://a:2380,b=http://b:2380,c=http://c:2380';

const pod = (limits: string, name = '$(POD)') => `apiVersion: v1
kind: Pod
spec:
  containers:
    - { name: sidecar, image: proxy, command: [proxy], resources: { limits: { cpu: 10m, memory: 70Mi } } }
    - name: etcd
      command: [etcd, "--name=${name}", "${CLUSTER}"]
      resources: { requests: { cpu: 20m }, limits: { ${limits} } }
`;
const compose = (keys: string) => `services:\n  etcd: { image: etcd, command: "etcd ${CLUSTER}", ${keys} }\n`;
const unit = (lines: string) => `[Service]\nExecStart=/usr/bin/etcd ${CLUSTER}\n${lines}\n`;
const inspect = (host: object) =>
  JSON.stringify([
    {
      HostConfig: { NanoCpus: 0, CpuQuota: 0, CpusetCpus: '', Memory: 0, BlkioDeviceReadBps: [], ...host },
      Config: { Cmd: ['etcd', CLUSTER] },
    },
  ]);
const DESCRIBED = `Name:         etcd-a
Containers:
  sidecar:
    Image:  proxy
    Limits:
      cpu:  10m
  etcd:
    Image:  registry.example/etcd:3.6.4
    Command:
      etcd
      ${CLUSTER}
    State:  Running
    Limits:
      cpu:     500m
      memory:  512Mi
    Requests:
      cpu:     20m
`;

const limitsOf = ({ scenario }: ReturnType<typeof imported>) =>
  scenario.cluster.members.map(({ cores, memoryLimitBytes }) => [cores, memoryLimitBytes]);

test.each([
  ['a pod', pod('cpu: 100m, memory: 256Mi'), 0.1, 256 * MIB],
  ['a pod, in plain numbers', pod('cpu: 4, memory: 1073741824'), 4, 1024 * MIB],
  ['a pod, in decimal units', pod('cpu: "1.5", memory: 1.5G'), 1.5, 1.5e9],
  ['a pod, with an exponent', pod('memory: 129e6'), 2, 129e6],
  ['a whole pod', `${pod('cpu: 3')}  resources: { limits: { cpu: 1, memory: 1Gi } }\n`, 1, 1024 * MIB],
  ['kubectl describe', DESCRIBED, 0.5, 512 * MIB],
  ['Compose', compose('deploy: { resources: { limits: { cpus: "0.50", memory: 512M } } }'), 0.5, 512 * MIB],
  ["Compose's older keys", compose('cpus: 0.25, mem_limit: 1g'), 0.25, 1024 * MIB],
  ["Compose's quota", compose('cpu_quota: 20000, cpu_period: 50000, mem_limit: 300mb'), 0.4, 300 * MIB],
  ['docker inspect', inspect({ NanoCpus: 5e8, Memory: 512 * MIB }), 0.5, 512 * MIB],
  ['docker inspect, with a set of cores', inspect({ CpusetCpus: '0-2,7' }), 4, undefined],
  ['docker inspect, without limits', inspect({}), 2, undefined],
  ['docker run', `docker run --cpus=0.5 -m 512m quay.io/coreos/etcd:v3.6.4 etcd ${CLUSTER}\n`, 0.5, 512 * MIB],
  ['podman create', `podman create --memory 1g quay.io/coreos/etcd:v3.6.4 etcd ${CLUSTER}\n`, 2, 1024 * MIB],
  [
    'a Swarm service',
    `docker service create --limit-cpu 0.5 --limit-memory 1g quay.io/coreos/etcd:v3.6.4 etcd ${CLUSTER}\n`,
    0.5,
    1024 * MIB,
  ],
  ['a unit', unit('CPUQuota=50%\nMemoryMax=2G'), 0.5, 2048 * MIB],
  ['a unit that lifts a limit', unit('CPUQuota=50%\nMemoryMax=2G\nMemoryMax=infinity'), 0.5, undefined],
])('the limits of %s reach every member', (_, text, cores, bytes) => {
  const cluster = imported({ source: text });
  expect(limitsOf(cluster)).toEqual(Array(3).fill([cores, bytes]));
  expect(cluster.warnings).toEqual([]);
});

test('the table and the account of the source show the limits', () => {
  const { known, accounts } = imported({ 'kv.yaml': pod('cpu: 100m, memory: 256Mi') });
  expect(known('cores')).toMatchObject({ value: '0.1', basis: 'read' });
  expect(known('memory limit')).toMatchObject({ value: '268 MB', basis: 'read' });
  expect(accounts[0]!.told).toEqual(expect.arrayContaining(['the limit cpu 100m', 'the limit memory 256Mi']));
});

test('a drop-in changes or lifts the limits of its unit', () => {
  const dropIn = '[Service]\nCPUQuota=300%\nMemoryMax=\n';
  const files = { 'etcd.service': unit('CPUQuota=50%\nMemoryMax=2G'), 'etcd.service.d/limits.conf': dropIn };
  expect(limitsOf(imported(files))).toEqual(Array(3).fill([3, undefined]));
});

test('each member gets the limits of its own manifest', () => {
  const files = { 'a.yaml': pod('cpu: 100m', 'a'), 'b.yaml': pod('memory: 1Gi', 'b'), 'c.yaml': pod('', 'c') };
  expect(limitsOf(imported(files))).toEqual([
    [0.1, undefined],
    [2, 1024 * MIB],
    [2, undefined],
  ]);
});

test("one member's limits are assumed for the members without a manifest", () => {
  const cluster = imported({ 'a.yaml': pod('cpu: 100m', 'a') });
  expect(limitsOf(cluster)).toEqual(Array(3).fill([0.1, undefined]));
  expect(cluster.known('cores').source).toContain('assumed for b and c');
});

const scrape = (more = '') =>
  `etcd_server_has_leader 1\netcd_server_id{server_id="a1"} 1\ngo_sched_gomaxprocs_threads 8\n${more}`;

test("a limit wins over the machine's cores in a scrape, unless it is higher", () => {
  expect(limitsOf(imported({ 'a.txt': scrape(), 'kv.yaml': pod('cpu: 500m') }))[0]).toEqual([0.5, undefined]);
  expect(limitsOf(imported({ 'a.txt': scrape(), 'kv.yaml': pod('cpu: 16') }))[0]).toEqual([8, undefined]);
});

test.each([
  ['memory 50Mi', pod('memory: 50Mi')],
  ['cpu $(CPU)', pod('cpu: $(CPU)')],
  ['ephemeral-storage 1Gi', pod('ephemeral-storage: 1Gi')],
  ['MemoryMax 20%', unit('MemoryMax=20%')],
  ['MemoryHigh 1G', unit('MemoryHigh=1G')],
  ['BlkioDeviceWriteIOps', inspect({ BlkioDeviceWriteIOps: [{ Path: '/dev/sda', Rate: 100 }] })],
  ['CPUQuota 50%', '[Service]\nExecStart=/usr/local/bin/k3s server --cluster-init\nCPUQuota=50%\n'],
  [
    'cpu 10m',
    'kind: Job\ncontainers: [{ image: etcd, command: [backup], env: [ETCD_HOST=a], resources: { limits: { cpu: 10m } } }]\n',
  ],
])('the limit %s is left out with a warning', (limit, text) => {
  const cluster = imported({ source: text, 'nodes/a.txt': scrape() });
  expect(limitsOf(cluster)[0]).toEqual([8, undefined]);
  expect(cluster.warnings).toContainEqual(expect.stringContaining(`source: left out the limit ${limit}, since`));
});

test('members on one machine get their memory limit, and a warning names their CPU limit', () => {
  const list = [1, 2, 3].map(
    (i) => `a1b2c3d4e5f6071${i}, started, m${i}, http://192.0.2.1:${i}2380, http://192.0.2.1:${i}2379, false\n`,
  );
  const cluster = imported({ 'members.txt': list.join(''), 'compose.yaml': compose('cpus: 0.5, mem_limit: 1g') });
  expect(limitsOf(cluster)).toEqual(Array(3).fill([2, 1024 * MIB]));
  expect(cluster.warnings).toContainEqual(expect.stringContaining('the limit cpus 0.5, since the members share'));
});

const containerUnit = (engine: string) =>
  `[Service]\nExecStart=/usr/bin/${engine} -m 4g --cpus=3 quay.io/coreos/etcd:v3.6.4 etcd ${CLUSTER}\n`;
const UNIT_LIMITS = 'MemoryMax=100M\nCPUQuota=10%\n';

test.each([
  ['itself', { 'etcd.service': containerUnit('docker run') + UNIT_LIMITS }],
  ['a drop-in', { 'etcd.service': containerUnit('docker run'), 'etcd.service.d/a.conf': `[Service]\n${UNIT_LIMITS}` }],
])('the limits that a unit has in %s do not apply to the container that it starts', (_, files) => {
  const cluster = imported(files);
  expect(limitsOf(cluster)[0]).toEqual([3, 4096 * MIB]);
  expect(cluster.warnings).toContainEqual(
    expect.stringContaining("MemoryMax 100M, since etcd's container runs outside"),
  );
});

test("a unit's limits apply to a container that stays in the unit's cgroup", () => {
  const cluster = imported({ 'etcd.service': containerUnit('podman run --cgroups=split') + UNIT_LIMITS });
  expect(limitsOf(cluster)[0]).toEqual([0.1, 100 * MIB]);
});

test('the error for a unit that names no member lists its limit as read, not as overruled', () => {
  const text = '[Service]\nExecStart=/usr/bin/etcd --election-timeout=2000\nMemoryMax=4G\n';
  expect(() => imported({ 'etcd.service': text })).toThrow(/the limit MemoryMax 4G$/);
});

test('each pod in the output of kubectl describe gets its own limits', () => {
  const described = (name: string) => DESCRIBED.replace(CLUSTER, `--name=${name}\n      ${CLUSTER}`);
  const pods = [
    described('a'),
    described('b').replace('500m', '3'),
    described('c').replace(/ {4}Limits:\n.*500m\n.*\n/, ''),
  ];
  expect(limitsOf(imported({ source: pods.join('\n\n') }))).toEqual([
    [0.5, 512 * MIB],
    [3, 512 * MIB],
    [2, undefined],
  ]);
});
