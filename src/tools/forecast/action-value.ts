/*
 * `etcdsim forecast value`: measures what clients gain from a balancer that detects a degraded leader and moves the leadership.
 *
 * One axis of the sweep lists the balancer *policies*, and the *baseline* is the policy that the others are compared with.
 */

import { BALANCER_AXIS } from '../../analysis/sweep/baseline.ts';
import type { OptionsOf } from '../../cli/command.ts';
import { UsageError } from '../../cli/failure.ts';
import { settingsOf } from '../../cli/options.ts';
import { manifestJson } from '../../cli/output/manifest.ts';
import { filesFor, ReportFile } from '../../cli/output/report-file.ts';
import { OutFolder, printResults } from '../../cli/output/results.ts';
import { withProgress } from '../../cli/progress.ts';
import { loadScenario, readScenario } from '../../cli/scenario-file.ts';
import { interruption, type Session } from '../../cli/session.ts';
import { prepareSweep, sweepManifest, sweptScenario } from '../../cli/whole-sweep.ts';
import { sectionsMarkdown, sectionsText } from '../../explain/report/section-text.ts';
import { differenceCsv } from '../../explain/sweep/difference-text.ts';
import { runSweep } from '../../host/jobs/sweep.ts';
import { figureSvg } from '../../report/figures/figure.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';
import type { valueCommand } from './command-value.ts';
import { comparePolicies } from './value.ts';
import { valueReport } from './value-report.ts';

/** Runs the sweep, and reports where each policy does better or worse than the baseline. */
export default async function value(
  session: Session,
  name: string,
  options: OptionsOf<typeof valueCommand>,
): Promise<void> {
  const out = await OutFolder.at(options, { owner: 'forecast-value' });
  const reportFile = await ReportFile.at(options);
  const { baseline } = options;
  const source = readScenario(name);
  const valid = await loadScenario(source, { set: settingsOf(options), runsOnlyCells: true });
  const { scenario } = valid;
  const replications = options.replications ?? scenario.sweep.replications;
  checkComparable(scenario, baseline, replications);

  const sweep = { ...(await prepareSweep(source, valid, options.jobs)), replications, signal: interruption(session) };
  const { cells } = await withProgress(`runs of ${scenario.name}`, ({ update }) =>
    runSweep({ ...sweep, onProgress: update }),
  );
  const swept = sweptScenario(source, valid, cells);
  const comparison = comparePolicies(swept, baseline);
  const report = valueReport(comparison, swept);

  const sections = report.sections.filter(({ isFolded }) => !isFolded);
  const { figure } = sections[0]!;
  await out.write({
    'answer.md': sectionsMarkdown(sections),
    'differences.csv': differenceCsv(comparison.differences, { axis: BALANCER_AXIS, baseline }),
    ...(figure === undefined ? {} : { 'by-length.svg': figureSvg(figure) }),
    'manifest.json': manifestJson('forecast-value', sweepManifest(valid, replications)),
  });
  await reportFile?.write({ ...report, ...(await filesFor(source, valid)) });
  if (reportFile?.isPrinted) return;
  // A terminal shows no questions, so a section without an answer is headed by its question instead.
  const headed = sections.map((section) => ({ ...section, answer: section.answer || section.question.join('') }));
  await printResults('table', { data: comparison.differences, text: (color) => sectionsText(headed, color) });
}

/** @throws UsageError if the sweep has nothing to compare */
function checkComparable({ name, sweep }: ResolvedScenario, baseline: string, replications: number): void {
  const policies = sweep.axes.find(({ path }) => path === BALANCER_AXIS)?.values ?? [];
  if (!policies.includes(baseline)) {
    throw new UsageError(
      `--baseline ${baseline}: not among ${name}'s policies: ${policies.join(', ') || 'it has none'}`,
      `write sweep: {axes: {${BALANCER_AXIS}: [${baseline}, ...]}}`,
    );
  }
  if (policies.length < 2) {
    throw new UsageError(`axis ${BALANCER_AXIS}: expected another policy besides the baseline, found none`);
  }
  if (replications < 2) {
    throw new UsageError('--replications 1: expected at least 2', 'one pair gives no confidence interval');
  }
}
