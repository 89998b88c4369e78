/*
 * The playground's chart of failed requests. In a recording, the `error` column has, for each request, an index into the texts of
 * `requests.errors`, or -1 if the request succeeded.
 */

import { sum } from 'd3-array';
import { countedIn } from '../../run/recording/counted.ts';
import type { Recording } from '../../run/recording/recording.ts';
import { countedInDigits } from '../../words/number.ts';
import type { Chart } from './chart.ts';
import { bucketFinder, rateText, stackedBars } from './rate-chart.ts';
import { barWidthSec, errorRates, totalRates } from './request-rates.ts';

/** Failed requests per second, by the moment at which their client gave up. */
export const errorChart: Chart = {
  name: 'errors',
  title: ({ summary }) => `Failed requests${summary.isApi ? ' to etcd' : ''} per second`,
  unit: '',
  byMember: undefined,
  height: 48,

  // The chart is shown by default (`first`) if at least 1 % of the requests failed, and otherwise on request (`more`).
  relevance({ recording }) {
    const failed = failureCount(recording);
    if (failed === 0) return 'none';
    return failed >= 0.01 * recording.requests.columns.error.length ? 'first' : 'more';
  },

  axisMax: ({ recording }, endSec) => Math.max(0, ...totalRates(errorRates(recording, barWidthSec(endSec)))),
  marks: ({ run, endSec }) => [
    stackedBars(
      errorRates(run.recording, barWidthSec(endSec)),
      run.recording.requests.errors.map(() => 'var(--trouble)'),
    ),
  ],

  summary({ recording }) {
    const kinds = recording.requests.errors.flatMap((text, kind) => {
      const count = failureCount(recording, (error) => error === kind);
      return count === 0 ? [] : `${count} with “${text}”`;
    });
    return `${countedInDigits(failureCount(recording), 'request')} failed: ${kinds.join(', ')}.`;
  },

  // Finds the tooltip for the bar under the pointer.
  finder({ run, ...scene }) {
    const { recording } = run;
    const widthSec = barWidthSec(scene.endSec);
    const rates = errorRates(recording, widthSec);
    return bucketFinder(rates, scene, (bucket) => {
      const parts = recording.requests.errors.flatMap((text, kind) => {
        const count = Math.round(rates.perSec[kind]![bucket]! * widthSec);
        return count > 0 ? [`${count} with “${text}”`] : [];
      });
      return parts.length > 0 ? parts.join(', ') : `${rateText(0)} failed`;
    });
  },
};

function failureCount(recording: Recording, isWanted = (error: number): boolean => error >= 0): number {
  const isCounted = countedIn(recording);
  return sum(recording.requests.columns.error, (error, row) => Number(isWanted(error) && isCounted(row)));
}
