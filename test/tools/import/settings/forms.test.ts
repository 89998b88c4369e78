import { describe, expect, test } from 'vitest';
import { flagsOf } from '../../../../src/tools/import/facts/flags.ts';
import { nodePathAmong } from '../../../../src/tools/import/settings/nodes.ts';
import { readText } from '../../../../src/tools/import/sources/files.ts';
import { imported } from '../imported.ts';

/** The `cluster.raft` settings that import derives from the texts. Assumed values end in `?`. */
function raftIn(...texts: readonly (string | readonly [source: string, text: string])[]) {
  const parsedInputs = texts.flatMap((each, i) => {
    const [source, text] = typeof each === 'string' ? [`source-${i}`, each] : each;
    return readText(text, source) ?? [];
  });
  const { raft } = flagsOf([], parsedInputs);
  return Object.fromEntries(
    Object.entries(raft).map(([flag, { value, basis }]) => [flag, basis === 'assumed' ? `${value}?` : value]),
  );
}

const timeouts = (heartbeat: string, election: string) => ({
  'heartbeat-interval': heartbeat,
  'election-timeout': election,
});

const K3S_DEFAULTS = {
  ...timeouts('500ms', '5000ms'),
  'snapshot-count': 10_000,
  'watch-progress-notify-interval': '5s',
};

const pod = (container: string) =>
  `apiVersion: v1\nkind: Pod\nmetadata:\n  name: etcd-a\nspec:\n  containers:\n${container}`;

