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
import { closeInvariants } from '../../cli/assertions/open-checks.js';
import type { OptionsOf } from '../../cli/command.js';
import { settingsOf } from '../../cli/options.js';
import { manifestJson } from '../../cli/output/manifest.js';
import { printStderr } from '../../cli/output/output.js';
import { filesFor } from '../../cli/output/report-file.js';
import { Destination } from '../../cli/output/results.js';
import { version } from '../../cli/package-info.js';
import { loadScenario, readScenario } from '../../cli/scenario-file.js';
import { interruption, type Session } from '../../cli/session.js';
import { withStudy } from '../../cli/study.js';
import { sectionsInOrderText } from '../../explain/report/section-text.js';
import { toJson } from '../../report/json.js';
import { colors } from '../../report/table.js';
import type { Document } from '../../scenario/change.js';
import { advise, advisedDocument, fixedDocument } from './advise.js';
import type { adviseCommand } from './command.js';
import { interimAdvice } from './interim.js';
import { adviceReport } from './report.js';
import { Runner } from './runner.js';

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
