/* The data that is embedded in an HTML report, from which the playground (etcdsim's browser app) opens the report's runs. */

import type { Findings } from '../../analysis/judging/experiments/findings.ts';
import type { RunResult } from '../../run/result.ts';
import type { RunSummary } from '../../run/summary/summary.ts';
import type { Setting } from '../../scenario/settings.ts';
import type { Counterexample } from '../../search/counterexample.ts';
import type { EmbeddedPlugIn } from '../plug-in-module.ts';

/** The element that holds the content of a report, as JSON. */
export const CONTENT_ID = 'etcdsim-report';
/** The element that holds the static HTML, which is readable without JavaScript. */
export const REPORT_ID = 'report';

/** What a report contains besides the playground's code: everything needed to reproduce its runs. */
export interface ReportContent {
  /** The version of etcdsim that made it. */
  readonly version: string;
  /** Names the build of etcdsim that simulated the reported values, if they are stored results of another build than `version`. */
  readonly otherBuild?: string | undefined;
  /** The texts of the scenarios. */
  readonly scenarios: readonly string[];
  readonly runs: readonly ReportedRun[];
  /** The contents of the recordings and classifiers that the scenarios refer to, by the file name that the scenario uses. */
  readonly files: Readonly<Record<string, string>>;
  /** The balancers, workloads, faults and invariants that are not etcdsim's own. */
  readonly plugIns: readonly EmbeddedPlugIn[];
  /** Whether the report is about its only run, which then opens at once; otherwise it opens with its table. */
  readonly isOneRun: boolean;
}

/** A run that the page can repeat. */
export type ReportedRun = ScenarioRun | { readonly counterexample: Counterexample };

export interface ScenarioRun {
  /** Index into `scenarios`. */
  readonly scenario: number;
  /** What differs from that scenario. */
  readonly set: readonly Setting[];
  /** Selects the run's random numbers; default: 0. */
  readonly replication?: number | undefined;
  /** One line for each assertion that the run has failed, which the playground shows above the run. */
  readonly failures?: readonly string[] | undefined;
  /** Which faults caused the run's outages and other damage, so that the playground need not rerun it to find out. */
  readonly findings?: Findings | undefined;
  /** The recording of a long run, which is simulated again only on request. */
  readonly recorded?: RecordedRun | undefined;
}

/** The stored outcome of a run. */
export interface RecordedRun {
  readonly result: RunResult;
  readonly summary: RunSummary;
  readonly events: number;
  readonly tookMs: number;
  /** A `Recording`, encoded by `packForReport`. */
  readonly packed: string;
}
