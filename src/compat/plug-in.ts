/*
 * Adapts *plug-ins* (users' balancers, faults, workloads, invariants and Raft variants) of earlier releases to the current API.
 *
 * The first release declared an option by its help text alone, as in `options: { 'max-delay': 'the longest delay' }`, and passed
 * values on unparsed. Up to 1.0.0, a fault's method `inject` was called `strike`.
 */

import { type OptionDeclarations, valueName } from '../engine/index.js';
import type { PickerPolicy, PolicyEnv } from '../model/client/index.js';
import type { Variant } from '../model/etcd/variant.js';
import { type Fault, isFaultEffect } from '../model/faults/index.js';
import type { Workload } from '../model/workload/index.js';
import { withEarlierMethods } from './fault.js';
import { withCurrentEvents } from './invariant.js';
import { type EarlierFault, withInject, withStrike } from './strike.js';

type Values = Readonly<Record<string, unknown>>;

/**
 * The adapter for each kind of plug-in. A plug-in that already uses the current API keeps its behaviour. The adapter for
 * invariants also takes the module's source code, to detect which event names it uses.
 */
export const inCurrentForm = {
  balancer: currentBalancer,
  fault: currentFault,
  workload: currentWorkload,
  invariant: withCurrentEvents,
  variant: (variant: Variant): Variant => variant,
};

/** Options that a plug-in declares by their help texts alone. */
class UntypedOptions {
  readonly declared: OptionDeclarations;

  /** @returns undefined if the options are declared as today */
  static of(options: unknown): UntypedOptions | undefined {
    return areTexts(options) ? new UntypedOptions(Object.entries(options)) : undefined;
  }

  private constructor(texts: readonly (readonly [string, string])[]) {
    const declared = texts.map(
      ([name, help]) => [name, { type: 'anything', help, optional: 'as its code says' }] as const,
    );
    this.declared = Object.fromEntries(declared);
  }

  /** The given values under the names that the scenario writes, such as `max-delay` instead of `maxDelay`. */
  written(values: Values): Values {
    const entries = Object.entries(this.declared).map(([name, option]) => [name, values[valueName(name, option)]]);
    return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
  }
}

export function areTexts(options: unknown): options is Readonly<Record<string, string>> {
  const texts = Object.values(Object(options));
  return texts.length > 0 && texts.every((text) => typeof text === 'string' && text.trim() !== '');
}

function currentBalancer(policy: PickerPolicy): PickerPolicy {
  const texts = UntypedOptions.of(policy.options);
  if (texts === undefined) return policy;
  // Each environment gets one wrapper, so that its identity stays the same from call to call.
  const envs = new WeakMap<PolicyEnv, PolicyEnv>();
  const adaptedEnv = (env: PolicyEnv): PolicyEnv => {
    const known = envs.get(env) ?? Object.create(env, { options: { value: texts.written(env.options) } });
    envs.set(env, known);
    return known;
  };
  return {
    ...policy,
    options: texts.declared,
    ...(policy.shared && { shared: (env) => policy.shared!(adaptedEnv(env)) }),
    ...(policy.remember && { remember: (channel, env, shared) => policy.remember!(channel, adaptedEnv(env), shared) }),
    newPicker: (ready, env, shared, memory) => policy.newPicker(ready, adaptedEnv(env), shared, memory),
  };
}

function currentFault(fault: Fault | EarlierFault): Fault & EarlierFault {
  const texts = UntypedOptions.of(fault.options);
  // An old plug-in may use `peerOf`, `cutOffMembers`, `isClusterWide` or `effect` for its own purposes. So the first two are
  // dropped, and the others are kept only with a valid value.
  const { peerOf: _, cutOffMembers: __, isClusterWide, inject, ...own } = withInject(fault);
  return withStrike<Fault>({
    ...own,
    effect: isFaultEffect(fault.effect) ? fault.effect : 'unknown',
    ...(isClusterWide === true && { isClusterWide }),
    ...(texts && { options: texts.declared }),
    inject(env, target, options) {
      const adaptedEnv = withEarlierMethods(env);
      return inject(adaptedEnv, target, texts === undefined ? options : texts.written(options));
    },
  });
}

/**
 * Old workloads declared no options, and took whatever the scenario had under `options`. Such a workload looks like a current one
 * that has no options, so both are treated alike. Without `options` in the scenario, `start` gets an empty object either way.
 */
function currentWorkload(workload: Workload): Workload {
  if (workload.options !== undefined) return workload;
  return {
    ...workload,
    options: { options: { type: 'anything', help: 'passed to the workload as it is', optional: 'none' } },
    start: (env, { options }) => workload.start(env, Object(options)),
  };
}
