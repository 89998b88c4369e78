import { nearest } from '../../engine/index.js';
import type { SweepAxis } from '../../scenario/config.js';
import { InvalidScenario } from '../../scenario/error.js';
import { readQuantities } from '../../scenario/sweep/quantity.js';

export const BALANCER_AXIS = 'client.balancer';
export const DELAY_AXIS = 'network.members.egress.delay';

/** Each cell is compared with the one that has this value of an axis, and the same values of all others. */
export interface SweepBaseline {
  /** Its full path. */
  readonly axis: string;
  readonly value: string;
}

/** The error for an option that does not fit a sweep. @param flag the option with its value */
export function optionError(flag: string, message: string, hint: string): InvalidScenario {
  return new InvalidScenario([{ place: { kind: 'flag', flag }, path: '', message, hint }]);
}

/** Finds an axis with several values by its path, or by the end of it. @throws InvalidScenario */
export function findAxis(axes: readonly SweepAxis[], name: string, flag: string): SweepAxis {
  const varied = axes.filter(({ values }) => values.length > 1);
  const found = varied.filter(({ path }) => path.endsWith(`.${name}`));
  const axis = varied.find(({ path }) => path === name) ?? (found.length === 1 ? found[0] : undefined);
  if (axis !== undefined) return axis;
  const paths = (found.length > 0 ? found : varied).map(({ path }) => path).join(', ');
  if (found.length > 0) throw optionError(flag, `expected one axis, found ${paths}`, 'write more of its path');
  throw optionError(
    flag,
    `expected an axis with several values, found "${name}"`,
    paths ? `this sweep varies ${paths}` : 'add one with --vary',
  );
}

/** `balancer=round-robin`, or a bare value. */
export function splitBaseline(written: string): { readonly name: string | undefined; readonly value: string } {
  const [, name, value = written] = /^\s*([a-z][\w.[\]-]*)\s*=(.*)$/s.exec(written) ?? [];
  return { name, value: value.trim() };
}

/**
 * @param written `AXIS=VALUE`, or a value that only one axis has; default: round robin, if the sweep compares it with other balancers
 * @throws InvalidScenario
 */
export function findBaseline(
  axes: readonly SweepAxis[],
  written?: string,
  option = '--baseline',
): SweepBaseline | undefined {
  const varied = axes.filter(({ values }) => values.length > 1);
  if (written === undefined) return baselinesWith('round-robin', varied).find(({ axis }) => axis === BALANCER_AXIS);
  const flag = `${option} ${written}`;
  const { name, value } = splitBaseline(written);
  const candidates = name === undefined ? varied : [findAxis(axes, name, flag)];
  if (candidates.length === 0)
    throw optionError(flag, 'expected an axis with several values, found none', 'add one with --vary');
  const [found, second] = baselinesWith(value, candidates);
  if (found && !second) return found;
  if (found)
    throw optionError(
      flag,
      'expected one such value, found several',
      `write it in full, such as ${found.axis}=${found.value}`,
    );
  const values = candidates.flatMap((axis) => axis.values);
  const close = nearest(value, values);
  const shown = values.length > MAX_LISTED ? [...values.slice(0, MAX_LISTED), '...'] : values;
  throw optionError(
    flag,
    `expected one of ${shown.join(', ')}`,
    close ? `did you mean ${close}?` : 'the baseline has to run too: add it to --vary',
  );
}

const MAX_LISTED = 20;

/** `1s` also finds `1000ms`, and `pick-leader` a balancer with options, unless a value is written exactly so. */
function baselinesWith(wanted: string, axes: readonly SweepAxis[]): readonly SweepBaseline[] {
  const all = axes.flatMap(({ path, values }) => values.map((value) => ({ axis: path, value })));
  const bare = (text: string): string => text.replace(/["'\s]/g, '');
  const exact = all.filter(({ value }) => bare(value) === bare(wanted));
  if (exact.length > 0) return exact;
  return all.filter(({ axis, value }) => {
    const [one, other] = (axis.endsWith('version') ? undefined : readQuantities([value, bare(wanted)])) ?? [];
    return one ? one.value === other!.value : /^\{name:([^,}]+)/.exec(bare(value))?.[1] === wanted;
  });
}
