import { durationRange } from '../../words/duration.js';
import { counted, countText, countWord } from '../../words/number.js';
import type { KeyFigure } from './answer.js';

/** How far apart several runs of one scenario were: `1.1 to 2.0 s in twenty runs`. */
export function rangeText(values: readonly (number | undefined)[], { metric, unit }: KeyFigure): string {
  const known = values.filter((value) => value !== undefined);
  const runs = counted(values.length, 'run');
  if (known.length === 0) return `It did not get there in ${values.length === 1 ? 'the only run' : `any of ${runs}`}.`;
  if (known.length < values.length) {
    return `It did not get there in ${countWord(values.length - known.length)} of ${runs}.`;
  }
  const [low, high] = [Math.min(...known), Math.max(...known)];
  const scale = metric === 'total' ? 1e6 : 1000;
  const text = unit === 'time' ? durationRange(low * scale, high * scale) : countRange(low, high);
  return text.includes(' to ') ? `${text} in ${runs}` : `the same in ${runs}`;
}

function countRange(low: number, high: number): string {
  const [from, to] = [low, high].map((value) => countText(value < 100 ? value : Number(value.toPrecision(3))));
  return from === to ? from! : `${from} to ${to}`;
}
