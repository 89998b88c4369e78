import { expect, test } from 'vitest';
import { imported } from '../imported.ts';

const MEMBERS = [1, 2, 3]
  .map(
    (n) => `${String(n).repeat(16)}, started, 10.0.0.${n}, https://10.0.0.${n}:2380, https://10.0.0.${n}:2379, false`,
  )
  .join('\n');

test.each<[string | undefined, string, string]>([
  ['kubeadm', 'ps.txt', 'etcd --name a --cert-file=/etc/kubernetes/pki/etcd/server.crt'],
  ['kubeadm', 'kubeadm.yaml', 'apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\n'],
  ['k3s', 'config.yaml', 'cluster-init: true\n'],
  ['rke2', 'rke2/config.yaml', 'etcd-arg: [election-timeout=2500]\n'],
  ['rke2', 'ps.txt', 'etcd --name a --data-dir=/var/lib/rancher/rke2/server/db/etcd'],
  ['talos', 'machine.yaml', 'cluster:\n  etcd:\n    extraArgs: { election-timeout: "2500" }\n'],
  ['openshift', 'ps.txt', 'etcd --name a --cert-file=/etc/kubernetes/static-pod-certs/secrets/a.crt'],
  [undefined, 'cluster.yml', 'services:\n  etcd:\n    extra_args: { election-timeout: "2500" }\n'],
  [undefined, 'ps.txt', 'etcd --name a --data-dir=/var/lib/etcd'],
])('import detects the distribution %s from %s', (distribution, file, text) => {
  expect(imported({ 'members.txt': MEMBERS, [file]: text }).scenario.cluster.distribution).toBe(distribution);
});

test('a renamed member keeps its original etcd name, unless the import is anonymous', () => {
  const { members } = imported({ 'members.txt': MEMBERS }).scenario.cluster;
  expect(members[0]).toMatchObject({ name: 'm-10.0.0.1', etcdName: '10.0.0.1' });
  expect(imported({ 'members.txt': MEMBERS }, { isAnonymous: true }).text).not.toContain('10.0.0');
});

const TALOS = 'version: v1alpha1\nmachine: { type: controlplane }\n';
const K0S = 'apiVersion: k0s.k0sproject.io/v1beta1\nkind: ClusterConfig\n';
const K3S_UNIT = '[Service]\nExecStart=/usr/local/bin/k3s server';
const ETCD_NODE = 'disable-apiserver: true\netcd-arg: [election-timeout=2500]\n';

test.each<[string, string, Record<string, string>]>([
  ['Talos with extraArgs', 'stacked', { a: `${TALOS}cluster: { etcd: { extraArgs: { log-level: warn } } }` }],
  ['Talos without extraArgs', 'stacked', { a: `${TALOS}cluster: { etcd: { advertisedSubnets: [10.0.0.0/8] } }` }],
  ['Talos without an etcd section', 'stacked', { a: TALOS }],
  ["Talos's paths", 'stacked', { a: 'etcd --cert-file=/system/secrets/etcd/server.crt' }],
  ["OpenShift's paths", 'stacked', { a: 'etcd --cert-file=/etc/kubernetes/static-pod-certs/a.crt' }],
  ['kops', 'stacked', { a: 'spec: { etcdClusters: [{ name: main }] }' }],
  ['k0s', 'stacked', { a: 'spec: { storage: { etcd: { extraArgs: { log-level: warn } } } }' }],
  ['k0s without extraArgs', 'stacked', { a: `${K0S}spec: { storage: { etcd: { peerAddress: 10.0.0.1 } } }` }],
  ['k0s without a storage section', 'stacked', { a: K0S }],
  [
    'k0s with an external cluster',
    'external',
    { a: `${K0S}spec: { storage: { etcd: { externalCluster: { endpoints: ["https://10.0.0.1:2379"] } } } }` },
  ],
  ['a K3s node with all roles', 'stacked', { a: 'disable-etcd: false\n' }],
  ['a dedicated etcd node', 'external', { a: ETCD_NODE }],
  ['a dedicated control-plane node', 'external', { a: 'disable-etcd: true\n' }],
  ['a role on the command line', 'external', { a: 'k3s server --disable-apiserver --cluster-init' }],
  ['a role in a unit', 'external', { a: `${K3S_UNIT} --disable-apiserver\n`, b: 'cluster-init: true\n' }],
  ['a role in the file that a unit reads', 'external', { a: K3S_UNIT, b: ETCD_NODE }],
])('the topology derived from %s is %s', (_, value, files) => {
  const { known, warnings } = imported({ 'members.txt': MEMBERS, ...files });
  expect(known('topology')).toMatchObject({ value, basis: 'derived' });
  expect(warnings).toEqual([]);
});

