import { groupBy, type OptionDeclarations } from '../engine/index.js';
import { balancerOptionIn, balancersWith, choosesBalancer } from './balancer-options.js';
import { type Choices, SHIPPED_CHOICES } from './choices.js';
import { readDocument, readYamlValue } from './document.js';
import { allOptions } from './option-at.js';
import { formatPath, type KeyPath, parsePath, startsWith, valueAt } from './path.js';
import { SCENARIO } from './schema.js';

/** The path that is meant where several end in the same key. Otherwise the shortest wins. */
const PREFERRED_PATHS: ReadonlySet<string> = new Set([
  ...['delay', 'jitter', 'loss'].map((key) => `network.members.egress.${key}`),
  'cluster.members',
]);

/** What other tools call our keys. */
const SYNONYMS: ReadonlyMap<string, readonly string[]> = new Map([
  ['nodes', ['members']],
  ['replicas', ['members']],
  ['latency', ['delay']],
  ['packetloss', ['loss']],
  ['heartbeat', ['heartbeat-interval']],
  ['duration', ['for', 'after']],
  ['type', ['kind', 'action']],
]);

/** Those with the highest score. */
function highestScoring(paths: readonly KeyPath[], score: (path: KeyPath) => number): readonly KeyPath[] {
  const highest = paths.reduce((most, path) => Math.max(most, score(path)), Number.NEGATIVE_INFINITY);
  return paths.filter((path) => score(path) === highest);
}

const preferredOf = (paths: readonly KeyPath[]): readonly string[] =>
  highestScoring(paths, (path) => (PREFERRED_PATHS.has(formatPath(path)) ? 0 : -path.length)).map(formatPath);

const normalizeKey = (key: unknown): string =>
  String(key)
    .replace(/^.*\.|[-_]/g, '')
    .toLowerCase();

/** A file may have thousands of unknown keys, so its options are listed once. */
const pathsByKeyCache = new WeakMap<object, ReadonlyMap<string, readonly KeyPath[]>>();
const MAX_ALIKE = 200;

/** The options with this key, or with the last key of this path. */
function pathsOf(key: string, written: unknown): readonly KeyPath[] {
  const data: object = Object(written);
  if (!pathsByKeyCache.has(data)) {
    const paths = allOptions(data, SHIPPED_CHOICES).map(({ path }) => path);
    pathsByKeyCache.set(
      data,
      groupBy(paths, (path) => normalizeKey(path.at(-1))),
    );
  }
  return pathsByKeyCache.get(data)!.get(normalizeKey(key))?.slice(0, MAX_ALIKE) ?? [];
}

/** Suggestions for a misplaced key: the nearest options with that name or a synonym, ignoring case and dashes. */
export function likelyPaths(unknown: KeyPath, data: unknown): readonly string[] {
  const key = normalizeKey(unknown.at(-1));
  const alike = [key, ...(SYNONYMS.get(key) ?? [])].flatMap((name) => pathsOf(name, data));
  // Deep inside another section, the same word means something else.
  const plausible = alike.filter(
    (path) =>
      startsWith(path, unknown.slice(0, -1)) ||
      path.length + unknown.length <= 5 ||
      PREFERRED_PATHS.has(formatPath(path)),
  );
  const commonPrefixLength = (path: KeyPath) => unknown.findIndex((_, i) => !startsWith(path, unknown.slice(0, i + 1)));
  return preferredOf(highestScoring(plausible, commonPrefixLength));
}

/**
 * Expands a short path from a flag, such as `delay`, `balancer`, `raft.pre-vote`. An axis of the scenario comes
 * first, and an option of any balancer last. A path that is whole, unknown or ambiguous stays as it is.
 *
 * @param input the scenario's text
 */
export function fullPath(short: string, input: string | Uint8Array, choices = SHIPPED_CHOICES): string {
  return isTakenName(short, input) ? short : fullPathIn(short, dataOf(input), choices);
}

/** Whether a path begins with a section, or is the name of an axis of named cases. */
function isTakenName(path: string, input: string | Uint8Array): boolean {
  const [section = ''] = parsePath(path) ?? [];
  return Object.hasOwn(SCENARIO.of, section) || valueAt(dataOf(input), ['sweep', 'axes', path, 'cases']) !== undefined;
}

function dataOf(input: string | Uint8Array): unknown {
  const reading = readDocument(input, '');
  return reading.ok ? reading.document.data : undefined;
}

/** Like `fullPath`, for a scenario as plain data. */
export function fullPathIn(short: string, data: unknown, choices = SHIPPED_CHOICES): string {
  const [section] = parsePath(short) ?? [];
  if (section === undefined || Object.hasOwn(SCENARIO.of, section)) return short;
  const fits = (path: string): boolean => path.endsWith(`.${short}`);
  const axes = Object.keys(valueAt(data, ['sweep', 'axes']) ?? {}).filter(fits);
  const found = axes.length > 0 ? axes : preferredOf(pathsOf(short, data).filter((path) => fits(formatPath(path))));
  if (found.length === 0 && section === 'balancer') return `client.${short}`;
  if (found.length === 0 && balancersWith(String(section), choices).size > 0) return `client.balancer.${short}`;
  // Of several, the one that the file sets is meant, unless that is a whole section. Versions of etcd and Kubernetes are too easily mixed up.
  const own = found.filter((path) => !['undefined', 'object'].includes(typeof valueAt(data, parsePath(path) ?? [])));
  if (own.length === 1 && short !== 'version') return own[0]!;
  return found.length === 1 ? found[0]! : short;
}

/** The options of the workload that `--set` chooses in place of the file's. */
function optionsOfChosenWorkload(set: readonly PathFlag[], { workloads }: Choices): OptionDeclarations {
  const chosen = set.findLast(({ path }) => ['workload', 'workload.kind', 'kind'].includes(path))?.value;
  const read = chosen === undefined ? undefined : readYamlValue(chosen, []);
  const kind = read && 'value' in read && (valueAt(read.value, ['kind']) ?? read.value);
  return workloads.find(({ name }) => name === kind)?.options ?? {};
}

/** A `--set` with its value, or a `--vary`. */
interface PathFlag {
  readonly path: string;
  readonly value?: string;
}

/**
 * Settings or axes with their full paths. A balancer's option with a short name comes after the choice of the balancer.
 *
 * @param set the values of `--set`, if the flags are axes
 */
export function withFullPaths<Flag extends PathFlag>(
  flags: readonly Flag[] | undefined,
  input: string | Uint8Array,
  choices = SHIPPED_CHOICES,
  set: readonly PathFlag[] = flags ?? [],
): readonly Flag[] {
  const ofWorkload = optionsOfChosenWorkload(set, choices);
  const pathOf = (short: string): string => {
    const path = fullPath(short, input, choices);
    // The file knows nothing of that workload, so it leaves `rate` open, and takes `clients` for their hosts.
    const isOpen = (path === short && !isTakenName(short, input)) || path === 'network.clients';
    return isOpen && Object.hasOwn(ofWorkload, short) ? `workload.${short}` : path;
  };
  const full = (flags ?? []).map((flag) => ({ ...flag, path: pathOf(flag.path) }));
  const balancerIndex = full.findLastIndex(({ path }) => choosesBalancer(path));
  const earlyOptions = full.filter(
    ({ path }, i) => i < balancerIndex && path !== flags![i]!.path && balancerOptionIn(path),
  );
  return [...full.filter((flag) => !earlyOptions.includes(flag)), ...earlyOptions];
}
