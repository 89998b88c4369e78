/*
 * The library interface of `etcdsim check`: a whole search for a violation, the run of a single schedule, and the
 * regression test of a counterexample.
 *
 * A *schedule* is the settings and steps of one run, at one of two *levels*: Raft alone (the *core*), or complete etcd members.
 * A *variant* is a user's plug-in that changes Raft's or etcd's behaviour.
 */

import { type Invariant, ViolationError, violationText } from '../../checking/index.ts';
import { isCheckedAt, RECOVERS_IN_TIME } from '../../checking/properties.ts';
import { warnOfUnknownOptions, warnOnce, wrongFirstArgument } from '../../cli/library/library-arguments.ts';
import { version } from '../../cli/package-info.ts';
import { optionProblems } from '../../engine/index.ts';
import { count, flag, isObject, list, text } from '../../engine/shape.ts';
import { description, PlugInUse, recognise } from '../../host/plug-ins/index.ts';
import type { Variant } from '../../model/etcd/variant.ts';
import { budgetOf } from '../../search/batches.ts';
import { SAME_AS_LIBRARY } from '../../search/core/comparison/compare.ts';
import {
  type Counterexample,
  counterexampleFrom,
  counterexampleLines,
  mutantNamed,
  newCounterexample,
  replaySchedule,
} from '../../search/counterexample.ts';
import { type Exploration, explore } from '../../search/explore.ts';
import { claimsOf, omissions, whyNoPass, whyNotCore } from '../../search/left-out.ts';
import { type AnySchedule, isCore, LEVEL_NAMES, runAtItsLevel } from '../../search/levels.ts';
import type { CheckSettings } from '../../search/members/schedule.ts';
import { type FixReport, judgeFix, NO_WIDE_SEARCH, replayUntilViolated } from '../../search/regression.ts';
import { counterexampleOf } from '../../search/search.ts';
import { type SlowRecoveries, slowRunText, slowSearchText } from '../../search/slow-recovery.ts';
import type { WithPlugIns } from '../../search/with-plug-ins.ts';
import { CORE_IS_NEVER_SLOW } from './fail-if-slow.ts';
import {
  balancerShape,
  chosenFaults,
  type FaultChoice,
  knownSettings,
  memberSettingFor,
  readSettings,
} from './library-settings.ts';
import { waivedProperties } from './waivers.ts';

/** What to check; default: etcd, against the built-in properties. All runs share these objects. */
export interface SafetySubject {
  readonly variant?: Variant;
  /** The values of the variant's options, as in a scenario. */
  readonly variantOptions?: Readonly<Record<string, unknown>>;
  /** Checked in addition to the built-in properties. */
  readonly invariants?: readonly Invariant[];
  /** Built-in properties that are not checked, such as `['read-quorum']`. */
  readonly waive?: readonly string[];
  /** Whether a slow recovery of complete members violates Recovers In Time. Default: false, or what a stored schedule says. */
  readonly failIfSlow?: boolean;
}

const SUBJECT_OPTIONS = {
  variant: true,
  variantOptions: true,
  invariants: true,
  waive: true,
  failIfSlow: true,
} as const;

const SLOW_HINT = 'to get a counterexample, pass failIfSlow: true';

export interface SafetyOptions extends SafetySubject, FaultChoice {
  /** Default: 1. */
  readonly seed?: string | number;
  /** How many schedules of complete members, and of the Raft core; default: as in `etcdsim check`. */
  readonly runs?: number;
  readonly coreRuns?: number;
  /** Fixes settings that are otherwise drawn for each run, such as `{ voters: 5, spares: 0 }`. */
  readonly settings?: Partial<Omit<CheckSettings, 'variant'>>;
}

/** What a search without a violation has explored, and what it has left out. */
export interface SafetyReport extends Pick<Exploration, 'levels'> {
  readonly leftOut: readonly string[];
  /** The properties that no run put to the test. */
  readonly neverJudged: readonly string[];
  /** The properties that `waive` has turned off. */
  readonly waived: readonly string[];
  /** The runs that recovered only after the first limit of liveness. Absent if there were none. */
  readonly slowRecoveries?: SlowRecoveries;
}

/** A violation with the schedule that leads to it. Stored as JSON, `counterexample` is a file for `etcdsim replay`. */
export class CounterexampleError extends ViolationError {
  readonly counterexample: Counterexample;

