/*
 * Plans the run of one drill on one scenario: which faults are injected, and how long the run goes on. host/jobs/study.ts calls
 * `planDrill` for each drill, and runs the plans.
 *
 * A *drill* is a standard failure, such as a leader crash (drills.ts). For a given scenario it returns an *injection*: the faults
 * or changed settings that make up the failure there. There are three kinds of injection:
 *
 * | kind                          | example                    | the run ends                                                   |
 * | temporary                     | a member restarts          | once the faults have ended and the cluster has settled         |
 * | permanent (`isPermanent`)     | a member dies for good     | once the cluster has settled; the faults never end             |
 * | a new steady state (`stays`)  | the disks become slower    | after a fixed 12 s, since there is no recovery to wait for     |
 *
 * A run that does not settle ends 300 s after the injection (`MAX_WATCH_US`). An injection's `patienceUs` can make any run that long.
 */

import { asSettings, type Changes } from '../../scenario/change.ts';
import type { Setting } from '../../scenario/index.ts';
import { type Drill, type Injection, MAX_WATCH_US, type NotApplicable, type SteadyScenario } from './drill.ts';
import type { PreparedScenario } from './prepare.ts';
import { CALM_US } from './watch-time.ts';

/** When failures are injected, µs from the start of the workload. */
export const INJECTION_US = 4_000_000;
/** How long a new steady state is observed after `INJECTION_US`. */
const STEADY_STATE_WATCH_US = 8_000_000;
/** etcd gives up a proposal after this time plus two election timeouts. Source: etcd, ServerConfig.ReqTimeout. */
const PROPOSAL_TIMEOUT_US = 5_000_000;
/** By then another controller manager or scheduler has taken over: a lease lasts for 15 s, and the others look every few seconds. */
const TAKEOVER_US = 24_000_000;

/** The run of one drill on one scenario. */
export interface DrillPlan {
  /** The drill's name: `leader-dies`. */
  readonly drill: string;
  /** The heading of its row, and the same within a sentence: `leader crash` and `a leader crash`. */
  readonly title: string;
  readonly noun: string;
  /** The member or zone that the failure hits. */
  readonly whom: string | undefined;
  /** The settings that turn the scenario's file into this run. */
  readonly set: readonly Setting[];
  /** Whether the failure is a new steady state, which a short run of fixed length shows. */
  readonly stays: boolean;
  /** Whether the failure is there from the start. The run then does not show the time before the failure. */
  readonly isFromStart: boolean;
  /** Whether an API server loses its machine or its only member. */
  readonly takesApiserver: boolean;
  /** As in `Injection`. */
  readonly isSilent?: boolean | undefined;
  readonly lacksZone?: true | undefined;
  /** When the run may end early. Undefined if it has a fixed length. */
  readonly earliestEnd: EarliestEnd | undefined;
  /** The same failure elsewhere, such as in another zone. All are run, and the worst is shown. */
  readonly alternatives?: readonly DrillPlan[];
  /** As in `Injection`. */
  readonly caveat?: string | undefined;
}

/** The time before which a run does not end, even if the cluster looks healthy. */
export interface EarliestEnd {
  /** The number of faults that must have ended. It is 0 for permanent faults, for which the run would wait forever. */
  readonly faults: number;
  /** The time that must have passed after that, or else after the injection. */
  readonly afterUs: number;
}

/** @returns the plan, or the reason why the drill does not apply to the scenario */
export function planDrill(drill: Drill, prepared: PreparedScenario): DrillPlan | NotApplicable {
  const injection = drill.plan(prepared.scenario);
  if ('whyNot' in injection) return injection;
  const { alternatives = [], caveat } = injection;
  return {
    ...planOf(drill, injection, prepared),
    alternatives: alternatives.map((each) => planOf(drill, each, prepared)),
    caveat,
  };
}

function planOf(drill: Drill, injection: Injection, { scenario, set }: PreparedScenario): DrillPlan {
  const { faults = [], changes = {}, stays = false, title = drill.title, noun = drill.noun, whom } = injection;

  // A setting cannot change in the middle of a run, so a failure that changes one is there from the start.
  const isFromStart = injection.fromStart === true || Object.keys(changes).length > 0;
  const at = isFromStart ? '0s' : `${INJECTION_US / 1e6}s`;
  const timedFaults = faults.length > 0 ? { faults: faults.map((fault) => ({ at, ...fault })) } : {};
  const length = stopAfter(stays ? STEADY_STATE_WATCH_US : MAX_WATCH_US);

  return {
    drill: drill.name,
    title,
    noun,
    whom,
    set: [...set, ...asSettings({ ...changes, ...timedFaults, ...length })],
    stays,
    isFromStart,
    takesApiserver: injection.takesApiserver ?? false,
    isSilent: injection.isSilent,
    lacksZone: injection.lacksZone,
    earliestEnd: stays ? undefined : earliestEndOf(injection, scenario),
  };
}

/** A run has to go on for as long as consequences of the failure may still begin. */
function earliestEndOf(injection: Injection, { cluster, workload }: SteadyScenario): EarliestEnd {
  const faults = injection.isPermanent ? 0 : (injection.faults ?? []).length;

  // Wait for whatever the injection itself expects, such as a keepalive timeout. Then wait until etcd has given up the proposals
  // of that time, and until it has been calm for a while.
  const electionUs = Math.max(...cluster.members.map(({ raft }) => raft.electionTimeoutMaxUs));
  const requestsUs = (injection.patienceUs ?? 0) + PROPOSAL_TIMEOUT_US + 2 * electionUs + CALM_US;
  if (workload.kind === 'kubernetes') return { faults, afterUs: Math.max(requestsUs, TAKEOVER_US) };
  return { faults, afterUs: requestsUs };
}

/** Shortens a plan, so that its run ends `watchedUs` after the injection. */
export function watchedFor(plan: DrillPlan, watchedUs: number): DrillPlan {
  const others = plan.set.filter(({ path }) => path !== 'stop.after');
  return { ...plan, set: [...others, ...asSettings(stopAfter(watchedUs))] };
}

function stopAfter(watchedUs: number): Changes {
  return { 'stop.after': `${Math.ceil((INJECTION_US + watchedUs) / 1e6)}s` };
}
