/*
 * The options of `etcdsim check` that limit its search to the *Raft core*: Raft alone, without the rest of etcd.
 *
 * - `--raft` names a program with the real etcd-io/raft, with which our port is compared call by call.
 * - `--safety-only` has that library drive the runs instead, so that the properties judge its own answers.
 * - `--without` switches off a precaution: a workaround for a bug in that library.
 */

import { LOG_RECOVERY } from '../../checking/log-recovery.ts';
import { ONE_UNCOMMITTED_CHANGE, stableLeaderProperties } from '../../checking/properties.ts';
import { UsageError } from '../../cli/failure.ts';
import { nearest } from '../../engine/index.ts';
import { featureSetBy, isOptIn } from '../../search/core/features.ts';
import { PRECAUTION_NAMES, type PrecautionName } from '../../search/core/precautions.ts';
import { COMPARED_ONLY_ONE_IN, type CoreSearch } from '../../search/core/random-cluster.ts';
import { whyNotCore } from '../../search/left-out.ts';
import type { SearchPlan } from '../../search/search.ts';
import { withRaftProgram } from './raft-program.ts';
import type { SearchSpace } from './search-space.ts';

/** What the options ask of a search of the core alone. */
export interface CoreOnlySearch extends Pick<CoreSearch, 'raft' | 'safetyOnly' | 'without' | 'lacks'> {
  /** The option to name in errors. */
  readonly flag: string;
  /** The properties that do not apply to the program of `--raft`. */
  readonly exempt?: readonly string[];
  /** Lines for the command's output that say what these options have changed. */
  readonly notes: readonly string[];
}

/** The options of `check` and `replay` that name the real library, and say how it is used and judged. */
export type LibraryOptions = Pick<SearchPlan, 'raft' | 'safetyOnly' | 'waived'>;

export function checkLibraryOptions({ raft, safetyOnly }: LibraryOptions): void {
  if (safetyOnly && raft === undefined) {
    throw new UsageError(
      '--safety-only needs --raft, since it judges the real etcd-io/raft',
      'add --raft PROGRAM; see docs/guides/real-raft.md',
    );
  }
}

/**
 * Validates `--raft`, `--safety-only` and `--without`. Returns undefined if none of them is given.
 *
 * @param others the values of the options that cannot be combined with them, by name
 */
export async function readCoreOnly(
  { raft, safetyOnly, without = [] }: LibraryOptions & { readonly without: readonly string[] | undefined },
  others: Readonly<Record<string, unknown>>,
): Promise<CoreOnlySearch | undefined> {
  checkLibraryOptions({ raft, safetyOnly });
  if (raft === undefined && without.length === 0) return undefined;
  const flag = raft === undefined ? '--without' : '--raft';
  const other = Object.keys(others).find((name) => others[name]);
  if (other !== undefined) {
    const hint = other === 'runs' ? 'use --core-runs' : undefined;
    throw new UsageError(`${flag} cannot be combined with --${other}, since it runs only etcd's Raft core`, hint);
  }
  const precautions = [...new Set(without)].map(precautionNamed);
  const notes = precautions.map((name) => `without the precaution ${name}`);
  if (raft === undefined) return { flag, without: precautions, notes };

  // This starts the program once, so a bad one is refused before the search.
  const { title, lacks, isOtherRaft } = await withRaftProgram(raft, async (program) => program, { safetyOnly });
  notes.push(...libraryNotes(title, safetyOnly));
  notes.push(`not checked, since etcdsim stores the log for the program: ${LOG_RECOVERY}`);
  const notOptedIn = lacks.filter(isOptIn);
  const missing = lacks.filter((name) => !isOptIn(name));
  if (notOptedIn.length > 0)
    notes.push(`not exercised, since the program's greeting does not opt in: ${notOptedIn.join(', ')}`);
  if (missing.length > 0) notes.push(`not exercised, since ${title} lacks them: ${missing.join(', ')}`);
  const exempt = safetyOnly && isOtherRaft ? [ONE_UNCOMMITTED_CHANGE] : [];
  if (exempt.length > 0) notes.push(`not checked, since it applies only to etcd-io/raft: ${exempt.join(', ')}`);
  exempt.push(LOG_RECOVERY);
  if (lacks.includes('StableLeader')) exempt.push(...stableLeaderProperties());
  return { flag, raft, safetyOnly, without: precautions, lacks, exempt, notes };
}

/** Says how the library is used. */
function libraryNotes(title: string, safetyOnly: boolean | undefined): string[] {
  if (safetyOnly) return [`${title} drove every run, and was not compared with etcdsim's port`];
  return [
    `every call was compared with ${title}`,
    `about one run in ${COMPARED_ONLY_ONE_IN} uses settings that give up a guarantee, and is only compared`,
  ];
}

function precautionNamed(name: string): PrecautionName {
  const known = PRECAUTION_NAMES.find((each) => each === name);
  if (known !== undefined) return known;
  const close = nearest(name, PRECAUTION_NAMES);
  const hint = close === undefined ? `expected one of ${PRECAUTION_NAMES.join(', ')}` : `did you mean ${close}?`;
  throw new UsageError(`--without ${name}: no such precaution`, hint);
}

/**
 * Limits a search to the core.
 *
 * @throws UsageError if its settings, or its variant (a plug-in that changes Raft), do not allow that
 */
export function coreOnlyPlan(
  plan: SearchPlan,
  space: SearchSpace,
  { flag, raft, safetyOnly, without, lacks = [] }: CoreOnlySearch,
): SearchPlan {
  if (raft !== undefined && space.variant !== undefined) {
    throw new UsageError(
      `--raft cannot be combined with a variant, found ${space.variant.name}`,
      'the library has no variants; add --variant etcd',
    );
  }
  const reason = whyNotCore(space.constraints, space.described);
  if (reason !== undefined) throw new UsageError(`${flag}: needs the Raft core, but ${reason}`);
  const { preVote = false, checkQuorum = false } = space.constraints.settings ?? {};
  const lacking = featureSetBy({ preVote, checkQuorum }, lacks);
  if (lacking !== undefined) throw new UsageError(`--raft ${raft}: lacks ${lacking}, which the settings switch on`);
  return { ...plan, raft, safetyOnly, without, lacks, budget: { ...plan.budget, members: 0 } };
}