/** The same two timeouts, in every form in which they can be passed to etcd. */
const FORMS: Readonly<Record<string, string>> = {
  '--flag=value arguments': pod(
    `  - command:\n    - etcd\n    - --data-dir=/d\n    - --heartbeat-interval=250\n    - --election-timeout=2500`,
  ),
  '--flag value arguments': pod(
    `  - command: [etcd]\n    args:\n    - --data-dir\n    - /d\n    - --heartbeat-interval\n    - "250"\n    - -election-timeout\n    - 2500`,
  ),
  'a shell in a pod': pod(`  - command:
    - /bin/sh
    - -ec
    - |
      # --heartbeat-interval=999
      export ETCD_ELECTION_TIMEOUT=2500
      echo "etcd --heartbeat-interval=998"
      exec nice -n -19 etcd \\
        --logger=zap \\
        --heartbeat-interval=\${BEAT:-250} \\
        --data-dir=/d || exit 1`),
  'variables of a pod, as in OpenShift': pod(`  - name: etcdctl
    command: [/bin/bash, -c, sleep infinity]
    env: &env
    - { name: ETCD_HEARTBEAT_INTERVAL, value: "250" }
    - { name: ETCD_ELECTION_TIMEOUT, value: "2500" }
    - { name: NODE_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
  - name: etcd
    command: [/bin/sh, -c, "exec ionice -c2 etcd --logger=zap --metrics=extensive"]
    env: *env
  - name: etcd-metrics
    command: [/bin/sh, -c, "exec etcd grpc-proxy start --endpoints https://a:9978"]
    env: *env`),
  'variables that arguments use': pod(`  - command: [etcd, --heartbeat-interval=$(BEAT), --election-timeout=$(ELECTION)]
    env: [{ name: BEAT, value: "250" }, { name: ELECTION, value: "2500" }]`),
  "etcd's configuration file":
    'name: a\ndata-dir: /d\nheartbeat-interval: 250\n# election-timeout: 1\nelection-timeout: 2500\n',
  'a JSON configuration file': '{"name": "a", "data-dir": "/d", "heartbeat-interval": 250, "election-timeout": 2500}',
  'a configuration file in a ConfigMap': `kind: ConfigMap\napiVersion: v1\ndata:\n  etcd.conf.yaml: |\n    name: a\n    heartbeat-interval: 250\n    election-timeout: 2500\n`,
  "kubeadm's map":
    'kind: ClusterConfiguration\netcd:\n  local:\n    extraArgs:\n      heartbeat-interval: "250"\n      election-timeout: "2500"',
  "kubeadm's list": `kind: ClusterConfiguration
apiVersion: kubeadm.k8s.io/v1beta4
etcd:
  local:
    extraArgs:
    - name: heartbeat-interval
      value: "250"
    extraEnvs: [{ name: ETCD_ELECTION_TIMEOUT, value: "2500" }]`,
  "kubeadm's ConfigMap": `data:
  ClusterConfiguration: |
    kind: ClusterConfiguration
    etcd:
      local:
        extraArgs: { heartbeat-interval: "250", election-timeout: "2500" }`,
  'Cluster API': `kind: KubeadmControlPlane
spec:
  kubeadmConfigSpec:
    clusterConfiguration:
      etcd: { local: { extraArgs: { heartbeat-interval: "250", election-timeout: "2500" } } }`,
  'Cluster API for RKE2': `kind: RKE2ControlPlane
spec:
  serverConfig:
    etcd: { customConfig: { extraArgs: ["--heartbeat-interval=250", "election-timeout=2500"] } }`,
  K3s: 'cluster-init: true\netcd-arg:\n  - "heartbeat-interval=250"\n  - --election-timeout=2500\n',
  'the K3s systemd unit': `[Service]\nExecStart=/usr/local/bin/k3s \\\n    server \\\n\t'--etcd-arg=heartbeat-interval=250' \\\n\t'--etcd-arg' \\\n\t'election-timeout=2500' \\\n`,
  RKE: 'services:\n  etcd:\n    extra_args:\n      heartbeat-interval: "250"\n      election-timeout: "2500"\n',
  kops: `kind: Cluster
spec:
  etcdClusters:
  - { name: events, heartbeatInterval: 1s, leaderElectionTimeout: 9s }
  - name: main
    heartbeatInterval: 250ms
    manager: { env: [{ name: ETCD_ELECTION_TIMEOUT, value: "2500" }] }`,
  Talos:
    'machine: { type: controlplane }\ncluster:\n  etcd:\n    extraArgs:\n      heartbeat-interval: "250"\n      election-timeout: ["2500"]\n',
  'talosctl get etcdspec':
    'metadata: { namespace: etcd, type: EtcdSpecs.etcd.talos.dev, id: etcd }\nspec:\n  name: a\n  extraArgs: { heartbeat-interval: "250", election-timeout: "2500" }',
  k0s: 'spec: { storage: { type: etcd, etcd: { extraArgs: { heartbeat-interval: 250, election-timeout: 2500 } } } }',
  'Docker Compose': `services:
  etcd:
    image: quay.io/coreos/etcd:v3.5.9
    command: --name a --heartbeat-interval 250
    environment: [ETCD_ELECTION_TIMEOUT=2500]`,
  'docker inspect': `[{"Id": "x", "Path": "etcd", "Config": {"Env": ["PATH=/bin", "ETCD_ELECTION_TIMEOUT=2500"], "Cmd": ["etcd", "--heartbeat-interval=250"]}}]`,
  'docker run': `docker run -d --name etcd -e ETCD_ELECTION_TIMEOUT=2500 quay.io/coreos/etcd:v3.5.9 \\
  /usr/local/bin/etcd --name etcd \\
  --heartbeat-interval 250`,
  ps: 'root  12  1.0  0.1 1123 44 ?  Ssl  Nov01  1:23 /usr/bin/etcd --name a --heartbeat-interval=250 --election-timeout=2500',
  'kubectl describe pod': `Containers:\n  etcd:\n    Image:  registry.k8s.io/etcd:3.5.9-0\n    Command:\n      etcd\n      --heartbeat-interval=250\n      --election-timeout=2500\n    State:  Running\n`,
  'a systemd unit': `[Unit]
Description=etcd --heartbeat-interval=1
[Service]
Environment=ETCD_NAME=a "ETCD_ELECTION_TIMEOUT=2500"
#ExecStart=/usr/bin/etcd --heartbeat-interval=999
ExecStart=-/usr/bin/etcd --data-dir=/d \\
  # a remark
  --heartbeat-interval=250`,
  'systemctl cat with a drop-in': `# /lib/systemd/system/etcd.service
[Service]
Environment=ETCD_HEARTBEAT_INTERVAL=999
ExecStart=/usr/bin/etcd

# /etc/systemd/system/etcd.service.d/override.conf
[Service]
Environment=ETCD_HEARTBEAT_INTERVAL=250
ExecStart=
ExecStart=/usr/bin/etcd --election-timeout 2500`,
  "the unit of CentOS's package": `[Service]
Environment=ETCD_NAME=a "BEAT=250"
ExecStart=/bin/bash -c "GOMAXPROCS=$(nproc) /usr/bin/etcd --name=\\"\${ETCD_NAME}\\" --heartbeat-interval=\\"\${BEAT}\\" --election-timeout=2500"`,
  "Flatcar's drop-in":
    '[Service]\nEnvironment="ETCD_IMAGE_TAG=v3.5.9"\nExecStart=\nExecStart=/usr/lib/coreos/etcd-wrapper $ETCD_OPTS \\\n  --heartbeat-interval=250 --election-timeout=2500\n',
  'an etcd 3.3 log': ['name = a', 'data dir = /d', 'heartbeat = 250ms', 'election = 2500ms', 'snapshot count = 100000']
    .map((each) => `2018-12-18 18:38:54.297217 I | etcdserver: ${each}`)
    .join('\n'),
  'a JSON log': `2026-01-01T00:00:00Z stderr F {"level":"info","caller":"embed/etcd.go:310","msg":"starting an etcd server","name":"a","heartbeat-interval":"250ms","election-timeout":"2.5s","snapshot-count":100000}`,
  'a Docker log file': JSON.stringify({
    log: '{"level":"info","caller":"embed/etcd.go:310","msg":"starting an etcd server","heartbeat-interval":"250ms","election-timeout":"2.5s"}\n',
    stream: 'stderr',
  }),
};

