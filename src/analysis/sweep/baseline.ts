/*
 * Finds the axis or the value that an option such as `--baseline` means. `sweep`, `compare`, `merge`, the library and the playground
 * call it once the sweep's axes are known.
 *
 * The *baseline* is one value of one axis, with which the other values of that axis are compared. Only an axis with at
 * least two values counts as *varied*. A *named case* is an axis value that has a name and changes any number of settings.
 *
 * Example: a sweep has `cluster.members=3,5` and two delays. `--baseline members=3` and `--baseline 3` both give
 * `{ axis: 'cluster.members', value: '3' }`. Each cell with five members is then compared with the cell that has three members and the same delay.
 */

import { nearest } from '../../engine/index.ts';
import { CHOICE_PATHS, choiceOptionAt } from '../../scenario/choice-options.ts';
import type { SweepAxis } from '../../scenario/config.ts';
import { InvalidScenario } from '../../scenario/error.ts';
import { valueAt } from '../../scenario/path.ts';
import { applySettings } from '../../scenario/settings.ts';
import { readQuantities } from '../../scenario/sweep/quantity.ts';

export const BALANCER_AXIS = 'client.balancer';
export const DELAY_AXIS = 'network.members.egress.delay';

/** An error lists at most this many of the values that would have been valid. */
const MAX_LISTED = 20;

/** A value of an axis. Each cell is compared with the cell that has this value, and the same values on all other axes. */
export interface SweepBaseline {
  /** The full path of the axis. */
  readonly axis: string;
  readonly value: string;
}

/**
 * The error for an option that does not fit a sweep.
 *
 * @param flag the option with its value, such as `--baseline 3`
 */
export function optionError(flag: string, message: string, hint: string): InvalidScenario {
  return new InvalidScenario([{ place: { kind: 'flag', flag }, path: '', message, hint }]);
}

/**
 * Finds a varied axis by its full path, or by the end of its path, such as `delay`.
 *
 * @throws InvalidScenario if no axis matches, or if several do
 */
export function findAxis(axes: readonly SweepAxis[], name: string, flag: string): SweepAxis {
  const varied = variedAxes(axes);
  const exact = varied.find(({ path }) => path === name);
  if (exact !== undefined) return exact;

  const byEnding = varied.filter(({ path }) => path.endsWith(`.${name}`));
  if (byEnding.length === 1) return byEnding[0]!;
  if (byEnding.length > 1)
    throw optionError(flag, `expected one axis, found ${pathsOf(byEnding)}`, 'write more of its path');

  const hint = varied.length > 0 ? `this sweep varies ${pathsOf(varied)}` : 'add one with --vary';
  throw optionError(flag, `expected an axis with several values, found "${name}"`, hint);
}

function variedAxes(axes: readonly SweepAxis[]): readonly SweepAxis[] {
  return axes.filter(({ values }) => values.length > 1);
}

function pathsOf(axes: readonly SweepAxis[]): string {
  return axes.map(({ path }) => path).join(', ');
}

/** Splits `balancer=round-robin` into the name of the axis and the value. A bare value such as `round-robin` has no name. */
export function splitBaseline(written: string): { readonly name: string | undefined; readonly value: string } {
  const match = /^\s*([a-z][\w.[\]-]*)\s*=(.*)$/is.exec(written);
  if (match === null) return { name: undefined, value: written.trim() };
  return { name: match[1], value: match[2]!.trim() };
}

/**
 * Finds the baseline of a sweep.
 *
 * @param written `AXIS=VALUE`, or a value that only one axis has. Without it, the baseline is round robin if the sweep compares that
 *   with other balancers, and otherwise there is no baseline.
 * @param option the option's name, for errors
 * @throws InvalidScenario unless `written` matches exactly one value
 */
export function findBaseline(
  axes: readonly SweepAxis[],
  written?: string,
  option = '--baseline',
): SweepBaseline | undefined {
  const varied = variedAxes(axes);
  if (written === undefined) return roundRobinIn(varied);

  // Decide in which axes to look.
  const flag = `${option} ${written}`;
  const isCase = varied.some(({ cases, values }) => cases && values.includes(written));
  const { name, value } = isCase ? { name: undefined, value: written } : splitBaseline(written);
  const searched = name === undefined ? varied : [findAxis(axes, name, flag)];
  if (searched.length === 0) {
    throw optionError(flag, 'expected an axis with several values, found none', 'add one with --vary');
  }

  // Exactly one of their values has to match.
  const [found, another] = matchingValues(value, searched);
  if (found === undefined) throw noSuchValue(flag, value, searched);
  if (another !== undefined) {
    throw optionError(
      flag,
      'expected one such value, found several',
      `write it in full, such as ${found.axis}=${found.value}`,
    );
  }
  return found;
}

