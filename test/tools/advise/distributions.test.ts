import { expect, test } from 'vitest';
import { RESOURCES, remediesOf } from '../../../src/analysis/resources.ts';
import { hashScript, moveLeaderScript, statusScript } from '../../../src/explain/etcdctl-scripts.ts';
import type { Advice } from '../../../src/tools/advise/advice.ts';
import { flagsIn, settingsSnippet } from '../../../src/tools/advise/distributions.ts';
import { fixRolloutSection } from '../../../src/tools/advise/rollout-section.ts';
import { wrapLongLines } from '../../../src/words/lines.ts';
import { imported } from '../import/imported.ts';
import { clusterOf, printed } from './advised.ts';

const FLAGS = flagsIn(
  '--pre-vote=true --heartbeat-interval=500 --election-timeout=2500 --quota-backend-bytes=17179869184',
);
const MEMBERS = [1, 2, 3].map((n) => `${n}, started, m${n}, https://m${n}:2380, https://m${n}:2379, false`).join('\n');

// `import` parses these formats with independent code, which is tested against files from real clusters.
test.each([
  ['kubeadm', 'kubeadm.yaml', 'apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\n'],
  ['k3s', 'config.yaml', ''],
  ['rke2', 'rke2/config.yaml', ''],
  ['talos', 'machine.yaml', ''],
] as const)('import can read the settings that advise prints for %s', (distribution, file, head) => {
  const { cluster } = imported({
    'members.txt': MEMBERS,
    [file]: head + settingsSnippet(FLAGS, distribution),
  }).scenario;
  expect(cluster.distribution).toBe(distribution);
  expect(cluster.members[0]!.raft).toMatchObject({
    heartbeatIntervalUs: 500_000,
    electionTimeoutUs: 2_500_000,
    quotaBackendBytes: 16 * 2 ** 30,
  });
});

test('the settings for OpenShift use a hardware speed profile and a quota in GiB', () => {
  expect(settingsSnippet(FLAGS, 'openshift')).toContain(
    'spec:\n  controlPlaneHardwareSpeed: Slower\n  backendQuotaGiB: 16',
  );
});

/** The largest change that advise tries for a resource, with its rollout instructions. */
function fixFor(resource: string, cluster: object) {
  const today = clusterOf(cluster);
  const fix = remediesOf(RESOURCES.find(({ name }) => name === resource)!, today).at(-1)!;
  const steps = [{ seeds: 1, unsafeSeeds: 0, leaderlessMs: 0, writes: 1, failed: 0, longestWaitMs: 1 }];
  const advice = { health: { cure: [fix] }, fixRollout: { order: 'leader-last', isSafe: true, steps } };
  const sections = fixRolloutSection(advice as unknown as Advice, { scenario: today.scenario });
  return { ...fix, text: printed(sections), commands: sections[0]!.commands! };
}

test.for(['kubeadm', 'k3s', 'rke2', 'talos', 'openshift'])(
  "the rollout for %s links to the vendor's procedure",
  (distribution) => {
    const { text, commands } = fixFor('quota', { distribution, topology: 'stacked' });
    expect(text).toMatch(/procedure:\n# https:/);
    expect(text).not.toMatch(/kubeadm init|oc patch|systemctl/);
    // A line that the terminal has wrapped would run as two commands.
    for (const command of commands) expect(text).toContain(command);
  },
);

test('the auto-compaction advice for an external etcd gives plain flags, plus the commands that clear the alarm', () => {
  const { caveat, text, commands } = fixFor('compaction', { distribution: 'kubeadm', topology: 'external' });
  expect(caveat).toContain('only prevents');
  expect(text).toMatch(/^--auto-compaction-mode.* defrag .* alarm disarm/ms);
  for (const command of commands) expect(text).toContain(command);
});

test('script lines are not wrapped even if the URLs are long', () => {
  const cluster = { url: `https://${'a'.repeat(120)}:2379`, memberId: 'a1' };
  for (const script of [hashScript(cluster), moveLeaderScript({ id: 'b2' }, cluster), statusScript([cluster.url])])
    expect(wrapLongLines(script)).toBe(script);
});

test('the quota advised for OpenShift is at most 16 GiB, with a warning that it cannot be lowered', () => {
  const { name, caveat } = fixFor('quota', { distribution: 'openshift' });
  expect(`${name} ${caveat}`).toMatch(/16 GiB.* cannot be lowered/);
});

test('without a distribution, the settings are printed both as flags and as environment variables', () => {
  expect(settingsSnippet(flagsIn('--heartbeat-interval=50 --election-timeout=500'), undefined).split('\n')).toEqual([
    expect.stringMatching(/^#/),
    '--heartbeat-interval=50 --election-timeout=500',
    expect.stringMatching(/^# Or /),
    'ETCD_HEARTBEAT_INTERVAL=50',
    'ETCD_ELECTION_TIMEOUT=500',
  ]);
});
