import { sentences } from '../../words/list.js';
import { valueAt } from '../recording/lookup.js';
import { ROLES } from '../recording/recording.js';
import { refusedWritesOf } from '../why/blocked-writes.js';
import * as say from '../words/verdict-words.js';
import type { Verdict } from './answer.js';
import { causesText } from './cause.js';
import { Facts, type JudgedRun } from './facts.js';
import { kubernetesVerdict } from './kubernetes.js';
import { speedVerdict } from './speed.js';
import { startUpVerdict } from './start-up.js';
import { hardlyNoticedVerdict, troubleVerdict } from './trouble.js';

export type { Verdict, VerdictMetric } from './answer.js';
export type { JudgedRun } from './facts.js';

/** Each looks for one thing to say. The first that finds it gives the verdict. */
const JUDGES: readonly ((facts: Facts) => Verdict | undefined)[] = [
  dangerVerdict,
  fullDatabaseVerdict,
  kubernetesVerdict,
  startUpVerdict,
  troubleVerdict,
  hardlyNoticedVerdict,
  speedVerdict,
  quietVerdict,
];

/** Sums up a run. All that it says comes from what was observed. */
export function verdictOf(run: JudgedRun): Verdict {
  const facts = new Facts(run);
  for (const judge of JUDGES) {
    const verdict = judge(facts);
    if (verdict !== undefined) return verdict;
  }
  return { answer: 'It has run.', reason: '', figure: undefined };
}

/** Clients that lost what they were promised, or that crashed. Nothing matters more. */
function dangerVerdict(facts: Facts): Verdict | undefined {
  const lost = facts.metric('acknowledged_writes_lost') ?? 0;
  if (lost > 0) {
    return {
      answer: say.writesLost(lost),
      reason: sentences(say.hadBeenStored(lost), causesText(facts)),
      figure: { metric: 'acknowledged_writes_lost', unit: 'count' },
    };
  }
  const crash = facts.recording.moments.find((moment) => moment.kind === 'program-panicked');
  if (crash === undefined) return undefined;
  return {
    answer: say.clientCrashed(facts.sinceStart(crash.atUs)),
    reason: sentences(say.lastWords(crash.text), causesText(facts)),
    figure: undefined,
  };
}

/** A database that has reached its quota: reads go on, so nothing else looks broken. */
function fullDatabaseVerdict(facts: Facts): Verdict | undefined {
  const refused = refusedWritesOf(facts.recording);
  if (refused === undefined) return undefined;
  const { fromUs, toUs, count, isOver } = refused;
  const atUs = facts.sinceStart(fromUs);
  const quotaBytes = facts.settings.cluster.members[0]!.raft.quotaBackendBytes;
  const { kinds } = facts.recording.requests;
  const hasReads = kinds.includes('read') || kinds.includes('stale read');
  return {
    answer: isOver ? say.writesRefused(toUs - fromUs) : say.noneSucceedsAfter('write', atUs),
    reason: say.databasesFull({ quotaBytes, atUs, refused: count, hasReads }),
    figure: undefined,
  };
}

/** A cluster that nobody asks for anything. */
function quietVerdict(facts: Facts): Verdict {
  const { recording, settings } = facts;
  const { members, states, endUs } = recording;
  const leader = members.find((_, i) => ROLES[valueAt(states[i]!.role, endUs)] === 'leader');
  if (leader === undefined) {
    return {
      answer: 'There is no leader.',
      reason: causesText(facts) || 'The members cannot agree on one.',
      figure: undefined,
    };
  }
  const beatUs = settings.cluster.members[0]!.raft.heartbeatIntervalUs;
  const leads = say.keepsLeading(leader, facts.votersAt(endUs).length, beatUs);
  return { answer: 'Nobody asks for anything.', reason: sentences(causesText(facts), leads), figure: undefined };
}
