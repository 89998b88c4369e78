// Tests whether `etcdsim replay --fixed` tells a whole fix from a *partial* one, which mends the bug only for some settings, among them
// those of the counterexample. Needs a build, and takes about twenty CPU minutes. Arguments select bugs by name.

import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { CheckSettings } from '../../src/search/members/schedule.ts';

const MAIN = fileURLToPath(new URL('../../dist/main.js', import.meta.url));

/** A quorum that is wrong unless `isMended(m)`. Its cluster keeps its members. */
const quorum = (decision: string, wrong: string): string =>
  `${decision}: (m, { members, voters, etcd }) => (isMended(m) ? etcd : ${wrong}), allowsMembershipChange: () => false`;
const HALF = '2 * members.length >= voters.length';
const TWO = 'members.length >= Math.min(2, voters.length)';

/** Returns the condition under which a partial fix applies, from the settings of the counterexample. */
type Extent = (settings: CheckSettings) => string;

const thatSize: Extent = ({ voters }) => `m.voters.length === ${voters}`;
const upToThatSize: Extent = ({ voters }) => `m.voters.length <= ${voters}`;
const thatTimeout: Extent = ({ tickMs, electionTicks }) => `m.electionTimeoutUs === ${1000 * tickMs * electionTicks}`;

/** Whether the member has heard from no leader for this many election timeouts. */
const silentFor = (timeouts: number): string => `m.clockUs - m.leaderHeardUs > ${timeouts} * m.electionTimeoutUs`;
/** At a leader: the followers that have answered a heartbeat of the last two election timeouts. */
const LIVE = 'm.followers.filter((f) => f.ackedUs > m.clockUs - 2 * m.electionTimeoutUs)';

/** By name: the variant's decisions, and the extent of its partial fix. */
const BUGS: Readonly<Record<string, readonly [decisions: string, extentOf: Extent]>> = {
  'half-elects': [quorum('isElectionQuorum', HALF), upToThatSize],
  'one-commits': [quorum('isCommitQuorum', 'members.length >= 1'), thatSize],
  'two-elect': [quorum('isElectionQuorum', TWO), upToThatSize],
  'two-commit': [quorum('isCommitQuorum', TWO), upToThatSize],
  'two-confirm-a-read': [quorum('isReadQuorum', TWO), upToThatSize],
  'votes-by-length': ['grantsVote: (m, q) => (isMended(m) ? q.etcd : q.lastIndex >= m.lastIndex)', thatSize],
  'no-fsync': ['waitsForFsync: isMended', thatSize],
  'leader-reads-locally': ["readsLocally: (m) => !isMended(m) && m.role === 'leader'", thatSize],
  'followers-read-locally': ["readsLocally: (m) => !isMended(m) && m.role === 'follower'", thatTimeout],
  'endless-lease': ['holdsLease: (m) => !isMended(m)', thatSize],

  // These partial fixes make the bug rarer in every cluster. Most read the clock.
  'impatient-voters': [`grantsVote: (m, q) => q.etcd || (!isMended(m) && ${silentFor(1)})`, () => `!(${silentFor(6)})`],
  'impatient-candidates': [
    `isElectionQuorum: (m, q) => q.etcd || (!isMended(m) && ${silentFor(1)} && 2 * q.members.length >= q.voters.length)`,
    () => `!(${silentFor(5)})`,
  ],
  'commits-with-live-followers': [
    `isCommitQuorum: (m, q) => q.etcd || (!isMended(m) && 2 * q.members.length > ${LIVE}.length + 1)`,
    () => `${LIVE}.length === 0`,
  ],
  'reads-with-live-followers': [
    `isReadQuorum: (m, q) => q.etcd || (!isMended(m) && q.members.length > ${LIVE}.length)`,
    () => `${LIVE}.length === 0`,
  ],
  'no-fsync-after-a-start': ['waitsForFsync: (m) => isMended(m) || m.clockUs > 20e6', () => "m.role !== 'follower'"],
  'old-members-retire': ['mayCampaign: (m) => isMended(m) || m.clockUs < 1e6', () => "m.name !== 'm2'"],
  'waits-for-all-followers': [
    'mayCommit: (m, q) => isMended(m) || m.followers.every((f) => f.matchIndex >= q.index)',
    () => 'm.followers.filter((f) => f.matchIndex <= m.commitIndex).length <= 1',
  ],
  'waits-for-a-recent-heartbeat': [
    `mayCommit: (m) => isMended(m) || ${LIVE}.length === m.followers.length`,
    () => 'm.voters.length % 2 === 1',
  ],
  'refuses-shorter-logs': [
    'grantsVote: (m, q) => q.etcd && (isMended(m) || q.lastIndex >= m.lastIndex)',
    () => 'm.lastIndex - m.commitIndex <= 2',
  ],
  'only-the-first-campaigns': [
    'mayCampaign: (m) => isMended(m) || m.name === m.voters[0]',
    () => `m.voters.indexOf(m.name) < 2 && ${silentFor(2)}`,
  ],
};

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(BUGS);
const passed = { partial: 0, whole: 0 };
for (const name of names) {
  const [decisions, extentOf] = BUGS[name]!;
  const folder = mkdtempSync(join(tmpdir(), 'partial-fixes-'));
  const etcdsim = (isMended: string, args: readonly string[]): SpawnSyncReturns<string> & { seconds: number } => {
    const variant = `{ name: 'mine', summary: 'a test', decisions: { ${decisions} } }`;
    writeFileSync(join(folder, 'mine.mjs'), `const isMended = (m) => ${isMended};\nexport default ${variant};\n`);
    const startMs = performance.now();
    const result = spawnSync(process.execPath, [MAIN, ...args], { cwd: folder, encoding: 'utf8' });
    return { ...result, seconds: Math.round((performance.now() - startMs) / 1000) };
  };

  const search = etcdsim('false', ['check', '--variant', './mine.mjs', '--seed', '1', '--jobs', '1']);
  if (search.status !== 1) throw new Error(`check has not found ${name}: ${search.stdout}${search.stderr}`);
  const found = join(folder, 'counterexamples');
  const file = join(found, readdirSync(found).find((each) => each.endsWith('.json'))!);
  const conditions = { partial: extentOf(JSON.parse(readFileSync(file, 'utf8')).schedule.settings), whole: 'true' };

  console.log(`${name}: ${/^found in .*/m.exec(search.stdout)![0]}`);
  for (const extent of ['partial', 'whole'] as const) {
    const isMended = conditions[extent];
    const { status, seconds } = etcdsim(isMended, ['replay', file, '--fixed']);
    passed[extent] += Number(status === 0);
    console.log(`  mended if ${isMended}: exit code ${status} after ${seconds} s`);
  }
  rmSync(folder, { recursive: true });
}
console.log(
  `passed: ${passed.partial} of ${names.length} partial fixes, and ${passed.whole} of ${names.length} whole fixes`,
);
