import type { Changes } from '../../scenario/change.ts';
import type { ResolvedScenario } from '../../scenario/index.ts';

/** The maximum time for which a run goes on after its failure. */
export const MAX_WATCH_US = 300_000_000;

/** A standard failure that `etcdsim drill` injects into a scenario, to show its impact on users. */
export interface Drill {
  /** As `--failures` names it: `leader-dies`. */
  readonly name: string;
  /** The heading of the drill's row in the results: `leader crash`. */
  readonly title: string;
  /** The title within a sentence: `a leader crash`. `{database}` stands for the leader's database, with its size. */
  readonly noun: string;
  /** For the command's help. */
  readonly summary: string;
  /** Turns the failure into faults or changed settings for one scenario. */
  plan(scenario: SteadyScenario): Injection | NotApplicable;
}

/** A scenario that is ready for drills: it has no faults, its workload never ends, and `cluster.leader` names its first leader. */
export interface SteadyScenario extends ResolvedScenario {
  readonly cluster: ResolvedScenario['cluster'] & { readonly leader: string };
  /** The settings that double the load; undefined if the workload cannot be scaled. */
  readonly twiceTheLoad: Changes | undefined;
}

/** How a failure is injected into one scenario. */
export interface Injection {
  /** `title` and `noun` replace the drill's own if they depend on the scenario: `loss of zone a`. */
  readonly title?: string;
  readonly noun?: string;
  /** The failure's target: `m1`, or the name of a zone. */
  readonly whom?: string;
  /** All are injected at the same time. */
  readonly faults?: readonly WrittenFault[];
  /** Settings to change for the whole run, for a failure that cannot begin in the middle, such as a doubled load. */
  readonly changes?: Changes;
  /** Whether the faults are there from the start of the run on, as if it had always been so. */
  readonly fromStart?: boolean;
  /** Whether the failure is a lasting change, such as a slower disk. A short run of fixed length then shows the new steady state. */
  readonly stays?: boolean;
  /** Whether the faults never end. Otherwise the run goes on until they have. */
  readonly isPermanent?: boolean;
  /** Whether connections to the target go silent without being closed. Clients then depend on keepalive pings to notice. */
  readonly isSilent?: boolean;
  /** Set if a zone was to be lost, but the target is in none, so that only its machine is. */
  readonly lacksZone?: true;
  /** Extra time to keep the run going for late effects, such as a client's back-off, beyond an election and request timeouts. */
  readonly patienceUs?: number;
  /** Whether an API server loses its machine or its only member. */
  readonly takesApiserver?: boolean;
  /** The same failure elsewhere, where it may do more harm. All are run, and the worst is shown. */
  readonly alternatives?: readonly Injection[];
  /** What to know when reading the results, in whole sentences. */
  readonly caveat?: string | undefined;
}

/** A fault as scenarios write it, without its time. */
export interface WrittenFault {
  readonly action: string;
  readonly target: string;
  readonly [option: string]: unknown;
}

/** The failure does not apply to a scenario. */
export interface NotApplicable {
  /** The reason, as a clause: `it has only one member`. */
  readonly whyNot: string;
}

/** The voters other than the leader, in the order of the scenario. */
export function followersOf({ cluster }: SteadyScenario): readonly string[] {
  return cluster.members.filter(({ name, spare }) => !spare && name !== cluster.leader).map(({ name }) => name);
}
