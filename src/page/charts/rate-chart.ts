import { rectY } from '@observablehq/plot';
import { memberColor } from '../member-color.js';
import type { Chart, Scene } from './chart.js';
import { type Rates, rateWidthS, requestRates, totalRates } from './request-rates.js';
import { lengthS } from './time.js';

/** Requests per second by member, stacked: figure 6.2 of the thesis. */
export const rateChart: Chart = {
  name: 'requests-per-second',
  title: 'Requests per second',
  unit: '',
  byMember: undefined,
  height: 76,
  relevance: ({ recording }) => (recording.requests.columns.issuedUs.length > 0 ? 'first' : 'none'),
  highest: ({ recording }, endS) => Math.max(...totalRates(requestRates(recording, rateWidthS(endS)))),
  marks: ({ run, endS }) => [
    stackedBars(
      requestRates(run.recording, rateWidthS(endS)),
      run.recording.members.map((_, i) => memberColor(i)),
    ),
  ],

  summary({ recording }) {
    const { perS, widthS } = requestRates(recording, lengthS(recording));
    const counts = perS.map(([rate]) => rate! * widthS);
    return `${recording.members.map((name, i) => `${name} received ${Math.round(counts[i]!)}`).join(', ')}.`;
  },

  finder: ({ run, ...scene }) => {
    const rates = requestRates(run.recording, rateWidthS(scene.endS));
    return stretchFinder(rates, scene, (place) => {
      // A short run shows counts instead of rates per second.
      const count = (rate: number): string => rateText(rates.widthS < 1 ? Math.round(rate * rates.widthS) : rate);
      const parts = run.recording.members.map((name, i) => `${name} ${count(rates.perS[i]![place]!)}`);
      const unit = rates.widthS < 1 ? `in ${rates.widthS} s` : 'per second';
      return `${count(totalRates(rates)[place]!)} ${unit}: ${parts.join(', ')}`;
    });
  },
};

export function rateText(rate: number): string {
  return rate < 9.95 && !Number.isInteger(rate) ? rate.toFixed(1) : rate.toFixed(0);
}

/** Bars on top of each other, one colour per series. */
export function stackedBars({ perS, widthS }: Rates, colors: readonly string[]) {
  const bars = Array.from(perS[0] ?? [], (_, place) => {
    let top = 0;
    return perS.map((series, i) => {
      const from = top;
      top += series[place]!;
      return { x1: place * widthS, x2: (place + 1) * widthS, y1: from, y2: top, color: colors[i]! };
    });
  });
  const shown = bars.flat().filter(({ y1, y2 }) => y2 > y1);
  return rectY(shown, { x1: 'x1', x2: 'x2', y1: 'y1', y2: 'y2', fill: 'color', insetRight: 1, fillOpacity: 0.85 });
}

/** Describes the interval under the pointer. */
export function stretchFinder(
  { perS, widthS }: Rates,
  { width, endS }: Pick<Scene, 'width' | 'endS'>,
  textOf: (place: number) => string,
) {
  return ({ x }: { readonly x: number }) => {
    const place = Math.floor(((x / width) * endS) / widthS);
    if (perS[0]?.[place] === undefined) return undefined;
    return { x: ((place + 0.5) * widthS * width) / endS, y: 0, text: textOf(place) };
  };
}
