// Tests whether `etcdsim replay --fixed` tells a true fix from an edit that only shifts the timing. Needs a build, and takes about five
// CPU minutes. Arguments select bugs by name.
//
// For each variant with a bug, `etcdsim check` finds a counterexample. The variant is then edited in place, so that the code with the
// bug is no longer at hand: three times in a way that keeps the bug, and once with its true fix.

import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const MAIN = fileURLToPath(new URL('../../dist/main.js', import.meta.url));

/** The lease of examples/variants/lease-reads.js, with a condition of its own under which the leader has none. */
const lease = (hasNone: string): string => `
  holdsLease(m) {
    const bound = m.followers.filter(({ ackedUs }) => ackedUs > m.clockUs - 0.9 * m.electionTimeoutUs).length;
    return !(${hasNone}) && 2 * (bound + 1) > m.voters.length;
  },
  grantsVote: (m, { etcd, isTransfer }) => etcd && (isTransfer || m.clockUs - m.leaderHeardUs >= m.electionTimeoutUs),
  mayCampaign: (m, { isTransfer }) => isTransfer || m.clockUs - m.leaderHeardUs >= m.electionTimeoutUs`;
const LEASE_FAULTS = '[{at: 1s, action: move-leader, target: follower}, {at: 2s, action: partition, target: leader}]';

const quorum = (decision: string, condition: string): string =>
  `${decision}: (m, { members, voters }) => ${condition}, allowsMembershipChange: () => false`;
const MAJORITY = '2 * members.length > voters.length';

/** By name: the decisions with the bug, those with its fix, and further arguments of `check`. */
const BUGS: Readonly<Record<string, readonly [bug: string, fix: string, checkArguments?: readonly string[]]>> = {
  'leader-reads-locally': ["readsLocally: (m) => m.role === 'leader'", 'readsLocally: () => false'],
  'idle-follower-reads-locally': [
    "readsLocally: (m) => m.role === 'follower' && m.appliedIndex === m.lastIndex",
    'readsLocally: () => false',
  ],
  'endless-lease': ['holdsLease: () => true', 'holdsLease: () => false'],
  'lease-outlives-transfer': [
    lease('false'),
    lease('m.hasHandedOver'),
    ['leader-crash', '--set', `faults=${LEASE_FAULTS}`],
  ],
  'no-fsync': ['waitsForFsync: () => false', 'waitsForFsync: () => true', ['--core-runs', '0']],
  'votes-by-length': [
    'grantsVote: (m, q) => q.lastIndex >= m.lastIndex',
    'grantsVote: (m, q) => q.lastTerm > m.lastTerm || (q.lastTerm === m.lastTerm && q.lastIndex >= m.lastIndex)',
  ],
  'half-elects': [
    quorum('isElectionQuorum', '2 * members.length >= voters.length'),
    quorum('isElectionQuorum', MAJORITY),
  ],
  'two-commit': [
    quorum('isCommitQuorum', 'members.length >= Math.min(2, voters.length)'),
    quorum('isCommitQuorum', MAJORITY),
  ],
  'two-confirm-a-read': [
    quorum('isReadQuorum', 'members.length >= Math.min(2, voters.length)'),
    quorum('isReadQuorum', MAJORITY),
  ],
  'third-voter-never-campaigns': ["mayCampaign: (m) => m.name !== 'm3'", 'mayCampaign: () => true'],
};

/** By name: code that changes only when members campaign. `own` has the variant's decisions. */
const EDITS = {
  'timeouts 300 ms longer': 'electionTimeoutUs: (m, { etcd }) => etcd + 300_000',
  'timeouts drawn anew': "electionTimeoutUs: (m) => m.electionTimeoutUs + m.stream('t').below(m.electionTimeoutUs)",
  'campaigns put off at random':
    "mayCampaign: (m, q) => (own.mayCampaign?.(m, q) ?? q.etcd) && (q.isTransfer || m.stream('c').chance(0.5))",
};

/** Which of the tests of `replay --fixed` has failed, if any. */
function outcomeOf({ status, stderr }: SpawnSyncReturns<string>): string {
  if (status === 0) return 'passes';
  if (status !== 1) return `exit code ${status}: ${stderr.trim()}`;
  if (stderr.includes('the recorded steps pass')) return 'fails in the search';
  return stderr.includes('shows this violation') ? 'fails with another seed' : 'fails with the recorded seed';
}

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(BUGS);
const passed = { edits: 0, fixes: 0 };
for (const name of names) {
  const [bug, fix, checkArguments = []] = BUGS[name]!;
  const folder = mkdtempSync(join(tmpdir(), 'timing-edits-'));
  const etcdsim = (decisions: string, edit: string, args: readonly string[]): SpawnSyncReturns<string> => {
    const code = `const own = { ${decisions} };\nexport default { name: 'mine', summary: 'a test', decisions: { ...own, ${edit} } };\n`;
    writeFileSync(join(folder, 'mine.mjs'), code);
    return spawnSync(process.execPath, [MAIN, ...args], { cwd: folder, encoding: 'utf8' });
  };

  const search = etcdsim(bug, '', [
    'check',
    ...checkArguments,
    '--variant',
    './mine.mjs',
    '--seed',
    '1',
    '--jobs',
    '1',
  ]);
  if (search.status !== 1) throw new Error(`check has not found ${name}: ${search.stdout}${search.stderr}`);
  const file = readdirSync(join(folder, 'counterexamples')).find((each) => each.endsWith('.json'))!;
  const replay = ['replay', join('counterexamples', file), '--fixed'];
  console.log(`${name}: ${/^found in .*/m.exec(search.stdout)![0]}; ${/^violated: .*/m.exec(search.stdout)![0]}`);

  for (const [editName, edit] of Object.entries(EDITS)) {
    const result = etcdsim(bug, edit, replay);
    passed.edits += Number(result.status === 0);
    console.log(`  ${editName}: ${outcomeOf(result)}`);
  }
  const result = etcdsim(fix, '', replay);
  passed.fixes += Number(result.status === 0);
  console.log(`  true fix: ${outcomeOf(result)}`);
  rmSync(folder, { recursive: true });
}
const editCount = names.length * Object.keys(EDITS).length;
console.log(
  `passed: ${passed.edits} of ${editCount} edits that keep the bug, and ${passed.fixes} of ${names.length} true fixes`,
);
