/* Parses and formats the numbers of a range such as `100ms..2s`, so that generated values keep the user's units. */

import { type OptionType, readValue } from '../../engine/index.ts';

/** Numbers with units that can be compared and calculated with: `15ms` is 15000 µs. */
export interface Quantity {
  /** In the base unit of its kind, such as µs or bytes. */
  readonly value: number;
  /** As written; '' for a plain number. */
  readonly unit: string;
  readonly decimals: number;
}

/** Captures the number, its decimals (of `1.5` or of `.5`), and the unit. */
const NUMBER_WITH_UNIT = /^(-?(?:\d+(?:\.(\d+))?|\.(\d+)))\s?([^\d\s.,-][^\s.,]*)?$/;

/** Kinds of quantities, in the order in which a unit is looked up: `ms` is a duration rather than a CPU time. */
const KINDS: readonly OptionType[] = [
  { type: 'duration' },
  { type: 'cpu-time' },
  { type: 'size' },
  { type: 'rate' },
  { type: 'byte-rate' },
  { type: 'ratio' },
];

/** The size of a unit in µs, bytes and so on; undefined if no quantity of the kind has it. */
function unitSize(unit: string, kind: OptionType): number | undefined {
  const { value, problems } = readValue(kind, `1${unit}`);
  return problems.length === 0 ? (value as number) : undefined;
}

/** The first kind that has all these units. Data rates are counted in bits if any of the units is. */
function kindOf(units: readonly string[]): OptionType | undefined {
  const kinds: typeof KINDS = units.some((unit) => /bit/i.test(unit)) ? [{ type: 'bit-rate' }] : KINDS;
  return kinds.find((each) => units.every((unit) => unitSize(unit, each) !== undefined));
}

/**
 * Reads quantities that belong together.
 *
 * @returns undefined if one of them is not a number, or if they have units of different kinds, as `10ms` and `5MB` have
 */
export function readQuantities(texts: readonly string[]): readonly Quantity[] | undefined {
  const parts = texts.map((text) => NUMBER_WITH_UNIT.exec(text.trim()));
  const units = parts.map((part) => part?.[4] ?? '');
  const kind = kindOf(units);
  if (parts.includes(null) || (kind === undefined && units.some((unit) => unit !== ''))) return undefined;
  return parts.map((part, i) => {
    const unit = units[i]!;
    const size = unit === '' ? 1 : unitSize(unit, kind!)!;
    return { value: Number(part![1]) * size, unit, decimals: (part![2] ?? part![3] ?? '').length };
  });
}

/** Writes values in the units of given quantities: `500ms`, `1s`, `1.5s` in those of `100ms` and `2s`. */
export class QuantityWriter {
  /** The largest first. */
  private readonly units: readonly { readonly unit: string; readonly size: number }[];
  private readonly firstUnit: string;
  private readonly isTime: boolean;
  private readonly decimals: number;

  constructor(examples: readonly Quantity[]) {
    const names = [...new Set(examples.map(({ unit }) => unit))];
    const kind = kindOf(names);
    this.isTime = kind?.type === 'duration' || kind?.type === 'cpu-time';
    this.units = names
      .map((unit) => ({ unit, size: unit === '' ? 1 : unitSize(unit, kind!)! }))
      .sort((a, b) => b.size - a.size);
    this.firstUnit = examples[0]!.unit;
    this.decimals = Math.max(...examples.map(({ decimals }) => decimals));
  }

  /** @param step distance to the next value: the value is rounded at the step's third significant digit; 0 keeps all digits */
  write(value: number, step = 0): string {
    const smallest = this.units.at(-1)!;
    const fitting = this.units.find(({ size }) => Math.abs(value) >= size * (1 - 1e-9)) ?? smallest;
    const { unit, size } = value === 0 ? this.units.find((each) => each.unit === this.firstUnit)! : fitting;
    const number = value / size;
    if (step === 0) return `${withoutExponent(Number(number.toPrecision(12)))}${unit}`;
    // Durations are whole microseconds.
    const maxDecimals = (this.isTime ? { 1: this.decimals, 1000: Math.max(3, this.decimals) }[size] : undefined) ?? 9;
    let decimals = 0;
    let scaledStep = step / size;
    for (; scaledStep < 100 && decimals < maxDecimals; scaledStep *= 10) decimals++;
    // With a step of 1000 or more, round to tens, hundreds and so on.
    let rounding = 1;
    for (; scaledStep >= 1000; scaledStep /= 10) rounding *= 10;
    const rounded = rounding === 1 ? number : Math.round(number / rounding) * rounding;
    return `${withoutExponent(Number(rounded.toFixed(decimals)))}${unit}`;
  }
}

/** Formats a number in plain decimal notation, since `1e-7ms` could not be parsed again. */
function withoutExponent(number: number): string {
  return String(number).includes('e') ? number.toFixed(12).replace(/\.?0+$/, '') : String(number);
}
