import type { OptionType } from './declaration.ts';
import { readScalar, type ScalarType } from './read.ts';

/** An option's value as a plain number in a fixed unit, or as a boolean. */
export interface Quantity {
  readonly value: number | boolean;
  /** The unit as a suffix for names: `ms`, `per_sec`; '' if it has no unit. */
  readonly unit: string;
}

interface BaseUnit {
  readonly unit: string;
  /** Converts the parsed value to `unit`: 1000 from µs to ms. 1 by default. */
  readonly divisor?: number;
  /** The type resolves `unlimited` to 0. */
  readonly isUnlimitedAt0?: true;
}

/** Types whose values are numbers or flags. Each has one unit, whatever a scenario writes. */
const BASE_UNITS: Readonly<Partial<Record<OptionType['type'], BaseUnit>>> = {
  duration: { unit: 'ms', divisor: 1000 },
  'cpu-time': { unit: 'us' },
  size: { unit: 'bytes' },
  rate: { unit: 'per_sec' },
  'byte-rate': { unit: 'bytes_per_sec', isUnlimitedAt0: true },
  'bit-rate': { unit: 'bits_per_sec', isUnlimitedAt0: true },
  ratio: { unit: 'ratio' },
  number: { unit: '' },
  'whole-number': { unit: '' },
  flag: { unit: '' },
};

/** `1.5s` of type duration is 1500 ms. Undefined for text, and for an invalid value. */
export function quantityOf(type: OptionType, written: unknown): Quantity | undefined {
  const base = BASE_UNITS[type.type];
  if (base === undefined) return undefined;
  const reading = readScalar(type as ScalarType, written);
  if (!reading.ok) return undefined;
  const value = reading.value as number | boolean;
  if (typeof value === 'boolean') return { value, unit: base.unit };
  const isUnlimited = base.isUnlimitedAt0 === true && value === 0;
  return { value: isUnlimited ? Number.POSITIVE_INFINITY : value / (base.divisor ?? 1), unit: base.unit };
}
