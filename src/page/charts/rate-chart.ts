/*
 * The chart of requests per second, and the bars and tooltips for any chart of `Rates`: series that have one value per
 * time bucket of `widthSec`.
 */
import { rectY } from '@observablehq/plot';
import { memberColor } from '../member-color.ts';
import type { Chart, Scene } from './chart.ts';
import { type Rates, rateWidthSec, requestRates, totalRates } from './request-rates.ts';
import { lengthSec } from './time.ts';

/** Requests per second by member, stacked: figure 6.2 of the thesis. */
export const rateChart: Chart = {
  name: 'requests-per-second',
  title: ({ summary }) => (summary.isApi ? 'Requests to etcd per second' : 'Requests per second'),
  unit: '',
  byMember: undefined,
  height: 76,
  relevance: ({ recording }) => (recording.requests.columns.issuedUs.length > 0 ? 'first' : 'none'),
  axisMax: ({ recording }, endSec) => Math.max(...totalRates(requestRates(recording, rateWidthSec(endSec)))),
  marks: ({ run, endSec }) => [
    stackedBars(
      requestRates(run.recording, rateWidthSec(endSec)),
      run.recording.members.map((_, i) => memberColor(i)),
    ),
  ],

  summary({ recording }) {
    const { perSec, widthSec } = requestRates(recording, lengthSec(recording));
    const counts = perSec.map(([rate]) => rate! * widthSec);
    return `${recording.members.map((name, i) => `${name} received ${Math.round(counts[i]!)}`).join(', ')}.`;
  },

  finder: ({ run, ...scene }) => {
    const rates = requestRates(run.recording, rateWidthSec(scene.endSec));
    return bucketFinder(rates, scene, (bucket) => {
      // A short run shows counts instead of rates per second.
      const count = (rate: number): string => rateText(rates.widthSec < 1 ? Math.round(rate * rates.widthSec) : rate);
      const parts = run.recording.members.map((name, i) => `${name} ${count(rates.perSec[i]![bucket]!)}`);
      const unit = rates.widthSec < 1 ? `in ${rates.widthSec} s` : 'per second';
      return `${count(totalRates(rates)[bucket]!)} ${unit}: ${parts.join(', ')}`;
    });
  },
};

export function rateText(rate: number): string {
  return rate < 9.95 && !Number.isInteger(rate) ? rate.toFixed(1) : rate.toFixed(0);
}

/** Bars on top of each other, one colour per series. */
export function stackedBars({ perSec, widthSec }: Rates, colors: readonly string[]) {
  const bars = Array.from(perSec[0] ?? [], (_, bucket) => {
    let top = 0;
    return perSec.map((series, i) => {
      const from = top;
      top += series[bucket]!;
      return { x1: bucket * widthSec, x2: (bucket + 1) * widthSec, y1: from, y2: top, color: colors[i]! };
    });
  });
  const shown = bars.flat().filter(({ y1, y2 }) => y2 > y1);
  return rectY(shown, { x1: 'x1', x2: 'x2', y1: 'y1', y2: 'y2', fill: 'color', insetRight: 1, fillOpacity: 0.85 });
}

/** Creates a hit test that returns the tooltip of the bucket under the pointer. */
export function bucketFinder(
  { perSec, widthSec }: Rates,
  { width, endSec }: Pick<Scene, 'width' | 'endSec'>,
  textOf: (bucket: number) => string,
) {
  return ({ x }: { readonly x: number }) => {
    const bucket = Math.floor(((x / width) * endSec) / widthSec);
    if (perSec[0]?.[bucket] === undefined) return undefined;
    return { x: ((bucket + 0.5) * widthSec * width) / endSec, y: 0, text: textOf(bucket) };
  };
}
