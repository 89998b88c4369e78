import { UsageError } from '../../cli/failure.js';
import { parseScenario } from '../../scenario/index.js';
import { withoutSecrets } from '../../words/address.js';
import { spanText } from '../../words/duration.js';
import { type Account, accountsOf, accountText } from './accounts.js';
import { clusterScenario, missingRequests } from './cluster-scenario.js';
import { elapsedBetween } from './elapsed.js';
import { hasSlowPhases } from './facts/disk.js';
import type { CpuUse } from './facts/machine.js';
import { type MeasuredMember, type MemberOptions, measuredMembers } from './members.js';
import { type Assumption, assumptionsIn, scenarioText } from './noted.js';
import { pingedTrips } from './pings.js';
import type { Reading } from './reading.js';
import { withRecordedPages } from './recorded.js';
import { initialMembers } from './settings/initial-cluster.js';
import { withMemberNames } from './table-names.js';

export interface ImportOptions extends MemberOptions {
  /** Of the scenario. */
  readonly name?: string | undefined;
  readonly cpuUse?: CpuUse | undefined;
}

/** A cluster that was read from its sources. */
export interface ImportedCluster {
  readonly members: readonly MeasuredMember[];
  readonly learners: readonly MeasuredMember[];
  /** The scenario file. */
  readonly text: string;
  readonly assumptions: readonly Assumption[];
  /** What each source told. */
  readonly accounts: readonly Account[];
  /** What may be wrong with the sources, as messages. */
  readonly doubts: readonly string[];
  /** Members whose disks have slow phases. */
  readonly slowAtTimes: readonly string[];
  /** Whether all members seem to run on one machine. */
  readonly sharesCores: boolean;
}

/**
 * Writes a cluster as a scenario.
 *
 * @throws UsageError if no reading is about a member
 */
export function importCluster(sources: readonly Reading[], options: ImportOptions = {}): ImportedCluster {
  const given = withRecordedPages(sources);
  const all = measuredMembers([...given, ...initialMembers(given)], options);
  // Model: learners are left out of an imported cluster. The leader of the real one also spends CPU time and bandwidth on them.
  const learners = all.filter(({ isLearner }) => isLearner);
  const members = all.filter(({ isLearner }) => !isLearner);
  if (members.length === 0) {
    const told = accountsOf(sources, all).map((account) => accountText(account));
    throw new UsageError(
      ['these sources name no member of etcd', ...told].join('\n  '),
      "add every member's /metrics page",
    );
  }
  const { readings, doubts } = withMemberNames(given, all);
  const measured = [...pingedTrips({ members: all, readings }), ...readings];
  const { name = 'my-cluster', isAnonymous = false, betweenSec, cpuUse } = options;
  const said = isAnonymous ? measured.map((each) => ({ ...each, source: ANONYMOUS[each.kind] })) : measured;
  const content = clusterScenario(name, { members, readings: said, betweenSec, cpuUse });
  const untimed = all.filter(
    ({ isSinceStart, pages }) => !isSinceStart && pages.some(({ atSec }) => atSec === undefined),
  );
  const { doubt } = elapsedBetween(untimed, betweenSec);
  const missing = missingRequests({ members, readings, betweenSec });
  const text = withoutSecrets(scenarioText(content, heading(members)));
  checkSound(text);
  return {
    members,
    learners,
    text,
    assumptions: assumptionsIn(content),
    accounts: accountsOf(sources, all),
    doubts: [
      ...readings.flatMap((each) => ('doubt' in each && each.doubt ? [each.doubt] : [])),
      ...doubts,
      ...[doubt, missing].filter((each) => each !== undefined),
    ],
    slowAtTimes: members.filter((member) => hasSlowPhases(member, readings)).map((member) => member.name),
    sharesCores: content.cluster['shared-cores'] !== undefined,
  };
}

/** Damaged pages may contradict themselves. @throws UsageError if the scenario cannot be run */
function checkSound(text: string): void {
  const parsed = parseScenario(text, 'imported.yaml');
  const [first] = parsed.ok ? [] : parsed.errors;
  if (first === undefined) return;
  throw new UsageError(
    `these sources describe no cluster that can run: ${first.path}: ${first.message}`,
    'a page may be damaged, or a flag misspelled; save it again',
  );
}

/** What stands in comments for the name of a source. */
const ANONYMOUS: Readonly<Record<Reading['kind'], string>> = {
  'member-page': 'a /metrics page',
  'apiserver-page': 'a /metrics page',
  'recorded-metrics': 'Prometheus',
  'member-status': 'etcdctl endpoint status',
  'listed-member': 'etcdctl member list',
  'round-trip': 'a table of round-trip times',
  ping: 'ping',
  gap: 'a table of round-trip times',
  settings: "etcd's flags",
  unused: 'something else',
  'disk-history': 'Prometheus',
  'disk-test': 'fio',
};

function heading(members: readonly MeasuredMember[]): string {
  return `Written by etcdsim import from ${whatWasRead(members)}. The comments say where each value comes from.`;
}

/** Such as `60 s of metrics of 3 members`. */
export function whatWasRead(members: readonly MeasuredMember[]): string {
  const read = members.filter(({ now }) => !now.isEmpty);
  if (read.length === 0) return 'sources without metrics';
  const of = read.length === 1 ? 'one member' : `${read.length} members`;
  const seconds = read.map((member) => member.seconds).filter((each) => each !== undefined);
  if (seconds.length === 0) return `the metrics of ${of}`;
  return `${spanText(Math.max(...seconds))} of metrics of ${of}`;
}
