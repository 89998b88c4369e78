import { join } from 'node:path';
import { skipAssertions } from '../../cli/assertions.js';
import type { OptionsOf } from '../../cli/command.js';
import { EXIT } from '../../cli/failure.js';
import { checkMetricNames } from '../../cli/metric-choice.js';
import { printStderr } from '../../cli/output.js';
import { version } from '../../cli/package-info.js';
import { ReportFile } from '../../cli/report-file.js';
import { OutFolder } from '../../cli/results.js';
import type { Session } from '../../cli/session.js';
import { programFingerprint } from '../../run/cache/fingerprints.js';
import { readPrecision } from '../../run/index.js';
import { plannedRuns } from '../../run/sweep/planned-runs.js';
import { balancerOptionIn } from '../../scenario/balancer-options.js';
import type { mergeCommand } from './command-merge.js';
import { buildText, uncheckedText } from './identity.js';
import { JOURNAL, SweepJournal } from './journal.js';
import { missingRuns, missingText } from './missing-runs.js';
import { joined, readParts } from './parts.js';
import { publish, RESULTS } from './publish.js';
import { fromCopy } from './scenario-copy.js';
import { checkDrawable, resolveView } from './view.js';

export default async function merge(
  session: Session,
  folders: readonly string[],
  options: OptionsOf<typeof mergeCommand>,
): Promise<void> {
  const out = await OutFolder.at(options.out);
  const report = await ReportFile.at(options);
  const { parts, folderProblems } = await readParts(folders, options.out);
  const { source: copy } = parts[0]!;
  const identity = { ...parts[0]!.identity, shard: undefined };
  if (identity.version !== version()) {
    printStderr(
      `warning: these shards were made by etcdsim ${identity.version}; version ${version()} may draw them differently`,
    );
  }
  const { source, valid: parsed } = await fromCopy(copy);
  // Up to 1.0.0, a --set of a balancer's option did not become an axis. Drop such axes unless the shards have them.
  const axes = parsed.scenario.sweep.axes.filter(
    ({ path, values }) =>
      values.length > 1 || !balancerOptionIn(path) || identity.axes.some((axis) => axis.path === path),
  );
  const valid = { ...parsed, scenario: { ...parsed.scenario, sweep: { ...parsed.scenario.sweep, axes } } };
  checkMetricNames(options.metrics, valid.described.length > 0);
  const results = joined(parts);
  const { sweep } = valid.scenario;
  const view = resolveView(sweep.axes, options);
  const plan = { replications: identity.replications, until: identity.until?.map(readPrecision) };
  const runsOf = (shard?: { readonly index: number; readonly of: number }) =>
    plannedRuns(sweep, { ...plan, shard }, results);
  const gaps = missingRuns(runsOf, results, parts);
  const unchecked = parts.length > 1 ? uncheckedText(identity) : undefined;
  if (unchecked !== undefined) printStderr(`warning: ${unchecked}`);
  for (const line of folderProblems) printStderr(`warning: ${line}`);
  for (const { folder, damaged } of parts) {
    for (const number of damaged) {
      const place = `${join(folder, JOURNAL)}:${number}`;
      printStderr(
        `warning: ${place}: expected the result of a run; the line is corrupt, so that run has to be repeated`,
      );
    }
  }
  if (gaps.missing > 0) {
    const { problem, commands } = missingText(gaps, parts);
    if (options.partial !== true) {
      const how = identity.origin?.build === programFingerprint() ? '' : ` with etcdsim ${buildText(identity)}`;
      printStderr(
        `error: ${problem}\nhint: run the missing shards${how}, then merge again; --partial shows the finished runs\n${commands}`,
      );
      session.setExitCode(EXIT.checkFailed);
      return;
    }
    printStderr(`warning: ${problem}`);
  }
  const cells = runsOf().flatMap(({ index }) => results.get(index) ?? []);
  checkDrawable(cells, view);
  const about = { view, source, valid, files: copy.files, identity, missing: gaps.missing };
  const journal =
    out.folder === undefined
      ? undefined
      : await SweepJournal.open(out.folder, { identity, source: copy, given: cells, results: RESULTS });
  try {
    await publish(cells, { ...about, journal, out, report, options });
    skipAssertions(valid, 'etcdsim sweep checks the runs of each shard');
  } finally {
    await journal?.close();
  }
}
