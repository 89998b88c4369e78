import { sum } from 'd3-array';
import type { Recording } from '../../run/recording/recording.js';
import type { Chart } from './chart.js';
import { rateText, stackedBars, stretchFinder } from './rate-chart.js';
import { barWidthS, errorRates, totalRates } from './request-rates.js';

/** Failed requests per second, by the moment at which their client gave up. */
export const errorChart: Chart = {
  name: 'errors',
  title: 'Failed requests per second',
  unit: '',
  byMember: undefined,
  height: 48,

  relevance({ recording }) {
    const failed = failures(recording);
    if (failed === 0) return 'none';
    return failed >= 0.01 * recording.requests.columns.error.length ? 'first' : 'more';
  },

  highest: ({ recording }, endS) => Math.max(0, ...totalRates(errorRates(recording, barWidthS(endS)))),
  marks: ({ run, endS }) => [
    stackedBars(
      errorRates(run.recording, barWidthS(endS)),
      run.recording.requests.errors.map(() => 'var(--trouble)'),
    ),
  ],

  summary({ recording }) {
    const { error } = recording.requests.columns;
    const kinds = recording.requests.errors.map((text, kind) => {
      const count = sum(error, (each) => Number(each === kind));
      return `${count} with “${text}”`;
    });
    return `${failures(recording)} requests failed: ${kinds.join(', ')}.`;
  },

  finder({ run, ...scene }) {
    const { recording } = run;
    const widthS = barWidthS(scene.endS);
    const rates = errorRates(recording, widthS);
    return stretchFinder(rates, scene, (place) => {
      const parts = recording.requests.errors.flatMap((text, kind) => {
        const count = Math.round(rates.perS[kind]![place]! * widthS);
        return count > 0 ? [`${count} with “${text}”`] : [];
      });
      return parts.length > 0 ? parts.join(', ') : `${rateText(0)} failed`;
    });
  },
};

function failures({ requests }: Recording): number {
  return sum(requests.columns.error, (error) => Number(error >= 0));
}