  constructor(counterexample: Counterexample, message = counterexampleLines(counterexample).join('\n')) {
    super(counterexample.violation, message);
    this.counterexample = counterexample;
  }
}

/**
 * Searches for a violation as `etcdsim check` does, in the calling thread. A slow recovery causes a process warning,
 * unless `failIfSlow` makes it a violation.
 *
 * @throws CounterexampleError if it finds one; PlugInError; TypeError for bad options, and if nothing ran or an invariant never did
 */
export async function checkSafety(options: SafetyOptions = {}): Promise<SafetyReport> {
  const known = {
    ...SUBJECT_OPTIONS,
    seed: true,
    runs: true,
    coreRuns: true,
    settings: true,
    faults: true,
    withoutFaults: true,
  } as const;
  warnOfUnknownOptions('checkSafety', options, known, (name) => {
    const setting = memberSettingFor(name);
    return setting && `did you mean settings: { ${setting} }?`;
  });

  // Validate the options. `count` returns a list of problems.
  const { plugIns, described, variantSetting } = plugInsFor(options);
  const waived = waivedBy(options);
  const actions = chosenFaults('checkSafety', options);
  const given = { ...options.settings, ...(variantSetting && { variant: undefined }) };
  const reader = { functionName: 'checkSafety', level: 'members' } as const;
  const { settings, problems } = readSettings(reader, { given, ifInvalid: 'refused' });
  const { core, members: runs } = budgetOf(options, whyNotCore({}, described) !== undefined);
  const failIfSlow = failIfSlowOf(options, { functionName: 'checkSafety', isCoreOnly: runs === 0 });
  const constraints = { settings: { ...settings, ...variantSetting }, ...(actions && { actions }), failIfSlow };
  for (const name of ['runs', 'coreRuns'] as const) problems.push(...count(options[name] ?? 0, name));
  if (problems.length > 0) throw new TypeError(problems.join('\n'));

  // Search. The core is skipped if it cannot run the variant or the settings.
  const withPlugIns: WithPlugIns = async (run) => run(plugIns);
  const coreRuns = whyNotCore(constraints, described) === undefined ? core : 0;
  const search = {
    seed: String(options.seed ?? 1),
    runs,
    coreRuns,
    constraints,
    waived,
    withPlugIns,
    version: version(),
  };
  const explored = await explore(search);
  if (explored.found !== undefined)
    throw new CounterexampleError((await counterexampleOf(explored.found, search)).counterexample);

  // A search without a violation passes only if it has checked something.
  const reason = whyNoPass(explored, constraints, described);
  if (reason !== undefined) throw new TypeError(reason);
  const { neverJudged } = claimsOf(explored, described, waived);
  const { levels, slowRecoveries } = explored;
  // Most tests only await the search, and never read its report.
  if (slowRecoveries !== undefined) warnOnce(`${slowSearchText(slowRecoveries)}; ${SLOW_HINT}`);
  const leftOut = omissions(explored, constraints, described);
  return { levels, neverJudged, waived, leftOut, ...(slowRecoveries && { slowRecoveries }) };
}

/**
 * Runs one schedule once, such as one from `etcdsim/fast-check`. For a regression test, use `checkFixed` instead. A slow recovery causes a process warning,
 * unless `failIfSlow` makes it a violation. The function returns nothing, since fast-check takes a returned object for a failure.
 *
 * @throws CounterexampleError; PlugInError; TypeError if it gets no schedule, or if the schedule's level cannot run the variant
 */
export function checkSchedule(schedule: AnySchedule, subject: SafetySubject = {}): void {
  if (!isObject(schedule?.settings)) throw wrongFirstArgument('checkSchedule', 'schedule', schedule);
  warnOfUnknownOptions('checkSchedule', subject, SUBJECT_OPTIONS);
  const { schedule: prepared, plugIns, waived } = prepare('checkSchedule', schedule, subject);
  const { violation, slowWait } = runAtItsLevel(prepared, { plugIns, waived });
  if (violation === undefined) {
    if (slowWait !== undefined) warnOnce(`${slowRunText(slowWait)}; ${SLOW_HINT}`);
    return;
  }

  // fast-check prints the steps itself, so the message has only the violation.
  const replayed = replaySchedule(prepared, { plugIns, waived });
  const counterexample = newCounterexample(prepared, { ...replayed, violation }, { version: version() });
  throw new CounterexampleError(counterexample, violationText(violation));
}

