/*
 * Implements `--failure-rate`: estimates the minutes per year without writes, from how often members and zones fail.
 *
 * A *drill* runs the scenario with one standard failure, and its *impact* says how long writes stopped. A *variant* is a plug-in
 * that changes Raft, possibly its quorums. analysis/drills/downtime.ts does the calculation; this file checks its input and words its
 * result.
 */

import { componentsOf, type Downtime, downtimeOf, type FailureRate } from '../analysis/drills/downtime.ts';
import type { Drill } from '../analysis/drills/index.ts';
import type { ReportOfCommand } from '../explain/report/document.ts';
import type { ReportSection } from '../explain/report/section.ts';
import { inspectQuorums } from '../host/jobs/majority-quorums.ts';
import type { DrillOutput } from '../host/jobs/study.ts';
import { toJson } from '../report/json.ts';
import { significantDigitsText } from '../report/numbers.ts';
import { spanText } from '../words/duration.ts';
import { listed, sentences } from '../words/list.ts';
import { UsageError } from './failure.ts';
import { printStderr } from './output/output.ts';
import type { ValidScenario } from './scenario-file.ts';

/** The drill (a run with a standard failure injected) that measures the failover after each kind of failure. */
const DRILLS = { member: 'leader-dies', zone: 'zone-gone' } as const;
/** Maximum number of members and zones, since every combination of failures is enumerated. */
const MAX_COMPONENTS = 18;

type RatedScenario = Pick<ValidScenario, 'scenario' | 'plugIns'>;

/** @throws UsageError if the rates do not fit a scenario or the chosen drills; before any work is done */
export async function checkRates(
  rates: readonly FailureRate[],
  valid: RatedScenario,
  failures: readonly Drill[],
): Promise<void> {
  const { scenario } = valid;
  const components = componentsOf(scenario, rates);
  for (const { kind } of rates) {
    if (!failures.some(({ name }) => name === DRILLS[kind]))
      throw new UsageError(
        `--failure-rate ${kind}: expected the drill ${DRILLS[kind]}`,
        'add it to the drills that are run',
      );
    if (!components.some((each) => each.kind === kind))
      throw new UsageError(
        `--failure-rate zone: expected zones in ${scenario.name}, found none`,
        'set network.zones.spread',
      );
  }
  if (components.length > MAX_COMPONENTS)
    throw new UsageError(
      `--failure-rate: expected at most ${MAX_COMPONENTS} members and zones, found ${components.length}`,
    );
  if (rates.length > 0) await checkQuorums(valid);
}

/** @throws UsageError unless the quorums are majorities, as the calculation assumes */
async function checkQuorums({ scenario: { cluster }, plugIns }: RatedScenario): Promise<void> {
  const { variant } = cluster;
  if (variant === undefined) return;
  const voters = cluster.members.filter(({ spare }) => !spare).map(({ name }) => name);
  const decision = await inspectQuorums({ files: plugIns, variant, voters });
  if (decision !== undefined)
    throw new UsageError(
      `--failure-rate: expected a cluster in which any majority can write, but the variant ${variant.name} replaces ${decision}`,
      'leave out --failure-rate; the drills two-members-down and majority-lost show what the variant survives',
    );
}

/** One of the compared cluster designs, with the results of its drills. */
interface DrilledDesign {
  readonly name: string;
  readonly drills: DrillOutput;
}

interface WithDowntime {
  readonly report: ReportOfCommand;
  readonly files: Readonly<Record<string, string>>;
}

/**
 * With `--failure-rate`, adds the expected minutes without writes per year to a report. JSON and CSV output has no place for
 * them, so with those formats they go to stderr.
 */
export function withDowntime(
  report: ReportOfCommand,
  designs: readonly DrilledDesign[],
  { failureRate: rates, format }: { readonly failureRate?: readonly FailureRate[]; readonly format: string },
): WithDowntime {
  if (rates === undefined) return { report, files: {} };

  // Compute each design's downtime from the impacts in all runs of its drills.
  const downtimes = designs.map(({ name, drills: { drilled, rows } }) => {
    const impacts = (kind: FailureRate['kind']) =>
      rows.find(({ plan }) => plan.drill === DRILLS[kind])!.seen.map(({ impact }) => impact);
    if (impacts(rates[0]!.kind).some(({ withoutWritesSec }) => withoutWritesSec === undefined))
      throw new UsageError(`--failure-rate: expected a workload that writes, but ${name} only reads`);
    return { name, ...downtimeOf(drilled.scenario, rates, impacts) };
  });

  // Build a table with one column per design. Rows without any downtime are left out.
  const minutesText = (minutes: number): string => significantDigitsText(Number(minutes.toPrecision(2)), 2);
  const row = (name: string, minutesOf: (downtime: Downtime) => number | undefined) =>
    downtimes.some(minutesOf) ? { cells: [name, ...downtimes.map((each) => minutesText(minutesOf(each) ?? 0))] } : [];
  const rateTexts = rates.map(
    ({ kind, perYear, repairSec }) => `each ${kind} fails ${perYear} times per year, for ${spanText(repairSec)}`,
  );
  const totals = downtimes.map(
    ({ name, total, isUpperBound }) =>
      `${isUpperBound ? 'at most ' : ''}${minutesText(total)} min${downtimes.length > 1 ? ` with ${name}` : ''}`,
  );
  const section: ReportSection = {
    question: ['For how many minutes per year are writes unavailable?'],
    answer: `Time without writes per year: ${listed(totals)}.`,
    reason: sentences(
      `With your rates: ${rateTexts.join('; ')}.`,
      downtimes.some(({ isUpperBound }) => isUpperBound)
        ? 'An upper bound charges the whole repair for a client that was still without writes at the end of its drill.'
        : '',
    ),
    table: {
      head: ['minutes per year', ...downtimes.map(({ name }) => name)],
      rows: [
        ...rates.flatMap(({ kind }) => [
          row(`failover after the loss of a ${kind}`, ({ failover }) => failover[kind]),
          row(`loss of a ${kind}, until its repair`, ({ untilRepair }) => untilRepair[kind]),
        ]),
        row('second failure during a repair', ({ overlapping }) => overlapping),
        row('total', ({ total }) => total),
      ].flat(),
    },
    notes: ['Assumed: failures are independent. Requests that fail while others succeed do not count.'],
  };
  if (format !== 'table') printStderr(`${section.answer} ${section.reason}`);
  return {
    report: { ...report, sections: [section, ...report.sections] },
    files: { 'downtime.json': toJson({ rates, minutesPerYear: downtimes }) },
  };
}
