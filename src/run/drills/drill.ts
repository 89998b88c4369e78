import type { Changes } from '../../scenario/change.js';
import type { ResolvedScenario } from '../../scenario/index.js';

/** A standard failure that `etcdsim drill` injects into a scenario, to show its impact on users. */
export interface Drill {
  /** As `--failures` names it: `leader-dies`. */
  readonly name: string;
  /** Names its row: `leader crash`. */
  readonly title: string;
  /** The same within a sentence: `a leader crash`. `{database}` stands for the leader's database, with its size. */
  readonly noun: string;
  /** For the command's help. */
  readonly summary: string;
  /** @param scenario without faults; `cluster.leader` names the member that leads when the failure is injected */
  plan(scenario: SteadyScenario): Injection | NotApplicable;
}

export interface SteadyScenario extends ResolvedScenario {
  readonly cluster: ResolvedScenario['cluster'] & { readonly leader: string };
  /** The settings that double the load; undefined if the workload cannot be scaled. */
  readonly twiceTheLoad: Changes | undefined;
}

/** How a failure is injected into one scenario. */
export interface Injection {
  /** What happens, where that depends on the scenario; default: the failure's own title. */
  readonly title?: string;
  readonly noun?: string;
  /** Its target: `m1`, or the name of a zone. */
  readonly whom?: string;
  /** All are injected at the same time. */
  readonly faults?: readonly WrittenFault[];
  /** What differs from the start of the run on, where a failure cannot begin in the middle. */
  readonly changes?: Changes;
  /** Whether the faults are there from the start of the run on, as if it had always been so. */
  readonly fromStart?: boolean;
  /** Whether it is a lasting change, such as a slower disk. A short run of fixed length then shows the new steady state. */
  readonly stays?: boolean;
  /** Whether its faults never end. Otherwise the run goes on until they have. */
  readonly isPermanent?: boolean;
  /** How long after its end trouble may still begin, beyond an election and the requests that wait for it, µs. */
  readonly patienceUs?: number;
  /** Whether an API server loses its machine or its only member. */
  readonly takesApiserver?: boolean;
  /** The same failure elsewhere, where it may do more harm. All are run, and the worst is shown. */
  readonly alternatives?: readonly Injection[];
  /** What the runs cannot show, as a sentence. */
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
