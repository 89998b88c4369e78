/*
 * `etcdsim advise`: recommends changes to a cluster, each with the gain that the simulation expects. This file reads the options and
 * prints the advice.
 *
 * advise.ts first runs the scenario as it is (health.ts), and looks for a fix if it is unhealthy (diagnose.ts). It then tries other
 * timeouts (choose-timeouts.ts), and other leaders, endpoints and balancers (choose-placement.ts). rollout.ts simulates how a change
 * would be made, and report.ts words the result.
 */

import { dirname } from 'node:path';
import { stringify } from 'yaml';
import { closeInvariants } from '../../cli/assertions/open-checks.ts';
import type { OptionsOf } from '../../cli/command.ts';
import { settingsOf } from '../../cli/options.ts';
import { manifestJson } from '../../cli/output/manifest.ts';
import { printStderr } from '../../cli/output/output.ts';
import { filesFor } from '../../cli/output/report-file.ts';
import { Destination } from '../../cli/output/results.ts';
import { version } from '../../cli/package-info.ts';
import { loadScenario, readScenario } from '../../cli/scenario-file.ts';
import { interruption, type Session } from '../../cli/session.ts';
import { withStudy } from '../../cli/study.ts';
import { sectionsInOrderText } from '../../explain/report/section-text.ts';
import { toJson } from '../../report/json.ts';
import { colors } from '../../report/table.ts';
import type { Document } from '../../scenario/change.ts';
import { advise, advisedDocument, fixedDocument } from './advise.ts';
import type { adviseCommand } from './command.ts';
import { interimAdvice } from './interim.ts';
import { adviceReport } from './report.ts';
import { Runner } from './runner.ts';

export default async function giveAdvice(
  session: Session,
  name: string,
  options: OptionsOf<typeof adviseCommand>,
): Promise<void> {
  const destination = await Destination.of(options, { owner: 'advise', inputs: [name] });
  const source = readScenario(name);
  const valid = await loadScenario(source, { set: settingsOf(options), sweep: 'ignored' });
  const { scenario, plugIns, choices } = valid;
  const { goal, jobs } = options;
  if (scenario.faults.length > 0)
    printStderr("The scenario's faults are left out. Stalls among them count as stalls that the cluster has.");
  const document = valid.document as Document;
  closeInvariants(plugIns);
  const origin = { plugIns, fileName: source.shownAs, folder: dirname(source.path) };
  const advice = await withStudy(
    { jobs, plugIns, signal: interruption(session), counting: `runs of ${scenario.name}` },
    (study, { preview }) =>
      advise({ runner: new Runner(study, origin), document, choices, goal, observer: interimAdvice(preview) }),
  );
  const report = adviceReport(advice, { document, scenario });
  await destination.deliver({
    files: () => ({
      'advice.txt': sectionsInOrderText(report.sections, colors(false)),
      'advice.json': toJson(advice),
      'advised.yaml': stringify(advisedDocument(fixedDocument(document, advice.health), advice.changes)),
      'manifest.json': manifestJson('advice', { version: version(), seed: scenario.seed, goal, scenario: document }),
    }),
    report: async () => ({ ...report, ...(await filesFor(source, valid)) }),
    data: advice,
    text: (color) =>
      sectionsInOrderText(adviceReport(advice, { document, scenario }, { isBrief: true }).sections, color),
  });
}
