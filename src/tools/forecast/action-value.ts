import type { OptionsOf } from '../../cli/command.js';
import { UsageError } from '../../cli/failure.js';
import { manifestJson } from '../../cli/manifest.js';
import { settingsOf } from '../../cli/options.js';
import { printText } from '../../cli/output.js';
import { withProgress } from '../../cli/progress.js';
import { filesFor, ReportFile } from '../../cli/report-file.js';
import { OutFolder } from '../../cli/results.js';
import { loadScenario, readScenario } from '../../cli/scenario-file.js';
import { interruption, type Session } from '../../cli/session.js';
import { prepareSweep, sweepManifest } from '../../cli/whole-sweep.js';
import { differenceCsv } from '../../report/difference-text.js';
import { figureSvg } from '../../report/figure.js';
import { readTogether } from '../../run/index.js';
import { pairedDifferences } from '../../run/sweep/paired-differences.js';
import { runSweep } from '../../run/sweep/sweep.js';
import type { SweepAxis } from '../../scenario/config.js';
import type { valueCommand } from './command-value.js';
import { policyLabel, regimeOf, trafficOf } from './labels.js';
import { BESIDE, COSTS, cellsOf } from './value.js';
import { valueReport } from './value-report.js';
import { lengthFigure, valueText } from './value-text.js';

const POLICY_AXIS = 'client.balancer';
const ALLOWED_AXES = [POLICY_AXIS, 'faults', 'workload'];

/** `etcdsim forecast value`: sweeps a scenario, and reports where each balancer policy does better or worse than the baseline. */
export default async function value(
  session: Session,
  name: string,
  options: OptionsOf<typeof valueCommand>,
): Promise<void> {
  const out = await OutFolder.at(options, { owner: 'forecast-value' });
  const reportFile = await ReportFile.at(options);
  const { baseline } = options;
  const source = readScenario(name);
  const valid = await loadScenario(source, { set: settingsOf(options) });
  const { scenario } = valid;
  const policies = scenario.sweep.axes.find(({ path }) => path === POLICY_AXIS)?.values ?? [];
  if (!policies.includes(baseline)) {
    throw new UsageError(
      `--baseline ${baseline}: not among ${scenario.name}'s policies: ${policies.join(', ') || 'it has none'}`,
      `write sweep: {axes: {${POLICY_AXIS}: [${baseline}, ...]}}`,
    );
  }
  const replications = options.replications ?? scenario.sweep.replications;
  checkComparable(scenario.name, scenario.sweep.axes, replications);
  const sweep = { ...(await prepareSweep(source, valid, options.jobs)), replications, signal: interruption(session) };
  const { cells, rows: metricRows } = await withProgress(`runs of ${scenario.name}`, ({ update }) =>
    runSweep({ ...sweep, onProgress: update }),
  );
  const comparison = { axis: POLICY_AXIS, baseline, metrics: Object.keys({ ...COSTS, ...BESIDE }) };
  // `readTogether` widens the confidence intervals for multiple comparisons.
  const rows = readTogether(pairedDifferences(scenario.name, cells, comparison));
  const accuracies = metricRows
    .filter(({ metric }) => metric === 'forecast_right')
    .map(({ cell: { [POLICY_AXIS]: value = '', ...cell }, mean }) => ({ cell, value, mean }));
  const report = { baseline: policyLabel(baseline), cells: cellsOf(rows, accuracies) };
  const text = valueText(report);
  const figure = lengthFigure(report);
  await out.write({
    'answer.md': text,
    'differences.csv': differenceCsv(rows, comparison),
    ...(figure === undefined ? {} : { 'by-length.svg': figureSvg(figure) }),
    'manifest.json': manifestJson('forecast-value', sweepManifest(valid, replications)),
  });
  if (reportFile !== undefined) {
    const answer = valueReport(report, { text: source.text, set: valid.set });
    await reportFile.write({ ...answer, ...(await filesFor(source, valid)) });
  }
  if (!reportFile?.isPrinted) await printText(text);
}

/** @throws UsageError if the answer could not describe the sweep, or has nothing to compare */
function checkComparable(name: string, axes: readonly SweepAxis[], replications: number): void {
  const other = axes.find(({ path }) => !ALLOWED_AXES.includes(path));
  if (other !== undefined) {
    throw new UsageError(
      `axis ${other.path}: expected only ${ALLOWED_AXES.join(', ')}`,
      'etcdsim compare takes any axes',
    );
  }
  const valuesOf = (path: string) => axes.find((axis) => axis.path === path)?.values ?? [];
  if (valuesOf('faults').length === 0) {
    throw new UsageError(`${name}: expected an axis faults, found none`, 'write sweep: {axes: {faults: [[], [...]]}}');
  }
  if (valuesOf(POLICY_AXIS).length < 2) {
    throw new UsageError(`axis ${POLICY_AXIS}: expected another policy besides the baseline, found none`);
  }
  if (replications < 2) {
    throw new UsageError('--replications 1: expected at least 2', 'one pair gives no confidence interval');
  }
  const labels = {
    [POLICY_AXIS]: valuesOf(POLICY_AXIS).map(policyLabel),
    faults: valuesOf('faults').map((value) => regimeOf(value).label),
    workload: valuesOf('workload').map(trafficOf),
  };
  for (const [path, own] of Object.entries(labels)) {
    const duplicate = own.find((label, i) => own.indexOf(label) < i);
    if (duplicate === undefined) continue;
    const message = `axis ${path}: two values would both be called "${duplicate}" in the summary`;
    throw new UsageError(message, 'leave one of them out');
  }
}