export interface FixOptions extends SafetySubject {
  /** The variant in which the counterexample was found, if you have kept it. The recorded steps must still fail on that variant. */
  readonly faultyVariant?: Variant;
}

/**
 * Uses a counterexample as a regression test, as `etcdsim replay --fixed` does: it runs the recorded steps with many seeds, and
 * makes a short search if there is a variant. The variant gets the recorded options, unless you pass `variantOptions`.
 *
 * @param stored a counterexample of any release, such as the parsed JSON of its file
 * @throws CounterexampleError if the bug is still there; PlugInError; TypeError for bad arguments, and if the runs cannot tell
 */
export async function checkFixed(stored: Counterexample, options: FixOptions = {}): Promise<FixReport> {
  warnOfUnknownOptions('checkFixed', options, { ...SUBJECT_OPTIONS, faultyVariant: true });
  const recorded = readForTest(stored, options);
  const { violation: recordedViolation, schedule: recordedSchedule } = recorded;
  const recordedOptions = recordedSchedule.settings.variant?.options ?? {};
  const setUp = (subject: SafetySubject) => {
    const { schedule, plugIns, described, waived } = prepare('checkFixed', recordedSchedule, subject);
    const withPlugIns: WithPlugIns = async (run) => run(plugIns);
    return { counterexample: { ...recorded, schedule }, described, setup: { withPlugIns, waived, version: version() } };
  };
  const cannotTell = (reason: string): TypeError =>
    new TypeError(`checkFixed cannot tell whether the bug is fixed: ${reason}`);

  // Run the recorded steps.
  const { counterexample, described, setup } = setUp({ variantOptions: recordedOptions, ...options });
  if (setup.waived.includes(recordedViolation.property)) throw cannotTell(`${recordedViolation.property} is waived`);
  const run = await replayUntilViolated(counterexample, setup);
  const { violation, slowWait, otherSeed = recordedSchedule.seed } = run;
  if (violation !== undefined) {
    const schedule = { ...counterexample.schedule, seed: otherSeed };
    throw new CounterexampleError(
      newCounterexample(schedule, { ...run, violation }, { ...setup, fixed: recorded.fixed }),
    );
  }

  // Make the other tests.
  const verdict = await judgeFix(counterexample, run, {
    described,
    async search(plan) {
      const search = { ...plan, ...setup, runs: plan.budget.members, coreRuns: plan.budget.core };
      const explored = await explore(search);
      return { ...explored, shrunk: explored.found && (await counterexampleOf(explored.found, search)) };
    },
    async replayBug() {
      const { faultyVariant } = options;
      const mutant = mutantNamed(recorded.mutant);
      if (faultyVariant === undefined) return mutant && replayUntilViolated(counterexample, { ...setup, mutant });
      const faulty = setUp({ ...options, variant: faultyVariant, variantOptions: recordedOptions });
      return replayUntilViolated(faulty.counterexample, faulty.setup);
    },
  });
  if (verdict.kind === 'failed') throw new CounterexampleError(verdict.shrunk.counterexample);
  if (verdict.kind === 'inconclusive') throw cannotTell(verdict.reason);
  if (slowWait !== undefined) warnOnce(`${slowRunText(slowWait)}; ${SLOW_HINT}`);
  if (verdict.report.searchRuns > 0 && recorded.fixed === undefined) warnOnce(`checkFixed: ${NO_WIDE_SEARCH}`);
  return verdict.report;
}

/** @throws TypeError if `stored` is no counterexample, or needs something that the library cannot run or has not been given */
function readForTest(stored: unknown, { variant }: SafetySubject): Counterexample {
  if (!isObject(Object(stored).schedule)) throw wrongFirstArgument('checkFixed', 'counterexample', stored);
  const recorded = counterexampleFrom(stored);
  if (typeof recorded === 'string') throw new TypeError(`checkFixed: ${recorded}`);
  const setting = recorded.schedule.settings.variant;
  if (setting !== undefined && variant === undefined) {
    throw new TypeError(
      `checkFixed: the counterexample needs the variant ${setting.name}\nhint: pass the corrected one as the option "variant"`,
    );
  }
  if (recorded.isDrivenByLibrary || recorded.violation.property === SAME_AS_LIBRARY) {
    throw new TypeError(
      'checkFixed: the counterexample needs the program of --raft\nhint: use "etcdsim replay FILE --fixed --raft PROGRAM"',
    );
  }
  return recorded;
}

