/*
 * The numbers in a scenario's sentence that the user can drag or type: their text, range and step size.
 *
 * The playground shows a scenario as an English *sentence* in which some words are *controls* that edit the YAML.
 */

import { type DurationDistribution, meanUs } from '../../engine/index.ts';
import type { Control, NumberInput } from './control.ts';
import type { Edit } from './edit.ts';

interface NumberSetting {
  readonly id: string;
  readonly label: string;
}

interface DurationSetting extends NumberSetting {
  readonly us: number;
  /** Shortest and longest time that can be set, µs. */
  readonly minUs?: number;
  readonly maxUs: number;
  readonly edit: (written: string) => readonly Edit[];
}

/** A control for a duration, shown in ms below one second, and otherwise in s. */
export function durationControl({ us, minUs = 0, maxUs, edit, ...setting }: DurationSetting): Control {
  const isShort = us < 1e6 && (us > 0 || maxUs <= 1e6);
  const scale = isShort ? 1e3 : 1e6;
  const value = us / scale;
  return {
    id: setting.id,
    label: setting.label,
    text: numberText(value, isShort ? 'ms' : 's'),
    input: {
      kind: 'number',
      value,
      min: Math.min(minUs / scale, value),
      max: Math.max(maxUs / scale, value),
      step: stepOf(value, isShort ? 1 : 0.1),
      unit: isShort ? 'ms' : 's',
      edit: (changed) => edit(`${changed}${isShort ? 'ms' : 's'}`),
    },
  };
}

interface CountSetting extends NumberSetting {
  readonly value: number;
  readonly min?: number;
  readonly max?: number;
  /** What follows the number: `%`. */
  readonly unit?: string;
  readonly text?: string;
  /** The smallest step; default: 1. */
  readonly finest?: number;
  readonly isWhole?: boolean;
  readonly edit: (value: number) => readonly Edit[];
}

export function countControl(setting: CountSetting): Control {
  const { id, label, value, unit = '', text = numberText(value, unit), finest = 1, min = 0, max = 1e6, edit } = setting;
  const { isWhole = false } = setting;
  // A typed value may lie outside the range for dragging.
  const range = { min: Math.min(min, value), max: Math.max(max, value) };
  const input = { kind: 'number', value, ...range, step: stepOf(value, finest), unit, isWhole, edit } as const;
  return { id, label, text, input };
}

/** `1000`, `10,000`, `30 ms`, `5%`. A no-break space keeps number and unit together. */
export function numberText(value: number, unit = ''): string {
  const [whole = '', fraction] = String(Number(value.toPrecision(6))).split('.');
  const grouped = whole.length > 4 ? whole.replace(/\B(?=(\d{3})+$)/g, ',') : whole;
  const number = fraction === undefined ? grouped : `${grouped}.${fraction}`;
  if (unit === '%') return `${number}%`;
  return unit === '' ? number : `${number}\u00a0${unit}`;
}

/** About a fiftieth of the value, as a round number, so that large values move as quickly as small ones. */
function stepOf(value: number, finest: number): number {
  const wanted = Math.abs(value) / 50;
  if (wanted <= finest) return finest;
  const power = 10 ** Math.floor(Math.log10(wanted));
  return [1, 2, 5, 10].map((factor) => factor * power).find((step) => step >= wanted * 0.999) ?? finest;
}

/** The value some steps away: a multiple of the step, within the bounds. */
export function valueAfter({ value, min, max, step }: NumberInput, steps: number): number {
  const round = Math.round(value / step + steps) * step;
  return Math.max(min, Math.min(max, Number(round.toPrecision(9))));
}

/** `30 ms`, `30 to 40 ms`, `about 4 ms`. */
export function spreadText(spread: DurationDistribution): string {
  if (spread.kind === 'uniform') {
    const { minUs, maxUs } = spread;
    return `${numberText(minUs / (maxUs < 1e6 ? 1e3 : 1e6))} to ${timeText(maxUs)}`;
  }
  return spread.kind === 'constant' ? timeText(spread.valueUs) : `about ${timeText(meanUs(spread))}`;
}

function timeText(us: number): string {
  return us < 1e6 ? numberText(Number((us / 1e3).toPrecision(2)), 'ms') : numberText(us / 1e6, 's');
}
