import { countText } from '../../words/number.ts';
import type { AdviceObserver } from './advise.ts';
import { isHealthy } from './diagnose.ts';
import { fixText, runsText, symptomsText } from './health-section.ts';
import { afterAndBeforeText, shortName } from './report.ts';

/** Prints a progress line for each step of `advise`. No line recommends a change, since a later step may still rule it out. */
export function interimAdvice(show: (line: string) => void): AdviceObserver {
  return {
    observed(health) {
      const state = isHealthy(health)
        ? `stable leader, 0 of ${countText(health.requests)} requests failed`
        : symptomsText(health);
      show(`as it is, in ${runsText(health)}: ${state}`);
    },
    diagnosed(diagnosis) {
      if (diagnosis.status !== 'healthy') show(fixText(diagnosis));
    },
    tried(change) {
      const metric = change.measure === 'latency' ? 'mean latency' : 'time without a leader';
      show(`tried ${shortName(change)}: ${metric} ${afterAndBeforeText(change)}`);
    },
  };
}