describe('import reads the heartbeat interval and election timeout', () => {
  test.each(Object.entries(FORMS))('from %s', (_, text) => {
    const { 'heartbeat-interval': heartbeat, 'election-timeout': election } = raftIn(text);
    expect([heartbeat, String(election).replace('2.5s', '2500ms')]).toEqual(['250ms', '2500ms']);
  });

  test('from a file of environment variables', () => {
    expect(raftIn('ETCD_NAME="a"\nexport ETCD_HEARTBEAT_INTERVAL="150"\n#ETCD_ELECTION_TIMEOUT=5\n')).toEqual(
      timeouts('150ms', '1s?'),
    );
    expect(raftIn('DAEMON_ARGS="--heartbeat-interval=250 --election-timeout 2500"')).toEqual(
      timeouts('250ms', '2500ms'),
    );
  });
});

describe('omitted timeouts get their defaults and are not marked as assumed', () => {
  test.each([
    ['a manifest', pod('  - command: [etcd, --data-dir=/d]'), timeouts('100ms', '1s')],
    ['a configuration file', 'name: a\ndata-dir: /d\n', timeouts('100ms', '1s')],
    ['K3s', 'cluster-init: true\n', K3S_DEFAULTS],
    ['RKE', 'services: { etcd: { extra_args: { log-level: warn } } }', timeouts('500ms', '5000ms')],
    [
      'Talos',
      'machine: { type: controlplane }',
      { ...timeouts('100ms', '1s'), 'watch-progress-notify-interval': '5s' },
    ],
    [
      'kubeadm',
      'kind: ClusterConfiguration\nkubernetesVersion: v1.34.0\n',
      { ...timeouts('100ms', '1s'), 'snapshot-count': 10_000, 'watch-progress-notify-interval': '5s' },
    ],
  ])('for %s', (_, text, raft) => {
    expect(raftIn(text)).toEqual(raft);
  });
});

test('a systemd unit is combined with its environment file and drop-ins', () => {
  const unit = [
    'etcd.service',
    '[Service]\nEnvironmentFile=-/etc/default/etcd\nExecStart=/usr/bin/etcd $ARGS --election-timeout=$ELECTION\n',
  ] as const;
  expect(raftIn(unit)).toEqual(timeouts('100ms?', '1s?'));
  const variables = ['default-etcd', 'ETCD_NAME=a\nARGS="--snapshot-count=5000"\nELECTION=2500\n'] as const;
  expect(raftIn(unit, variables)).toEqual({ ...timeouts('100ms', '2500ms'), 'snapshot-count': 5000 });
  const dropIn = ['override.conf', '[Service]\nEnvironment=ETCD_HEARTBEAT_INTERVAL=250\n'] as const;
  expect(raftIn(unit, variables, dropIn)).toMatchObject(timeouts('250ms', '2500ms'));
});

