/*
 * A sweep's *identity* is everything that determines its results: the build, the scenario, the options and the input files.
 * `--resume` and `merge` combine runs only if their identities match. This file hashes identities, and says how two differ.
 *
 * An *axis* is a setting that the sweep varies, a *cell* is one combination of axis values, and a *shard* is the part of a
 * sweep that one machine runs.
 */

import type { CellResult } from '../../analysis/judging/cell.ts';
import { isMap } from '../../engine/index.ts';
import { fingerprint } from '../../host/files/fingerprints.ts';
import { type Input, inputFingerprints, withoutPaths } from '../../host/files/identity.ts';
import type { SweepAxis } from '../../scenario/index.ts';

export interface SweepIdentity {
  readonly version: string;
  readonly seed: string;
  /** Runs per cell; with `until`, the maximum. */
  readonly replications: number;
  /** The precision targets of `--until`, such as `total: 1%`. */
  readonly until?: readonly string[] | undefined;
  readonly axes: readonly SweepAxis[];
  /** The conditions of `--where`. Those of the scenario file are in `scenario`. */
  readonly where?: readonly string[] | undefined;
  readonly shard: string | undefined;
  /** Fingerprints of the recordings, classifiers and plug-ins that the scenario names; undefined if there are none. */
  readonly files?: Readonly<Record<string, string>> | undefined;
  /** The scenario file's content after `--set`. */
  readonly scenario: unknown;
  /** Undefined before version 0.3.0. `files` and the paths in the scenario then count instead. */
  readonly origin?: SweepProvenance | undefined;
}

/** The code and the files that a sweep's results come from. Its journal has this, and its manifest does not. */
export interface SweepProvenance {
  /** The fingerprint of the program. */
  readonly build: string;
  /** Only for messages. */
  readonly commit?: string | undefined;
  readonly inputs: readonly Input[];
  /** Reasons why plug-ins may depend on something besides `inputs`. */
  readonly unknown: readonly string[];
}

/** Identifies a sweep. All its shards have the same id, wherever their files lie. */
export function sweepId(identity: SweepIdentity): string {
  const { shard: _, origin, ...asWritten } = identity;
  if (origin === undefined) return fingerprint(JSON.stringify(asWritten));
  return fingerprint(JSON.stringify([origin.build, inputFingerprints(origin.inputs), settingsOf(identity, origin)]));
}

export function isSameBuild(own: SweepIdentity, other: SweepIdentity): boolean {
  return own.version === other.version && own.origin?.build === other.origin?.build;
}

/** `0.3.0 (commit 36832d48, build 5f0c2a91)`. */
export function buildText({ version, origin }: SweepIdentity): string {
  if (origin === undefined) return version;
  return `${version} (${origin.commit ? `commit ${origin.commit}, ` : ''}build ${origin.build.slice(0, 8)})`;
}

/** What differs between two sweeps besides their builds, whichever shard of them they are: `seed: 1, not 2`. */
export function differences(own: SweepIdentity, other: SweepIdentity): string[] {
  const haveOrigins = own.origin !== undefined && other.origin !== undefined;
  const comparable = (identity: SweepIdentity): object => {
    const { version: _, axes, ...rest } = settingsOf(identity, haveOrigins ? identity.origin : undefined);
    return { ...rest, axes: Object.fromEntries(axes.map((axis) => [axis.path, axis])) };
  };
  const all = deepDifferences(comparable(own), comparable(other), '');
  // `scenario.seed` and `scenario.sweep` repeat `seed` and `axes`, so they are reported only if nothing else differs.
  const distinct = all.filter((line) => !/^scenario\.(seed|sweep)\b/.test(line));
  return [...(distinct.length > 0 ? distinct : all), ...(haveOrigins ? differingInputs(own.origin, other.origin) : [])];
}

/** The identity without shard and provenance. @param origin if given, file paths are removed too, so that files may move */
function settingsOf(
  identity: SweepIdentity,
  origin: SweepProvenance | undefined,
): Omit<SweepIdentity, 'shard' | 'origin'> {
  const { shard: _shard, origin: _origin, ...settings } = identity;
  if (origin === undefined) return settings;
  const { 'plug-ins': _, ...scenario } = Object(settings.scenario);
  return withoutPaths({ ...settings, files: undefined, scenario }, origin.inputs);
}

function differingInputs(own: SweepProvenance, other: SweepProvenance): string[] {
  if (inputFingerprints(own.inputs).join() === inputFingerprints(other.inputs).join()) return [];
  const onlyIn = (origin: SweepProvenance, beside: SweepProvenance): string[] => {
    const contents = new Set(inputFingerprints(beside.inputs));
    return [...new Set(origin.inputs.filter((input) => !contents.has(input.fingerprint)).map(({ name }) => name))];
  };
  const names = [onlyIn(own, other), onlyIn(other, own)].find((each) => each.length > 0);
  return names?.map((name) => `${name}: its content differs`) ?? ['the order of its files and plug-ins'];
}

/** A warning if it cannot be verified that runs from several processes had the same inputs; otherwise undefined. */
export function uncheckedText({ version, origin }: SweepIdentity): string | undefined {
  const reasons = origin?.unknown ?? [`etcdsim ${version} recorded neither its build nor what plug-ins import`];
  if (reasons.length === 0) return undefined;
  return `cannot check that all runs had the same inputs:${reasons.map((reason) => `\n  ${reason}`).join('')}`;
}

/**
 * Replaces the axis values of `from` in the results with those of `to`. They differ if they are paths of files that have moved.
 */
export function relabelled(
  results: readonly CellResult[],
  from: SweepIdentity,
  to: SweepIdentity,
): readonly CellResult[] {
  if (JSON.stringify(from.axes) === JSON.stringify(to.axes)) return results;
  const valuesIn = ({ axes }: SweepIdentity, path: string): readonly string[] =>
    axes.find((axis) => axis.path === path)?.values ?? [];
  const label = (path: string, value: string): string =>
    valuesIn(to, path)[valuesIn(from, path).indexOf(value)] ?? value;
  return results.map((result) => ({
    ...result,
    cell: Object.fromEntries(Object.entries(result.cell).map(([path, value]) => [path, label(path, value)])),
  }));
}

function deepDifferences(own: unknown, other: unknown, path: string): string[] {
  if (JSON.stringify(own) === JSON.stringify(other)) return [];
  if (!isMap(own) || !isMap(other)) return [`${path}: ${valueText(own)}, not ${valueText(other)}`];
  const keys = new Set([...Object.keys(own), ...Object.keys(other)]);
  const found = [...keys].flatMap((key) => deepDifferences(own[key], other[key], path === '' ? key : `${path}.${key}`));
  return found.length > 0 ? found : [`${path}: the order of its keys`];
}

const MAX_LENGTH = 60;

function valueText(value: unknown): string {
  if (value === undefined) return 'nothing';
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return text.length <= MAX_LENGTH ? text : `${text.slice(0, MAX_LENGTH)}...`;
}
