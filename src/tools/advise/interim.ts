import { countText } from '../../words/number.js';
import type { AdviceObserver } from './advise.js';
import { isHealthy } from './diagnose.js';
import { fixText, runsText, symptomsText } from './health-section.js';
import { afterAndBeforeText, shortName } from './report.js';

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