test("K3s's longer default timeouts are marked as assumed unless its config.yaml is given", () => {
  const unit = '[Service]\nExecStart=/usr/local/bin/k3s server --cluster-init\n';
  expect(raftIn(unit)).toEqual(timeouts('500ms?', '5000ms?'));
  expect(raftIn(unit, ['config.yaml', 'tls-san: [a]\n'])).toEqual(K3S_DEFAULTS);
});

test.each([
  ['["--heartbeat-interval=300", "--election-timeout=3000"]', ''],
  ['["--election-timeout", "3000"]', ', extraArgs: { heartbeat-interval: 300, election-timeout: 2000 }'],
  ['["--heartbeat-interval=300", "--election-timeout", "3000", "--pre-vote"]', ''],
])("k0s's rawArgs %s set flags, and win over its extraArgs", (rawArgs, more) => {
  const file = `apiVersion: k0s.k0sproject.io/v1beta1\nkind: ClusterConfig\nspec: { storage: { etcd: { rawArgs: ${rawArgs}${more} } } }`;
  expect(raftIn(file)).toMatchObject(timeouts('300ms', '3000ms'));
});

test('import ignores other flags if etcd is started with --config-file', () => {
  const manifest = pod('  - command: [etcd, --config-file=/var/lib/etcd/config, --heartbeat-interval=999]');
  expect(raftIn(manifest)).toEqual(timeouts('100ms?', '1s?'));
  expect(raftIn(manifest, ['config', 'name: a\nheartbeat-interval: 250\n'])).toEqual(timeouts('250ms', '1s'));
});

test.each([
  ['8589934592', '8GiB'],
  ['8GiB', '8GiB'],
  ['8 GiB', '8GiB'],
  ['"8Gi"', '8GiB'],
  ['8,589,934,592', '8GiB'],
  ['8GB', '8GB'],
])('the quota may be written as %s', (written, quota) => {
  expect(raftIn(`data-dir: /d\nquota-backend-bytes: ${written}\nsnapshot-count: 5\n`)).toMatchObject({
    'quota-backend-bytes': quota,
  });
});

test.each([
  ['an empty value is ignored', 'name: a\nheartbeat-interval:\nelection-timeout: ""\n', timeouts('100ms', '1s')],
  [
    'a line of spaces is ignored',
    'ETCD_NAME=a\n   \nETCD_HEARTBEAT_INTERVAL=250\nETCD_ELECTION_TIMEOUT=2500\n',
    timeouts('250ms', '2500ms'),
  ],
  [
    'a long heartbeat interval raises the assumed election timeout',
    'ETCD_HEARTBEAT_INTERVAL=250\n',
    timeouts('250ms', '2500ms?'),
  ],
])('when timeouts are imported, %s', (_, text, raft) => {
  expect(raftIn(text)).toEqual(raft);
});

test.each([
  [
    'name: a\nelection-timeout: 5OOO\n',
    'source-0: election-timeout: expected a number of milliseconds, such as 500, found "5OOO"',
  ],
  ['spec:\n  containers:\n  - command: [etcd\n', /^source-0:\d:\d: expected YAML: /],
  ['data-dir: {{ .Values.dir }}\nelection-timeout: {{- 5 }}\n  x: 5\n', /^source-0:\d:\d+: expected YAML: /],
])('import rejects %j and reports the location', (text, message) => {
  expect(() => raftIn(text)).toThrow(message);
});

