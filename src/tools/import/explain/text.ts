import { millisecondsText } from '../../../words/duration.ts';
import { whatWasRead } from '../imported.ts';
import type { MeasuredMember } from '../members.ts';
import { leaderChangeCount } from './causes/elections.ts';
import type { Diagnosis } from './diagnosis.ts';
import type { MetricsDiagnosis } from './explain.ts';
import type { ClusterIndicators } from './indicators.ts';

/** How many causes are named besides the most likely one. */
const MAX_FURTHER_CAUSES = 3;

/**
 * The diagnosis from metrics, in about a dozen lines.
 *
 * @param others the diagnosis from logs and statuses, which can veto "nothing is wrong" and the advice
 */
export function explanationText(
  explanation: MetricsDiagnosis,
  members: readonly MeasuredMember[],
  others?: Diagnosis,
): string {
  const opening = `In ${whatWasRead(members)}`;
  switch (explanation.kind) {
    case 'no-metrics':
      return "These sources show nothing about the cluster's health. Add the members' logs, or two scrapes of every member, a minute apart.\n";
    case 'healthy':
      return `${opening}, ${others?.isQuiet === false ? 'requests were not slow' : 'nothing is wrong'}: ${keyMetricsText(explanation.indicators)}.\n`;
    case 'unsettled':
      return [
        `${opening}, the average request was fast, but there are warning signs:`,
        '',
        ...explanation.signs.map(({ seen }) => `  - ${seen}`),
        '',
        ...explanation.signs.map(({ ask }) => ask),
        'Prometheus shows when it happens: --prometheus ADDRESS --range 24h. A scrape of every member shows where.',
        '',
      ].join('\n');
    case 'unknown':
      return [
        `${opening}, requests take about ${millisecondsText(explanation.waitMs)} longer than they should, and no cause that import knows explains it.`,
        `It is not the disks, the RTTs or the quota: ${keyMetricsText(explanation.indicators)}.`,
        "Compare two scrapes of every member while it happens, and look at the members' logs.",
        '',
      ].join('\n');
    case 'found': {
      const [first, ...more] = explanation.findings;
      const givesAdvice = !others?.findings.some(({ endangersData }) => endangersData);
      // Curing a root cause may not be enough, so a cause that follows its root cause keeps its strongest evidence and its remedy.
      const further = more.slice(0, MAX_FURTHER_CAUSES).flatMap(({ what, evidence, helps, rootCause }) => {
        const details = rootCause === undefined ? [] : [...evidence.slice(0, 1), ...(givesAdvice ? [helps] : [])];
        return [`Also: ${what}`, ...details.map((each) => `  - ${each}`)];
      });
      return [
        `${opening}, this is the most likely cause of trouble:`,
        '',
        first.what,
        ...first.evidence.map((each) => `  - ${each}`),
        '',
        ...(givesAdvice ? [`What helps: ${first.helps}`] : []),
        ...further,
        `To see it happen: etcdsim run incidents/${first.name}`,
        '',
      ].join('\n');
    }
  }
}

/** A clause with the leader changes and the worst fsync p99. */
function keyMetricsText(cluster: ClusterIndicators): string {
  const { members } = cluster;
  const slowest = Math.max(...members.map(({ fsync }) => fsync.p99Ms));
  const changes = leaderChangeCount(cluster);
  const leader =
    changes === 0 ? 'the leader stayed' : `the leader changed ${changes === 1 ? 'once' : `${changes} times`}`;
  return `${leader}, and the p99 of fsyncs is up to ${millisecondsText(slowest)}`;
}
