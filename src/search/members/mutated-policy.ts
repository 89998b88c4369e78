import type { ClientMutation } from '../../checking/mutants/index.ts';
import { invariant } from '../../engine/index.ts';
import { balancers, type PickerPolicy } from '../../model/client/index.ts';

/** Looks up built-in balancers, and lets a mutant (a deliberate bug that the check must find) override their picks. */
export function mutatedPolicy(mutation: ClientMutation): (name: string) => PickerPolicy {
  return (name) => {
    const policy = balancers.find((each) => each.name === name) as PickerPolicy | undefined;
    invariant(policy !== undefined, 'a schedule must name a policy', { name });
    /** The endpoint that the mutant last chose. It outlives the pickers. */
    let chosen: string | undefined;
    return {
      ...policy,
      newPicker(ready, env, shared, memory) {
        const picker = policy.newPicker(ready, env, shared, memory);
        return {
          pick(call) {
            const result = picker.pick(call);
            if (result.kind !== 'complete') return result;
            chosen = mutation.pick(chosen, result.subconnection.endpoint);
            const subconnection = ready.find(({ endpoint }) => endpoint === chosen);
            return subconnection === undefined ? { kind: 'queue' } : { kind: 'complete', subconnection };
          },
          ended: (end) => {
            const { outcome } = end;
            if (outcome.kind !== 'error') chosen = mutation.heard?.(chosen, outcome.header.leader) ?? chosen;
            picker.ended?.(end);
          },
        };
      },
    };
  };
}
