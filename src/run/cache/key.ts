import { createHash } from 'node:crypto';
import { type NamedOptions, optionValues, type WrittenOptions } from '../../engine/index.js';
import { FORECASTER_OPTIONS, pickLeaderForecast } from '../../model/client/balancers/pick-leader-forecast.js';
import { type Choices, type ResolvedScenario, SHIPPED_CHOICES } from '../../scenario/index.js';
import { modelText, ORACLE } from '../forecast/models.js';
import { programFingerprint } from './fingerprints.js';

/** All that decides about the answer of a run, apart from the program. */
export interface Asked {
  /** With its recording. */
  readonly scenario: ResolvedScenario;
  readonly replication: number;
  /** What is observed, as plain data. Whoever answers differently has to ask differently. */
  readonly question: unknown;
  readonly plugIns?: {
    readonly choices: Choices;
    /** Of their code; undefined if it may do other things the next time. */
    readonly fingerprint: string | undefined;
  };
}

/** The address of an answer: 64 hexadecimal digits. Undefined if it must not be kept. */
export function keyOf({ scenario, replication, question, plugIns }: Asked): string | undefined {
  if (plugIns !== undefined && plugIns.fingerprint === undefined) return undefined;
  try {
    const parts = [
      programFingerprint(),
      understood(scenario, plugIns?.choices ?? SHIPPED_CHOICES),
      classifierOf(scenario),
      plugIns?.fingerprint,
      replication,
      question,
    ];
    return createHash('sha256').update(JSON.stringify(parts, exactly)).digest('hex');
  } catch {
    // Something cannot be read, is no plain data, or is too large for one string.
    return undefined;
  }
}

/** A scenario without what no run looks at, and with options as their values: `1s` and `1000ms` are the same, and so is a default. */
function understood(scenario: ResolvedScenario, choices: Choices): object {
  const { name, description, sweep, expect, workload, faults, client, ...rest } = scenario;
  const { balancer } = client;
  return {
    ...rest,
    workload: { ...workload, options: valuesOf(choices.workloads, workload.kind, workload.options) },
    faults: faults.map((fault) => ({ ...fault, options: valuesOf(choices.faults, fault.action, fault.options) })),
    client: { ...client, balancer: [balancer.name, valuesOf(choices.balancers, balancer.name, balancer.options)] },
  };
}

function valuesOf(choices: readonly NamedOptions[], name: string, written: WrittenOptions): object {
  const declared = choices.find((choice) => choice.name === name)?.options;
  return declared === undefined ? written : optionValues(declared, written);
}

/** The content of the model that a forecaster uses. */
function classifierOf({ client: { balancer } }: ResolvedScenario): string | undefined {
  if (balancer.name !== pickLeaderForecast.name) return undefined;
  const { model } = optionValues(FORECASTER_OPTIONS, balancer.options);
  return model === ORACLE ? undefined : modelText(model, [ORACLE]);
}

/** Tells apart what JSON would write alike. @throws for what cannot be compared by its content, such as a function */
function exactly(_: string, value: unknown): unknown {
  if (typeof value === 'number') return Number.isFinite(value) ? value : { number: String(value) };
  if (typeof value === 'function') throw new TypeError('expected plain data');
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  if (value instanceof Map || value instanceof Set) return { entries: [...value] };
  if (![Object.prototype, null].includes(Object.getPrototypeOf(value))) throw new TypeError('expected plain data');
  return value;
}
