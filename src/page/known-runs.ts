/*
 * The page's in-memory cache of simulation results. Runs are deterministic, so the settings and the replication number
 * (which selects the random numbers) identify a run. A run is cached with its *recording*, the events that playback and
 * charts need, or with its metrics only.
 */
import { LRUCache } from 'lru-cache';
import { type NamedOptions, optionValues, type WrittenOptions } from '../engine/index.ts';
import { NO_SUMMARY } from '../run/summary/summary.ts';
import { type ResolvedScenario, SHIPPED_CHOICES } from '../scenario/index.ts';
import type { RunReply } from './simulate.ts';

export type FinishedRun = Extract<RunReply, { kind: 'ran' }>;

/** A scenario without errors. */
export interface PlayableScenario {
  /** As YAML. */
  readonly text: string;
  readonly settings: ResolvedScenario;
  /** The scenario as it is written, as plain data. */
  readonly data: unknown;
}

/** One run of a scenario. */
export interface WantedRun {
  readonly scenario: PlayableScenario;
  readonly replication: number;
  /** Whether the run needs a recording; otherwise only its metrics are needed. */
  readonly record: boolean;
}

type RunMetrics = Pick<FinishedRun, 'result' | 'events'>;

export interface Limits {
  readonly recordedBytes: number;
  readonly metricsBytes: number;
}

/** Cache limits that fit a phone: about a hundred runs of the default scenario, with their replications. */
const LIMITS: Limits = { recordedBytes: 128e6, metricsBytes: 16e6 };

/** Two LRU caches: metrics are kept apart from recordings, so that one large recording does not evict hundreds of results. */
export class RunCache {
  private readonly recorded: LRUCache<string, FinishedRun>;
  /** All replications of a scenario share one entry, because a key takes more memory than the metrics of a run. */
  private readonly metrics: LRUCache<string, Readonly<Record<number, RunMetrics>>>;

  constructor({ recordedBytes, metricsBytes }: Limits = LIMITS) {
    const sizeCalculation = (kept: unknown, key: string): number => bytesOf(kept) + bytesOf(key);
    this.recorded = new LRUCache<string, FinishedRun>({ maxSize: recordedBytes, sizeCalculation });
    this.metrics = new LRUCache<string, Readonly<Record<number, RunMetrics>>>({
      maxSize: metricsBytes,
      sizeCalculation,
    });
  }

  /** The estimated size of both caches. */
  get bytes(): number {
    return this.recorded.calculatedSize + this.metrics.calculatedSize;
  }

  find(wanted: WantedRun): FinishedRun | undefined {
    const { scenario, replication, record } = wanted;
    if (record) {
      const run = this.recorded.get(keyOf(wanted));
      return run && relabelled(run, scenario);
    }
    const cached = this.metrics.get(keyOf({ scenario, replication: 0 }))?.[replication];
    return (
      cached &&
      relabelled(
        { ...cached, kind: 'ran', settings: scenario.settings, summary: NO_SUMMARY, recording: undefined },
        scenario,
      )
    );
  }

  keep(wanted: WantedRun, run: FinishedRun): void {
    if (wanted.record) this.recorded.set(keyOf(wanted), run);
    const { metrics, manifest } = run.result;
    const result = { metrics, members: [], series: [], timeline: [], manifest: { ...manifest, scenario: null } };
    const key = keyOf({ scenario: wanted.scenario, replication: 0 });
    this.metrics.set(key, { ...this.metrics.get(key), [wanted.replication]: { result, events: run.events } });
  }
}

/** The cache key: everything that affects the run. Names, comments, sweeps, assertions and the spelling of values do not. */
export function keyOf({ scenario, replication }: Pick<WantedRun, 'scenario' | 'replication'>): string {
  const { name, description, sweep, expect, workload, client, faults, ...others } = scenario.settings;
  const { workloads, balancers, faults: knownFaults } = SHIPPED_CHOICES;
  const normalized = [
    replication,
    others,
    { ...workload, options: valuesOf(workloads, workload.kind, workload.options) },
    { ...client, balancer: [client.balancer.name, valuesOf(balancers, client.balancer.name, client.balancer.options)] },
    faults.map((fault) => ({ ...fault, options: valuesOf(knownFaults, fault.action, fault.options) })),
  ];
  // JSON would write infinity as null.
  return JSON.stringify(normalized, (_, value: unknown) => (value === Number.POSITIVE_INFINITY ? 'infinite' : value));
}

/** The parsed values of options. A plug-in's options are not declared in `choices`, and stay as they are written. */
function valuesOf(choices: readonly NamedOptions[], name: string, written: WrittenOptions): unknown {
  const declared = choices.find((choice) => choice.name === name)?.options;
  return declared === undefined ? written : optionValues(declared, written);
}

/** A run with the name and the wording of another scenario that has the same key. */
export function relabelled(run: FinishedRun, { settings, data }: PlayableScenario): FinishedRun {
  return {
    ...run,
    settings: { ...settings, workload: { ...run.settings.workload, ...settings.workload } },
    result: { ...run.result, manifest: { ...run.result.manifest, scenario: data } },
  };
}

const BYTES_PER_OBJECT = 32;
const BYTES_PER_VALUE = 16;

/** Estimates the memory that a value takes, erring on the high side. */
function bytesOf(value: unknown): number {
  if (typeof value === 'string') return BYTES_PER_VALUE + 2 * value.length;
  if (typeof value !== 'object' || value === null) return BYTES_PER_VALUE;
  if (ArrayBuffer.isView(value)) return BYTES_PER_OBJECT + value.buffer.byteLength;
  let bytes = BYTES_PER_OBJECT;
  for (const each of Array.isArray(value) ? value : Object.values(value)) bytes += bytesOf(each);
  return bytes;
}