test.each([
  ['RKE 1', 'services: { etcd: { extra_args: { election-timeout: "2500" } } }'],
  ['k0s with kine', `${K0S}spec: { storage: { type: kine, etcd: { peerAddress: 10.0.0.1 } } }`],
  ['a Talos worker', 'version: v1alpha1\nmachine: { type: worker }\n'],
])('the configuration of %s implies no topology', (_, file) => {
  expect(imported({ 'members.txt': MEMBERS, file }).known('topology').basis).toBe('assumed');
});

test.each([
  ['external', TALOS, '--advertise-address=10.0.0.9 --etcd-servers=https://10.0.0.1:2379'],
  ['stacked', ETCD_NODE, '--etcd-servers=https://127.0.0.1:2379'],
])('endpoints that show the topology %s override the distribution, with a warning', (topology, file, flags) => {
  const { scenario, warnings } = imported({ 'members.txt': MEMBERS, file, apiserver: `kube-apiserver ${flags}\n` });
  expect(scenario.cluster.topology).toBe(topology);
  expect(warnings).toEqual([expect.stringContaining('sources disagree about the topology')]);
});

test('a node without etcd does not contradict the flags of an etcd node', () => {
  const { text, warnings } = imported({ 'members.txt': MEMBERS, a: 'disable-etcd: true\n', b: ETCD_NODE, c: K3S_UNIT });
  expect(text).toMatch(/election-timeout: (2500ms|2\.5s)/);
  expect(warnings).toEqual([]);
});

test('a K3s cluster with ordinary servers and a dedicated etcd node is stacked, with a warning', () => {
  const { known, warnings } = imported({
    'members.txt': MEMBERS,
    a: 'disable-apiserver: true\n',
    b: 'cluster-init: true\n',
  });
  expect(known('topology').value).toBe('stacked');
  expect(JSON.stringify(warnings)).toContain('external');
});

test("a stock unit takes its role from a control-plane node's file, and does not ask for that file again", () => {
  const result = imported({ 'members.txt': MEMBERS, a: K3S_UNIT, b: 'disable-etcd: true\n' });
  expect(result.known('topology').value).toBe('external');
  expect(JSON.stringify(result)).not.toContain('config.yaml');
});

test("OpenShift's API servers use all members, unless a source lists their endpoints", () => {
  const endpointsOf = (files: Record<string, string>) =>
    imported({ 'members.txt': MEMBERS, ...files }).written.client.endpoints;
  const ps = 'etcd --cert-file=/etc/kubernetes/static-pod-certs/a.crt';
  expect(endpointsOf({ ps })).toHaveLength(3);
  expect(endpointsOf({ ps, apiserver: 'kube-apiserver --etcd-servers=https://localhost:2379\n' })).toBeUndefined();
  expect(endpointsOf({ machine: TALOS })).toBeUndefined();
});

const talosPatch = (flag: string): string => `cluster: { etcd: { extraArgs: { ${flag} } } }`;
const PATCH = talosPatch('election-timeout: "2500"');
const [K3S_FILE, K3S_TUNED] = ['cluster-init: true\n', 'etcd-arg: [election-timeout=2500]\n'];

test.each<[string, Record<string, string>]>([
  ['a Talos machine file', { a: TALOS, b: PATCH }],
  ['three Talos machine files', { a: TALOS, b: TALOS, c: TALOS, d: PATCH }],
  ['a Talos machine file with another value', { a: TALOS + talosPatch('election-timeout: "2000"'), b: PATCH }],
  ['a Talos machine file with a second patch', { a: TALOS, b: talosPatch('heartbeat-interval: "250"'), c: PATCH }],
  ['the file that a K3s unit reads', { a: K3S_UNIT, b: K3S_FILE, 'config.yaml.d/etcd.yaml': K3S_TUNED }],
])('a patch amends %s, in either order and without a warning', (_, files) => {
  for (const entries of [Object.entries(files), Object.entries(files).reverse()]) {
    const { written, warnings } = imported({ 'members.txt': MEMBERS, ...Object.fromEntries(entries) });
    expect(written.cluster.raft['election-timeout']).toBe('2500ms');
    expect(warnings).toEqual([]);
  }
});

