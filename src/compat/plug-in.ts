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
 * Plug-ins as people wrote them for 123462c4, in today's form. What is in today's form does the same as before.
 *
 * The second argument is the code of the whole module, which shows which events an invariant knows.
 */
export const inCurrentForm = {
  balancer: currentBalancer,
  fault: currentFault,
  workload: currentWorkload,
  invariant: withCurrentEvents,
  variant: (variant: Variant): Variant => variant,
};

/** Options were texts that said what each means. A plug-in got their values as the scenario had them. */
class Texts {
  readonly declared: OptionDeclarations;

  /** @returns undefined if the options are declared as today */
  static of(options: unknown): Texts | undefined {
    return areTexts(options) ? new Texts(Object.entries(options)) : undefined;
  }

  private constructor(texts: readonly (readonly [string, string])[]) {
    const declared = texts.map(
      ([name, help]) => [name, { type: 'anything', help, optional: 'as its code says' }] as const,
    );
    this.declared = Object.fromEntries(declared);
  }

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
  const texts = Texts.of(policy.options);
  if (texts === undefined) return policy;
  const envs = new WeakMap<PolicyEnv, PolicyEnv>();
  const seen = (env: PolicyEnv): PolicyEnv => {
    const known = envs.get(env) ?? Object.create(env, { options: { value: texts.written(env.options) } });
    envs.set(env, known);
    return known;
  };
  return {
    ...policy,
    options: texts.declared,
    ...(policy.shared && { shared: (env) => policy.shared!(seen(env)) }),
    ...(policy.remember && { remember: (channel, env, shared) => policy.remember!(channel, seen(env), shared) }),
    newPicker: (ready, env, shared, memory) => policy.newPicker(ready, seen(env), shared, memory),
  };
}

function currentFault(fault: Fault | EarlierFault): Fault & EarlierFault {
  const texts = Texts.of(fault.options);
  // Before faults declared their effect, these names were free for a plug-in's own use.
  const { peerOf: _, cutOffMembers: __, isClusterWide, inject, ...own } = withInject(fault);
  return withStrike<Fault>({
    ...own,
    effect: isFaultEffect(fault.effect) ? fault.effect : 'unknown',
    ...(isClusterWide === true && { isClusterWide }),
    ...(texts && { options: texts.declared }),
    inject(env, target, options) {
      const seen = withEarlierMethods(env);
      return inject(seen, target, texts === undefined ? options : texts.written(options));
    },
  });
}

/**
 * Workloads declared no options, and took whatever the scenario had under `options`. Nothing tells such a workload from one of today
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
