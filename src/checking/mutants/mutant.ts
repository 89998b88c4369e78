/*
 * A *mutant* is a bug that can be switched on, to test that `etcdsim check` finds it. Most mutants override hooks of the
 * simulated members: *rules* are the hooks of the Raft library, and *decisions* those of the etcd server around it.
 */
import { etcdDecisions, type MemberDecisions, type MemberOverrides } from '../../model/etcd/index.ts';
import type { PatchingOverrides } from '../../model/etcd/member.ts';
import type { MemberProcess } from '../../model/etcd/member-process.ts';
import type { VariantDecisions } from '../../model/etcd/variant.ts';
import { overridesOf } from '../../model/etcd/variant-overrides.ts';
import { etcdRules, type RaftRules } from '../../model/raft/rules.ts';

/** Replaces a client's choice of a member. */
export interface ClientMutation {
  /** @param previous the last endpoint; @param offered the endpoint that the client's policy chooses now */
  pick(previous: string | undefined, offered: string): string;
  /** Called when a response names the leader. @returns the endpoint to use from now on; undefined to change nothing */
  heard?(previous: string | undefined, leader: string | undefined): string | undefined;
}

/** A seeded bug, taken from a real Raft or etcd implementation; or an equivalent change, which is not a bug. */
export interface Mutant {
  readonly name: string;
  /** Where the bug occurred, or where the rule that it breaks is written. */
  readonly source: string;
  /** The property that it violates, though a check may find another one first. For an equivalent change, why it violates none. */
  readonly property: string;
  readonly equivalent?: boolean;
  readonly overrides?: MemberOverrides;
  readonly client?: ClientMutation;
}

/** Replaces decisions through the public interface for protocol variants. */
export function withVariant(decisions: VariantDecisions): MemberOverrides {
  return overridesOf({ decisions });
}

/** Replaces some of Raft's rules. */
export function withRules(rules: Partial<RaftRules>): MemberOverrides {
  const replaced: RaftRules = { ...etcdRules, ...rules };
  return () => ({ rules: replaced });
}

/** Replaces some of a member's decisions. `decisions` is called at each start of a member, so state that it keeps is per process. */
export function withDecisions(decisions: () => Partial<MemberDecisions>): MemberOverrides {
  return () => ({ decisions: { ...etcdDecisions, ...decisions() } });
}

type Parts = MemberProcess['parts'];

/** Patches one method of a component, such as the store or the lessor, in each etcd process. `replace` gets the original method. */
export function withMethod<Part extends Exclude<keyof Parts, 'reporter'>, Name extends keyof Parts[Part]>(
  part: Part,
  name: Name,
  replace: (original: Parts[Part][Name], process: MemberProcess) => Parts[Part][Name],
): PatchingOverrides {
  return () => ({
    patch(process) {
      const owner: Parts[Part] = process.parts[part];
      owner[name] = replace((owner[name] as () => void).bind(owner) as Parts[Part][Name], process);
    },
  });
}