test.each<[string, Record<string, string>, number[]]>([
  ['wins a tie with a default', { a: K3S_FILE, b: K3S_TUNED }, [2.5, 2.5, 2.5]],
  ['loses to a majority of defaults', { a: K3S_TUNED, b: K3S_FILE, c: K3S_FILE }, [5, 5, 5]],
  ["loses to a command line's default", { a: PATCH, b: 'etcd --data-dir=/var/lib/etcd' }, [1, 1, 1]],
  [
    'stays with its own member',
    { a: 'etcd --name 10.0.0.1', b: 'etcd --name 10.0.0.2 --election-timeout 2500' },
    [1, 2.5, 1],
  ],
])('a written election timeout %s', (_, files, expectedSec) => {
  const { members } = imported({ 'members.txt': MEMBERS, ...files }).scenario.cluster;
  expect(members.map(({ raft }) => raft.electionTimeoutUs / 1e6)).toEqual(expectedSec);
});

test("one node's drop-in does not amend the files of the other nodes", () => {
  const mainFiles = Object.fromEntries(['n1', 'n2', 'n3'].map((node) => [`${node}/config.yaml`, K3S_FILE]));
  const { warnings } = imported({ 'members.txt': MEMBERS, ...mainFiles, 'n3/config.yaml.d/etcd.yaml': K3S_TUNED });
  expect(warnings).toEqual([expect.stringContaining('sources disagree about election-timeout')]);
});

test.each([
  ['etcd-arg+', 1, '200ms'],
  ['etcd-arg+', 2, '200ms'],
  ['etcd-arg', 1, '500ms'],
  ['etcd-arg', 2, '500ms'],
])('with %s in the drop-ins of %d nodes, a heartbeat of 200ms in the main file gives %s', (key, count, expected) => {
  const all = ['n1', 'n2'].slice(0, count).flatMap((node) => [
    [`${node}/systemd/k3s.service`, K3S_UNIT],
    [`${node}/k3s/config.yaml`, `${K3S_FILE}etcd-arg: [heartbeat-interval=200]\n`],
    [`${node}/k3s/config.yaml.d/etcd.yaml`, `${key}:\n  - election-timeout=9000\n`],
  ]);
  for (const files of [all, all.filter(([, text]) => text !== K3S_UNIT)]) {
    const { written, warnings } = imported({ 'members.txt': MEMBERS, ...Object.fromEntries(files) });
    expect(written.cluster.raft).toMatchObject({ 'heartbeat-interval': expected, 'election-timeout': '9000ms' });
    expect(warnings).toEqual([]);
  }
});

const heartbeat = (ms: number): string => `etcd-arg: [heartbeat-interval=${ms}]\n`;
const [DROP_INS, UNRELATED] = ['n3/config.yaml.d', 'tls-san: [example.com]\n'];
const TWO_NODES = { 'n1/config.yaml': heartbeat(200), 'n2/config.yaml': heartbeat(200) };
const TALOS_TUNED = TALOS + talosPatch('heartbeat-interval: "200"');

