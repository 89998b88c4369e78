/*
 * `etcdsim drill`: shows what the clients of a cluster would see of standard failures, such as a leader crash. analysis/drills/ defines
 * and measures these failures.
 *
 * This file runs them. summary.ts reduces the replications of each failure to one row, verdict.ts words the conclusion, and
 * report.ts and figures.ts present it.
 */

import { drills, drillsNamed, prepareForDrills } from '../../analysis/drills/index.ts';
import {
  assertionsOf,
  checkAssertions,
  checkJunit,
  conclude,
  withAssertions,
} from '../../cli/assertions/assertions.ts';
import { addDrillRepetition, drillScope, runsToJudge } from '../../cli/assertions/drill-assertions.ts';
import type { OptionsOf } from '../../cli/command.ts';
import { checkRates, withDowntime } from '../../cli/downtime.ts';
import { settingsOf } from '../../cli/options.ts';
import { manifestJson } from '../../cli/output/manifest.ts';
import { printStderr } from '../../cli/output/output.ts';
import { filesFor } from '../../cli/output/report-file.ts';
import { Destination } from '../../cli/output/results.ts';
import { version } from '../../cli/package-info.ts';
import { jobOf, loadScenario, readScenario } from '../../cli/scenario-file.ts';
import { interruption, type Session } from '../../cli/session.ts';
import { withStudy } from '../../cli/study.ts';
import { sectionsText } from '../../explain/report/section-text.ts';
import { drillNotesOf, firstReplications } from '../../host/jobs/study.ts';
import { figureSvg, paperSvg } from '../../report/figures/figure.ts';
import { toJson } from '../../report/json.ts';
import { colors } from '../../report/table.ts';
import type { drillCommand } from './command.ts';
import { drillFigure, drillPaperFigure } from './figures.ts';
import { drillReport } from './report.ts';
import { drillCsv, summaryOf } from './summary.ts';

/** Runs a scenario under each drill (a standard failure, such as a leader crash), and reports the impact on clients. */
export default async function drill(
  session: Session,
  name: string,
  options: OptionsOf<typeof drillCommand>,
): Promise<void> {
  const destination = await Destination.of(options, { owner: 'drill', inputs: [name] });
  const source = readScenario(name);
  const valid = await loadScenario(source, { set: settingsOf(options), sweep: 'ignored' });

  // Validate the options and assertions before anything runs.
  await checkJunit(options);
  const { replications, jobs } = options;
  const failures = options.failures === undefined ? drills : drillsNamed(options.failures);
  const job = jobOf(source, valid);
  const variant = { ...job, choices: valid.choices };
  await checkRates(options.failureRate ?? [], valid, failures);
  const assertions = await assertionsOf(valid, options, { scope: drillScope(failures, prepareForDrills(variant)) });

  // Run each failure, and summarize its replications.
  const drilled = { source, valid, cell: {} };
  const [runs] = await withStudy(
    { jobs, plugIns: job.plugIns, signal: interruption(session), counting: 'runs' },
    (study) =>
      study.run([variant], { replications: firstReplications(replications), drills: failures, onlyDrills: true }),
  ).catch(async (error: unknown) => {
    throw await addDrillRepetition(error, [drilled], failures);
  });
  const output = runs!.drills!;
  const rows = output.rows.map(summaryOf);
  // JSON and CSV have no place for the notes below the table.
  if (options.format !== 'table') for (const note of drillNotesOf(output)) printStderr(note);
  const baseReport = drillReport(job.text, output);
  // With --failure-rate, this adds an estimate of the downtime.
  const { report, files } = withDowntime(baseReport, [{ name: valid.scenario.name, drills: output }], options);
  const outcomes = [await checkAssertions(valid.scenario.name, assertions, runsToJudge(drilled, runs!), options)];
  await destination.deliver({
    files: () => ({
      ...files,
      'drill.txt': sectionsText(report.sections, colors(false)),
      'drill.csv': drillCsv(rows),
      'drill.json': toJson(rows),
      ...(rows.length > 0 && {
        'drill.svg': figureSvg(drillFigure(output, baseReport.sections[0]!.answer)),
        'paper.svg': paperSvg(drillPaperFigure(rows)),
      }),
      'manifest.json': manifestJson('drill', {
        version: version(),
        seed: output.drilled.scenario.seed,
        replications,
        failures: output.rows.map(({ plan }) => ({ name: plan.drill, set: plan.set })),
        scenario: valid.document,
      }),
    }),
    report: async () => withAssertions({ ...report, ...(await filesFor(source, valid)) }, outcomes),
    data: rows,
    csv: () => drillCsv(rows),
    text: (color) => sectionsText(report.sections, color),
  });
  await conclude(session, outcomes, options);
}