/** The axis that changes the balancer or the proxy: directly, inside its values of `client`, or in its named cases. */
export function balancerAxisOf(axes: readonly SweepAxis[]): SweepAxis | undefined {
  return variedAxes(axes).find(
    (axis) => new Set(axis.values.map((value) => JSON.stringify(routingOf(axis, value)))).size > 1,
  );
}

/** What a value of an axis says about the balancer and the proxy; undefined where it leaves them as they are. */
function routingOf(
  { path, cases }: SweepAxis,
  value: string,
): { readonly balancer?: unknown; readonly proxy?: unknown } {
  // Without cases, only the axes `client`, `client.balancer` and `client.balancer.name` are considered.
  if (cases === undefined && !`${BALANCER_AXIS}.name.`.startsWith(`${path}.`)) return {};

  // Apply the value to an empty scenario, and read back what it has set.
  const ofCase = Object.entries(cases?.[value] ?? {}).map(([at, each]) => ({ path: at, value: JSON.stringify(each) }));
  const { data } = applySettings({}, cases ? ofCase.filter((each) => !choiceOptionAt(each.path)) : [{ path, value }]);
  return { balancer: valueAt(data, CHOICE_PATHS.balancer), proxy: valueAt(data, ['client', 'proxy']) };
}

/** The value of the balancers' axis that is round robin without a proxy, or else the case that keeps the scenario's own routing. */
function roundRobinIn(axes: readonly SweepAxis[]): SweepBaseline | undefined {
  const direct = matchingValues('round-robin', axes).find(({ axis }) => axis === BALANCER_AXIS);
  const axis = balancerAxisOf(axes);
  if (direct !== undefined || axis === undefined) return direct;
  const withBalancer = (name: string | undefined): string | undefined =>
    axis.values.find((each) => {
      const { balancer, proxy } = routingOf(axis, each);
      return !proxy && (valueAt(balancer, ['name']) ?? balancer) === name;
    });
  const value = withBalancer('round-robin') ?? (axis.cases && withBalancer(undefined));
  return value === undefined ? undefined : { axis: axis.path, value };
}

function noSuchValue(flag: string, wanted: string, axes: readonly SweepAxis[]): InvalidScenario {
  const values = axes.flatMap((axis) => axis.values);
  const shown = values.length > MAX_LISTED ? [...values.slice(0, MAX_LISTED), '...'] : values;
  const similar = nearest(wanted, values);
  const hint = similar ? `did you mean ${similar}?` : 'the baseline has to run too: add it to --vary';
  return optionError(flag, `expected one of ${shown.join(', ')}`, hint);
}

/** The values that are written like `wanted`. Only if there are none, the values that mean the same are returned. */
function matchingValues(wanted: string, axes: readonly SweepAxis[]): readonly SweepBaseline[] {
  const all = axes.flatMap(({ path, values }) => values.map((value) => ({ axis: path, value })));
  const identical = all.filter(({ value }) => value === wanted);
  if (identical.length > 0) return identical;
  const exact = all.filter(({ value }) => withoutQuotesAndSpaces(value) === withoutQuotesAndSpaces(wanted));
  return exact.length > 0 ? exact : all.filter((candidate) => meansTheSame(candidate, wanted));
}

function meansTheSame({ axis, value }: SweepBaseline, wanted: string): boolean {
  // Quantities are compared by their amounts, so `1s` finds `1000ms`. A version is no quantity: 1.2 is not 1.20.
  if (!axis.endsWith('version')) {
    const [ofAxis, ofOption] = readQuantities([value, withoutQuotesAndSpaces(wanted)]) ?? [];
    if (ofAxis) return ofAxis.value === ofOption!.value;
  }

  // A name finds a map that begins with that name, so `pick-leader` finds `{balancer: pick-leader}` and `{name: pick-leader, poll-interval: 5s}`.
  const nameInMap = /^\{(?:name|balancer):([^,}]+)/.exec(withoutQuotesAndSpaces(value))?.[1];
  return nameInMap === wanted;
}

function withoutQuotesAndSpaces(text: string): string {
  return text.replace(/["'\s]/g, '');
}