describe('the names of nodes', () => {
  const ofEtcdNode = 'disable-apiserver: true\netcd-arg: [election-timeout=8000]\n';

  test.each([
    ['a#', 'b#'],
    ['etcd#', 'server#'],
    ['etcd-#', 'server-#'],
    ['etcd_0#', 'server_0#'],
    ['etcd-#', 'rke2-#'],
    ['rke2-etcd-#', 'rke2-server-#'],
    ['prod-etcd-node#', 'prod-server-node#'],
  ])('etcd nodes named %s keep their flags beside servers without etcd named %s', (etcdNode, server) => {
    const dropIn = (name: string, number: string) => `${name.replace('#', number)}/config.yaml.d/50-rancher.yaml`;
    const files = ['1', '2', '3'].flatMap((number) => [
      [dropIn(etcdNode, number), ofEtcdNode] as const,
      [dropIn(server, number), 'disable-etcd: true\n'] as const,
    ]);
    expect(raftIn(...files)).toEqual({ ...K3S_DEFAULTS, 'election-timeout': '8000ms' });
  });

  test.each([
    ['etcd-#.service', 'server-#.env'],
    ['server-#.service', 'etcd-#.env'],
    ['etcd-#.service', 'k3s-#.env'],
  ])('the unit %s reads the environment file %s', (unit, environment) => {
    const peers = [1, 2, 3].map((i) => `n${i}=https://192.0.2.${i}:2380`).join();
    const files = [1, 2, 3].flatMap((i) => [
      [
        unit.replace('#', `${i}`),
        `[Service]\nEnvironmentFile=/etc/etcd/server.env\nExecStart=/usr/bin/etcd --name n${i} --initial-cluster ${peers}\n`,
      ],
      [environment.replace('#', `${i}`), `ETCD_ELECTION_TIMEOUT=${i + 2}000\n`],
    ]);
    const { members } = imported(Object.fromEntries(files)).scenario.cluster;
    expect(members.map(({ raft }) => raft.electionTimeoutUs)).toEqual([3e6, 4e6, 5e6]);
  });

  const k3sUnit = (flags: string): string => `[Service]\nExecStart=/usr/local/bin/k3s server ${flags}\n`;

  test.each([
    ['server-1/k3s.service', k3sUnit('--disable-etcd')],
    ['server-1/config.yaml', 'disable-etcd: true\n'],
  ])('the unit of a dedicated etcd node of K3s keeps its flags beside %s', (source, text) => {
    const unit = k3sUnit('--disable-apiserver --etcd-arg=election-timeout=8000');
    expect(raftIn(['etcd-1/k3s.service', unit], [source, text])).toMatchObject({ 'election-timeout': '8000ms' });
  });

  test('etcd-1.service and env-1.txt belong to one node, whatever the folder above them is called', () => {
    const paths = ['k3s-export/etcd-1.service', 'k3s-export/env-1.txt'];
    expect(new Set(paths.map(nodePathAmong(paths))).size).toBe(1);
  });
});

test.each([
  'ENV ETCD_HEARTBEAT_INTERVAL=500\nENV ETCD_ELECTION_TIMEOUT=5000\nCMD /usr/local/bin/etcd --name a',
  'CMD etcd --name a\nENV ETCD_HEARTBEAT_INTERVAL="500" \\\n  ETCD_ELECTION_TIMEOUT=5000',
  'ENV ETCD_HEARTBEAT_INTERVAL 500\r\nENV ETCD_ELECTION_TIMEOUT "5000"\r\nENTRYPOINT etcd --name a',
  'ENV ETCD_HEARTBEAT_INTERVAL=500 \\\n  ETCD_ELECTION_TIMEOUT=5000\nCMD ["etcd", "--name", "a"]',
  'ENV ETCD_HEARTBEAT_INTERVAL=500\nCMD ["--election-timeout", \\\n  "5000"]\nEXPOSE 2379\nENTRYPOINT ["etcd"]',
  'CMD ["etcd", "--heartbeat-interval=500", "--election-timeout=5000"]\nHEALTHCHECK --interval=10s \\\n  CMD ["etcdctl", "endpoint", "health"]',
])('the command of a Dockerfile gets its ENV variables: %j', (instructions) => {
  expect(raftIn(`FROM quay.io/coreos/etcd:v3.6.4\n${instructions}\n`)).toMatchObject({
    'heartbeat-interval': '500ms',
    'election-timeout': '5000ms',
  });
});