test.each<[string, Record<string, string>, string, boolean]>([
  [
    'drop-ins apply in the order of their names',
    { [`${DROP_INS}/1.yaml`]: heartbeat(300), [`${DROP_INS}/2.yaml`]: 'etcd-arg+: [heartbeat-interval=200]\n' },
    '200ms',
    false,
  ],
  [
    'a drop-in replaces the list of an earlier one',
    { 'n3/config.yaml': K3S_FILE, [`${DROP_INS}/1.yaml`]: heartbeat(300), [`${DROP_INS}/2.yaml`]: K3S_TUNED },
    '500ms',
    false,
  ],
  [
    'drop-ins give their node no further votes',
    {
      ...TWO_NODES,
      'n3/config.yaml': heartbeat(300),
      [`${DROP_INS}/1.yaml`]: UNRELATED,
      [`${DROP_INS}/2.yaml`]: UNRELATED,
    },
    '200ms',
    true,
  ],
  [
    "a drop-in leaves another node's only file alone",
    { 'n1/config.yaml': heartbeat(200), [`${DROP_INS}/1.yaml`]: K3S_TUNED },
    '200ms',
    true,
  ],
  [
    'nodes may share a main file',
    { 'config.yaml': heartbeat(200), 'n2/config.yaml.d/1.yaml': UNRELATED, [`${DROP_INS}/1.yaml`]: UNRELATED },
    '200ms',
    false,
  ],
  [
    'a drop-in amends neither of two equally likely files',
    { 'n1.yaml': heartbeat(200), 'n2.yaml': heartbeat(200), [`${DROP_INS}/1.yaml`]: UNRELATED },
    '200ms',
    true,
  ],
  [
    "one node's drop-in does not take over a shared file",
    { 'config.yaml': heartbeat(200), [`${DROP_INS}/1.yaml`]: K3S_TUNED },
    '200ms',
    true,
  ],
  [
    'the file of a server without etcd is not shared',
    { 'cp1.yaml': 'disable-etcd: true\n', [`${DROP_INS}/1.yaml`]: heartbeat(200) },
    '200ms',
    false,
  ],
  [
    'each unit reads the file that is named after its node',
    {
      'n1.yaml': heartbeat(300),
      'n2.yaml': heartbeat(200),
      'n3.yaml': heartbeat(200),
      'n1/k3s.service': K3S_UNIT,
      'n2/k3s.service': K3S_UNIT,
      'n3/k3s.service': K3S_UNIT,
    },
    '200ms',
    true,
  ],
  [
    'the file of a server without etcd does not cancel the drop-ins beside it',
    { 'cp1.yaml': 'disable-etcd: true\n', 'config.yaml.d/1.yaml': heartbeat(200) },
    '200ms',
    false,
  ],
  [
    'a shared file may have drop-ins of its own',
    { 'config.yaml': heartbeat(200), 'config.yaml.d/1.yaml': UNRELATED, [`${DROP_INS}/1.yaml`]: UNRELATED },
    '200ms',
    false,
  ],
  ['a node may have only drop-ins', { ...TWO_NODES, [`${DROP_INS}/1.yaml`]: K3S_TUNED }, '200ms', true],
  [
    'a backup is not a drop-in',
    { 'n3/config.yaml': heartbeat(200), [`${DROP_INS}/1.yaml.bak`]: K3S_TUNED },
    '200ms',
    true,
  ],
  [
    'the drop-ins of a server without etcd do not count',
    { ...TWO_NODES, 'n3/config.yaml': 'disable-etcd: true\n', [`${DROP_INS}/1.yaml`]: heartbeat(300) },
    '200ms',
    false,
  ],
  [
    "each unit reads its own node's file",
    { ...TWO_NODES, 'n3/config.yaml': heartbeat(300), 'n1/unit': K3S_UNIT, 'n2/unit': K3S_UNIT, 'n3/unit': K3S_UNIT },
    '200ms',
    true,
  ],
  ['a Talos patch keeps the other flags of all machines', { a: TALOS_TUNED, b: TALOS_TUNED, c: PATCH }, '200ms', false],
  [
    'conflicting Talos patches get a warning',
    { a: TALOS_TUNED, b: PATCH, c: talosPatch('election-timeout: "3000"') },
    '200ms',
    true,
  ],
])('%s, in either order of the arguments', (_, files, expected, warns) => {
  for (const entries of [Object.entries(files), Object.entries(files).reverse()]) {
    const { written, warnings } = imported({ 'members.txt': MEMBERS, ...Object.fromEntries(entries) });
    expect(written.cluster.raft['heartbeat-interval']).toBe(expected);
    expect(/disagree about (heartbeat|election)/.test(warnings.join())).toBe(warns);
  }
});

test.each(['NODE-config.yaml', 'config-NODE.yaml', 'NODE.yaml', 'NODE/main.yaml'])(
  'the main file %s gets the drop-ins in the folder of its node',
  (mainFile) => {
    const files = ['10.0.1.1', '10.0.1.10', '10.0.1.11'].flatMap((node) => [
      [mainFile.replace('NODE', node), heartbeat(200)],
      [`${node}/k3s.service`, K3S_UNIT],
      [`${node}/config.yaml.d/etcd.yaml`, 'etcd-arg+: [election-timeout=9000]\n'],
    ]);
    const { written, warnings } = imported({ 'members.txt': MEMBERS, ...Object.fromEntries(files) });
    expect(written.cluster.raft).toMatchObject({ 'heartbeat-interval': '200ms', 'election-timeout': '9000ms' });
    expect(warnings).toEqual([]);
  },
);

test('the summary names the drop-in that discarded a flag', () => {
  const files = { 'members.txt': MEMBERS, 'n3/config.yaml': heartbeat(200), [`${DROP_INS}/1.yaml`]: K3S_TUNED };
  expect(imported(files).said.replace(/\s+/g, ' ')).toContain(`heartbeat-interval 200, since ${DROP_INS}/1.yaml`);
});

test('the summary names the drop-in that sets a role, with or without a unit', () => {
  const files = { 'members.txt': MEMBERS, 'n3/config.yaml': K3S_FILE, [`${DROP_INS}/1.yaml`]: 'disable-etcd: true\n' };
  for (const each of [files, { ...files, 'n3/k3s.service': K3S_UNIT }])
    expect(imported(each).said.replace(/\s+/g, ' ')).toContain(`${DROP_INS}/1.yaml: this node runs an API server`);
});
