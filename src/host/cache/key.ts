/*
 * Computes the key under which a run's result is cached: a hash of everything that can change that result. cache.ts calls `keyOf`.
 *
 * Two runs with the same key must give the same result, so a run whose inputs are not all known gets no key, and is not cached.
 * In return, the key leaves out what cannot matter, so that more runs are found in the cache.
 * A *fingerprint* is the hash of some content, such as a plug-in's file or the program itself.
 *
 * Example: changing a scenario's description, or writing `1000ms` for `1s`, keeps the key. Another seed, another replication, or
 * another build of etcdsim changes it.
 */

import { createHash } from 'node:crypto';
import { type NamedOptions, optionValues, type WrittenOptions } from '../../engine/index.ts';
import { type Choices, type ResolvedScenario, SHIPPED_CHOICES } from '../../scenario/index.ts';
import { programFingerprint } from '../files/fingerprints.ts';
import type { Input, PlugInIdentity } from '../files/identity.ts';
import { modelOf } from '../files/models.ts';

/** Every input that determines a run's result, apart from the program. */
export interface CacheKey {
  /** Includes the recorded traffic that its workload replays, if any. */
  readonly scenario: ResolvedScenario;
  /** The classifier of the balancer `pick-leader-forecast`; default: the present content of the file that the scenario names. */
  readonly model?: Input | undefined;
  readonly replication: number;
  /** Describes what the job observes and returns, as plain data. Two jobs that return different things must differ here. */
  readonly collector: unknown;
  readonly plugIns?: PlugInIdentity & { readonly choices: Choices };
}

/** The workloads and balancers that ship. The files that their options name are read before a run, so the key has their content. */
const CHOICES_WITH_LOADED_FILES: readonly NamedOptions[] = [...SHIPPED_CHOICES.workloads, ...SHIPPED_CHOICES.balancers];

/** The cache key: 64 hexadecimal digits. Undefined if the result must not be cached. */
export function keyOf({ scenario, model, replication, collector, plugIns }: CacheKey): string | undefined {
  // A plug-in may depend on something unknown, such as the environment. Or it prints, which a cached result would not repeat.
  if (plugIns !== undefined && (plugIns.unknown.length > 0 || plugIns.prints)) return undefined;

  try {
    const inputFiles = [model ?? modelOf(scenario)?.input, ...(plugIns?.inputs ?? [])];
    // The simulator gives the same results with every version of V8, but a plug-in's Math.pow does not.
    const engineVersion = plugIns === undefined ? undefined : process.versions.v8;
    const parts = [
      programFingerprint(),
      normalized(scenario, plugIns?.choices ?? SHIPPED_CHOICES),
      inputFiles.map((input) => input?.fingerprint),
      engineVersion,
      replication,
      collector,
    ];
    return createHash('sha256').update(JSON.stringify(parts, losslessReplacer)).digest('hex');
  } catch {
    // A file cannot be read, or a part is not plain data, or the parts are too large for one string.
    return undefined;
  }
}

/** The scenario without the parts that no run reads, and with all options in one canonical form. */
function normalized(scenario: ResolvedScenario, choices: Choices): object {
  // The first four are taken out on purpose. Everything else is kept, so that a new setting is part of the key by default.
  const { name, description, sweep, expect, workload, faults, client, cluster, ...rest } = scenario;
  const { variant } = cluster;
  const { balancer } = client;
  return {
    ...rest,
    cluster: {
      ...cluster,
      variant: variant && [variant.name, canonicalOptions(choices.variants, variant.name, variant.options)],
    },
    workload: { ...workload, options: canonicalOptions(choices.workloads, workload.kind, workload.options) },
    faults: faults.map((fault) => ({
      ...fault,
      options: canonicalOptions(choices.faults, fault.action, fault.options),
    })),
    client: {
      ...client,
      balancer: [balancer.name, canonicalOptions(choices.balancers, balancer.name, balancer.options)],
    },
  };
}

/**
 * The options of a workload, fault, balancer or variant, with units converted and defaults filled in.
 *
 * @param among the declarations of everything of that kind, such as all workloads
 * @param choice the name of the one that the scenario chose
 */
function canonicalOptions(among: readonly NamedOptions[], choice: string, written: WrittenOptions): object {
  const chosen = among.find(({ name }) => name === choice);
  const declared = chosen?.options;
  if (declared === undefined) return { ...written };

  // A plug-in gets the path of a file and not its content, so its paths stay in the key.
  const values = optionValues(declared, written);
  if (!CHOICES_WITH_LOADED_FILES.includes(chosen!)) return { ...values };

  // The content of these files is in the key already, so moving a file must not change the key.
  return Object.fromEntries(Object.entries(values).filter(([key]) => declared[key]?.type !== 'file'));
}

/**
 * A replacer for `JSON.stringify` that keeps apart values which JSON would write alike, such as `NaN` and `Infinity`, or two maps.
 *
 * @throws TypeError for a value that cannot be compared by its content, such as a function
 */
function losslessReplacer(_: string, value: unknown): unknown {
  if (typeof value === 'number') return Number.isFinite(value) ? value : { number: String(value) };
  if (typeof value === 'function') throw new TypeError('expected plain data');
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  if (value instanceof Map || value instanceof Set) return { entries: [...value] };

  // An instance of a class may have state that JSON does not see.
  const prototype = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) throw new TypeError('expected plain data');
  return value;
}
