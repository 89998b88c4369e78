import type { OptionType } from '../../engine/index.js';
import { knownChoices } from '../../explain/read-scenario.js';
import { DELAY_AXIS } from '../../run/sweep/baseline.js';
import { allOptions } from '../../scenario/option-at.js';
import { formatPath, valueAt } from '../../scenario/path.js';
import { QuantityWriter, readQuantities } from '../../scenario/sweep/quantity.js';

type Ends = readonly [from: string, to: string];

/** A setting that can be swept. */
export interface SweptNumber {
  readonly path: string;
  /** Whether the scenario sets it, or else leaves it at its default. */
  readonly isWritten: boolean;
  /** A range to begin with. */
  readonly ends: Ends;
}

/** The types that hold a number, each with a range for a setting that is 0 or has no value. */
const ENDS: Readonly<Partial<Record<OptionType['type'], Ends>>> = {
  duration: ['10ms', '100ms'],
  'cpu-time': ['10us', '100us'],
  size: ['1kB', '100kB'],
  rate: ['10/s', '100/s'],
  'byte-rate': ['10MB/s', '100MB/s'],
  'bit-rate': ['10Mbit', '100Mbit'],
  ratio: ['0%', '4%'],
  number: ['1', '5'],
  'whole-number': ['1', '5'],
};

function numberType(type: OptionType): OptionType['type'] | undefined {
  if (type.type === 'derived') return numberType(type.of);
  if (type.type === 'any-of') return type.of.map(numberType).find(Boolean);
  return type.type in ENDS ? type.type : undefined;
}

/** From the present value to three times as much: less is often below a limit, as for timeouts. */
function endsAround(written: unknown): Ends | undefined {
  const [now] = (typeof written === 'object' ? undefined : readQuantities([String(written)])) ?? [];
  if (now === undefined || now.value <= 0) return undefined;
  const writer = new QuantityWriter([now]);
  return [writer.write(now.value), writer.write(3 * now.value)];
}

/** Every number that a scenario has or could have, the members' delay first. */
export function numbersOf(data: unknown): readonly SweptNumber[] {
  const others = allOptions(data, knownChoices()).flatMap(({ path, type, written }) => {
    const kind = numberType(type);
    if (kind === undefined || path[0] === 'sweep' || formatPath(path) === DELAY_AXIS) return [];
    const ends = (kind === 'ratio' ? undefined : endsAround(written)) ?? ENDS[kind]!;
    return { path: formatPath(path), isWritten: valueAt(data, path) !== undefined, ends };
  });
  return [{ path: DELAY_AXIS, isWritten: true, ends: ['0ms', '60ms'] }, ...others];
}