/**
 * Validates a schedule and what it is to check. Returns the schedule with the subject's variant, and the options of its runs.
 *
 * @throws TypeError for a bad option or setting, and if the schedule's level cannot run the variant
 */
function prepare(functionName: 'checkSchedule' | 'checkFixed', schedule: AnySchedule, subject: SafetySubject) {
  const { plugIns, described, variantSetting } = plugInsFor(subject);
  const waived = waivedBy(subject);
  const level = isCore(schedule) ? 'core' : 'members';
  for (const { name } of described.filter((each) => each.kind === 'invariant' && !isCheckedAt(level, each))) {
    const otherLevel = `, or draw from ${level === 'core' ? 'schedules' : 'coreSchedules'}()`;
    warnOnce(
      `${functionName} does not check the invariant ${name} on the ${LEVEL_NAMES[level]}; add levels: ['core', 'members'] to it` +
        (functionName === 'checkSchedule' ? otherLevel : ''),
    );
  }
  const reason = isCore(schedule) && whyNotCore({}, described);
  if (reason) throw new TypeError(`the Raft core cannot run this variant, since ${reason}`);

  const { variant: recorded, ...settings } = schedule.settings;
  if (recorded !== undefined && subject.variant === undefined)
    warnOnce(
      `${functionName} runs this schedule without its variant ${recorded.name}; pass that as the option "variant"`,
    );
  const [problem] = balancerShape(knownSettings(settings, { functionName, level }), 'settings');
  if (problem !== undefined) throw new TypeError(problem);
  const failIfSlow = failIfSlowOf(subject, { functionName, isCoreOnly: isCore(schedule) });
  const prepared = {
    ...schedule,
    ...(failIfSlow !== undefined && { failIfSlow }),
    settings: { ...settings, ...variantSetting },
  } as AnySchedule;
  return { schedule: prepared, plugIns, described, waived };
}

/** @throws TypeError if `waive` is not a list of built-in properties */
function waivedBy({ waive = [] }: SafetySubject): string[] {
  const [problem] = list(text)(waive, 'waive');
  if (problem !== undefined) throw new TypeError(problem);
  return waivedProperties(waive, (what, hint) => new TypeError(`waive${what}${hint ? `\nhint: ${hint}` : ''}`));
}

/**
 * The option `failIfSlow`; undefined if it is not given, or does not apply. A test may use the same options for both levels, so the
 * Raft core causes only a warning.
 *
 * @throws TypeError if the option is not a boolean, or if `waive` contradicts it
 */
function failIfSlowOf(
  subject: SafetySubject,
  { functionName, isCoreOnly }: { readonly functionName: string; readonly isCoreOnly: boolean },
): boolean | undefined {
  const { failIfSlow } = subject;
  const [problem] = flag(failIfSlow ?? false, 'failIfSlow');
  if (problem !== undefined) throw new TypeError(problem);
  if (failIfSlow && waivedBy(subject).includes(RECOVERS_IN_TIME))
    throw new TypeError(`failIfSlow cannot be combined with waiving ${RECOVERS_IN_TIME}, which turns it off again`);
  if (failIfSlow && isCoreOnly) warnOnce(`${functionName}: failIfSlow has no effect, since ${CORE_IS_NEVER_SLOW}`);
  return isCoreOnly ? undefined : (failIfSlow ?? undefined);
}

/**
 * Validates the variant and the invariants. Returns a factory for them, their descriptions, and the setting that selects the
 * variant.
 */
function plugInsFor({ variant, variantOptions: options = {}, invariants = [] }: SafetySubject) {
  const all = [
    ...(variant ? [recognise('variant', variant)] : []),
    ...invariants.map((each, i) => recognise(`invariants[${i}]`, each)),
  ];
  for (const { kind, name, warning } of all.map(description)) {
    if (warning !== undefined) warnOnce(`the ${kind} ${name}: ${warning}`);
  }
  const [problem] = optionProblems(variant?.options ?? {}, options);
  if (problem !== undefined)
    throw new TypeError(`variantOptions.${problem.path.join('.')} does not fit the options of the variant`);
  return {
    plugIns: all.length === 0 ? undefined : () => new PlugInUse(all),
    described: all.map(description),
    variantSetting: variant && { variant: { name: variant.name, options } },
  };
}
