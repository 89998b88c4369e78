import { createHash } from 'node:crypto';
import { type NamedOptions, optionValues, type WrittenOptions } from '../../engine/index.js';
import { type Choices, type ResolvedScenario, SHIPPED_CHOICES } from '../../scenario/index.js';
import { modelOf } from '../forecast/models.js';
import { programFingerprint } from './fingerprints.js';
import type { Input, PlugInIdentity } from './identity.js';

/** Every input that determines a run's result, apart from the program. */
export interface CacheKey {
  /** Includes the recorded traffic that its workload replays, if any. */
  readonly scenario: ResolvedScenario;
  /** The model that its forecaster uses; default: the present content of its file. */
  readonly model?: Input | undefined;
  readonly replication: number;
  /** What is observed, as plain data. It is part of the key, so it must differ whenever the result would. */
  readonly collector: unknown;
  readonly plugIns?: PlugInIdentity & { readonly choices: Choices };
}

/** The workloads and balancers that ship. The files that their options name are read before a run. */
const CHOICES_WITH_LOADED_FILES = [...SHIPPED_CHOICES.workloads, ...SHIPPED_CHOICES.balancers].map(({ name }) => name);

/** The cache key: 64 hexadecimal digits. Undefined if the result must not be cached. */
export function keyOf({ scenario, model, replication, collector, plugIns }: CacheKey): string | undefined {
  if (plugIns !== undefined && (plugIns.unknown.length > 0 || plugIns.prints)) return undefined;
  try {
    const parts = [
      programFingerprint(),
      normalized(scenario, plugIns?.choices ?? SHIPPED_CHOICES),
      [model ?? modelOf(scenario)?.input, ...(plugIns?.inputs ?? [])].map((input) => input?.fingerprint),
      // The simulator gives the same results with every V8, but a plug-in's Math.pow does not.
      plugIns && process.versions.v8,
      replication,
      collector,
    ];
    return createHash('sha256').update(JSON.stringify(parts, losslessReplacer)).digest('hex');
  } catch {
    // Something cannot be read, is no plain data, or is too large for one string.
    return undefined;
  }
}

/** A scenario without what no run looks at, and with options as their values: `1s` and `1000ms` are the same, and so is a default. */
function normalized(scenario: ResolvedScenario, choices: Choices): object {
  const { name, description, sweep, expect, workload, faults, client, cluster, ...rest } = scenario;
  const { variant } = cluster;
  const { balancer } = client;
  const valuesOf = (among: readonly NamedOptions[], choice: string, written: WrittenOptions): object => {
    const declared = among.find((each) => each.name === choice)?.options;
    const values = Object.entries(declared === undefined ? written : optionValues(declared, written));
    // The key has the content of these files instead of their path. A plug-in gets only the path, so for it the path stays.
    const isLoadedFile = (key: string): boolean =>
      declared?.[key]?.type === 'file' && CHOICES_WITH_LOADED_FILES.includes(choice);
    return Object.fromEntries(values.filter(([key]) => !isLoadedFile(key)));
  };
  return {
    ...rest,
    cluster: {
      ...cluster,
      variant: variant && [variant.name, valuesOf(choices.variants, variant.name, variant.options)],
    },
    workload: { ...workload, options: valuesOf(choices.workloads, workload.kind, workload.options) },
    faults: faults.map((fault) => ({ ...fault, options: valuesOf(choices.faults, fault.action, fault.options) })),
    client: { ...client, balancer: [balancer.name, valuesOf(choices.balancers, balancer.name, balancer.options)] },
  };
}

/** Distinguishes values that JSON would serialise alike. @throws for what cannot be compared by its content, such as a function */
function losslessReplacer(_: string, value: unknown): unknown {
  if (typeof value === 'number') return Number.isFinite(value) ? value : { number: String(value) };
  if (typeof value === 'function') throw new TypeError('expected plain data');
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  if (value instanceof Map || value instanceof Set) return { entries: [...value] };
  if (![Object.prototype, null].includes(Object.getPrototypeOf(value))) throw new TypeError('expected plain data');
  return value;
}
