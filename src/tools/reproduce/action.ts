/*
 * `etcdsim reproduce`: compares the simulation with what was measured on real etcd and Kubernetes.
 *
 * A *suite* (suites/) declares runs, and the measured values that they should match. runner.ts simulates a suite, and judge.ts
 * checks each value against its tolerance. A value that is known to be off is listed as a *known miss* (known-misses.ts).
 */

import { join, resolve } from 'node:path';
import type { OutputFormat } from '../../cli/arguments.ts';
import type { OptionsOf } from '../../cli/command.ts';
import { EXIT, UsageError } from '../../cli/failure.ts';
import { checkFolder } from '../../cli/output/out-files.ts';
import { printStderr } from '../../cli/output/output.ts';
import { ReportFile } from '../../cli/output/report-file.ts';
import { OutFolder, printResults } from '../../cli/output/results.ts';
import { version } from '../../cli/package-info.ts';
import { type ProgressBar, withProgress } from '../../cli/progress.ts';
import type { Session } from '../../cli/session.ts';
import { nearest } from '../../engine/index.ts';
import { withExecutor } from '../../host/jobs/executor.ts';
import { renderTable } from '../../report/table.ts';
import type { reproduceCommand } from './command.ts';
import { reproduceCsv, suiteFiles } from './files.ts';
import { type AnySuite, runSuite, type SuiteOutcome, suites } from './index.ts';
import { reproduceReport } from './report.ts';
import { NEXT_STEPS } from './start-up.ts';
import { isAboutStartUp, reproduceText } from './text.ts';

export default async function reproduce(
  session: Session,
  names: readonly string[],
  options: OptionsOf<typeof reproduceCommand>,
): Promise<void> {
  const out = await OutFolder.at(options, { owner: 'reproduce', accumulates: true });
  const report = await ReportFile.at(options);
  if (options.list) {
    await printList(suites, options.format);
    return;
  }
  const chosen = choose(suites, names);
  await checkFolder('--reference (or ETCDSIM_REFERENCE)', options.reference);

  const results: SuiteOutcome[] = [];
  const reference = options.reference === undefined ? undefined : resolve(options.reference);
  const { jobs, replications } = options;
  await withExecutor({ threads: jobs }, async (executor) => {
    for (const suite of chosen) {
      const run = ({ update }: ProgressBar) =>
        runSuite(suite, { reference, executor, replications, onProgress: update });
      results.push(await withProgress(`runs of ${suite.name}`, run));
    }
  });

  // Write the files, print the results, and fail if a row is not accepted.
  const about = { version: version(), replications };
  const files = Object.assign({}, ...results.map((result) => suiteFiles(result, about)));
  await out.write(files);
  if (out.folder !== undefined) {
    for (const name of Object.keys(files)) if (name.endsWith('.svg')) printStderr(`figure: ${join(out.folder, name)}`);
  }
  if (options.format !== 'table') {
    for (const { suite, skipped } of results) if (skipped !== undefined) printStderr(`${suite}: skipped: ${skipped}`);
  }
  const rows = results.flatMap((result) => result.rows);
  if (!report?.isPrinted) {
    await printResults(options.format, {
      data: rows,
      csv: () => reproduceCsv(rows),
      text: (color) => reproduceText(results, color, { all: options.all === true }),
    });
  }
  if (report !== undefined) await report.write(reproduceReport(results));
  if (options.format === 'table' && isAboutStartUp(results)) printStderr(`\n${NEXT_STEPS}`);
  const accepted = rows.every(({ status }) => status === 'ok' || (status === 'known' && !options.strict));
  session.setExitCode(accepted ? EXIT.fine : EXIT.checkFailed);
}

function choose(suites: readonly AnySuite[], names: readonly string[]): readonly AnySuite[] {
  if (names.length === 0) return suites;
  const known = suites.map((suite) => suite.name);
  for (const name of names) {
    if (known.includes(name)) continue;
    const close = nearest(name, known);
    throw new UsageError(
      `no suite "${name}"`,
      close === undefined ? `the suites: ${known.join(', ')}` : `did you mean ${close}?`,
    );
  }
  return suites.filter((suite) => names.includes(suite.name));
}

async function printList(suites: readonly AnySuite[], format: OutputFormat): Promise<void> {
  const rows = suites.map(({ name, summary, reference }) => ({ name, summary, reference }));
  const body = rows.map(({ name, summary }) => [name, summary]);
  await printResults(format, {
    data: rows,
    text: (color) => `${renderTable({ head: ['suite', 'what it compares'], rows: body, right: [] }, color)}\n`,
  });
}
