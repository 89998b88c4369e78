import type { NamedOptions } from '../engine/index.ts';
import { balancers } from '../model/client/balancers/index.ts';
import { type DecisionName, STOCK_ETCD } from '../model/etcd/variant.ts';
import { type Fault, faults } from '../model/faults/index.ts';
import { type Workload, workloads } from '../model/workload/index.ts';

/** A balancer, variant, fault or workload that scenarios can name: one that ships or a plug-in. */
export interface Choice extends NamedOptions {
  readonly summary: string;
  /** A line for the playground's menu; default: the summary. */
  readonly explanation?: string;
}

/** Everything that a scenario can select by name. A *variant* replaces some of Raft's or etcd's decisions. */
export interface Choices {
  /** Whether there are plug-ins whose code has not been loaded: unknown names may be theirs, and are accepted. */
  readonly unloadedPlugIns?: boolean;
  readonly balancers: readonly Choice[];
  readonly variants: readonly (Choice & { readonly decisions?: readonly DecisionName[] })[];
  readonly faults: readonly (Choice &
    Pick<
      Fault,
      | 'isMomentary'
      | 'endedBy'
      | 'isOperation'
      | 'whyNotLeader'
      | 'effect'
      | 'example'
      | 'isZoneWide'
      | 'cutOffMembers'
      | 'linkOf'
    >)[];
  readonly workloads: readonly (Choice &
    Pick<
      Workload,
      | 'isEndless'
      | 'beginsSteady'
      | 'ignoresBalancer'
      | 'ignoresRequestTimeout'
      | 'usesOneClientHost'
      | 'disabledOptions'
    >)[];
}

export const SHIPPED_CHOICES: Choices = {
  balancers,
  variants: [{ name: STOCK_ETCD, summary: 'etcd as it is' }],
  faults,
  workloads: workloads.map(({ kind, ...workload }) => ({ name: kind, ...workload })),
};

export function namesOf(choices: readonly { readonly name: string }[]): readonly string[] {
  return choices.map(({ name }) => name);
}
