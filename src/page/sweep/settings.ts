/*
 * The settings that the playground offers for a sweep, each with a range to begin with. The sweep's form shows the *useful* ones, a short
 * list with names of their own, and finds all others by search.
 *
 * Every setting has a few ranges to try. It is offered with the first one that the scenario's checks accept, and not at all without one.
 *
 * Example: a snapshot count of 100000 is offered from 100000 to 300000. `cluster.disk.fsync.uniform.min` is not offered unless the
 * scenario has that distribution, since it would lack its `max`.
 */

import { DELAY_AXIS } from '../../analysis/sweep/baseline.ts';
import type { OptionDeclaration, OptionType } from '../../engine/index.ts';
import { knownChoices } from '../../explain/read-scenario.ts';
import { checkData } from '../../scenario/checks.ts';
import { allOptions, type PlacedOption } from '../../scenario/option-at.ts';
import { formatPath, valueAt, withoutValueAt } from '../../scenario/path.ts';
import { applySetting } from '../../scenario/settings.ts';
import { QuantityWriter, readQuantities } from '../../scenario/sweep/quantity.ts';
import { capital } from '../../words/list.ts';
import { search } from '../../words/search.ts';
import { BLANK_FORM, type SweepForm } from './form.ts';

export type SweepRange = Pick<SweepForm, 'from' | 'to' | 'points'>;

export interface OfferedSetting {
  readonly path: string;
  /** `Election timeout` */
  readonly title: string;
  readonly help: string;
  readonly range: SweepRange;
}

const range = (from: string, to: string, points = BLANK_FORM.points): SweepRange => ({ from, to, points });

interface UsefulSetting {
  /** `*` stands for a stream's name or a fault's number, which the title repeats. */
  readonly path: string;
  readonly title: string;
  /** Tried before the ranges around the present value. */
  readonly range?: SweepRange;
  /** Whether the short list has it only if the scenario sets it. */
  readonly ifWritten?: true;
}

/** In the order of the menu. */
const USEFUL: readonly UsefulSetting[] = [
  { path: DELAY_AXIS, title: 'One-way delay of the members', range: range('0ms', '60ms') },
  { path: 'network.clients.egress.delay', title: 'One-way delay of the clients', range: range('0ms', '60ms') },
  { path: 'network.zones.rtt', title: 'RTT between zones', range: range('1ms', '81ms'), ifWritten: true },
  { path: 'network.members.egress.loss', title: 'Packet loss of the members' },
  { path: 'cluster.members', title: 'Number of members', range: range('3', '7', 3) },
  { path: 'cluster.raft.election-timeout', title: 'Election timeout', range: range('500ms', '2500ms') },
  { path: 'cluster.raft.heartbeat-interval', title: 'Heartbeat interval', range: range('50ms', '200ms', 4) },
  { path: 'cluster.disk.fsync', title: 'Duration of an fsync', range: range('1ms', '41ms') },
  { path: 'cluster.prefill.size', title: 'Size of the database', ifWritten: true },
  { path: 'client.request-timeout', title: 'Request timeout', range: range('1s', '5s'), ifWritten: true },
  { path: 'workload.rate', title: 'Request rate' },
  { path: 'workload.clients', title: 'Number of clients' },
  { path: 'workload.value-size', title: 'Size of a value' },
  { path: 'workload.nodes', title: 'Number of nodes' },
  { path: 'workload.pods', title: 'Rate of new pods' },
  { path: 'workload.streams.*.rate', title: 'Request rate of *', ifWritten: true },
  { path: 'faults[*].at', title: 'Start of fault *', ifWritten: true },
  { path: 'faults[*].for', title: 'Duration of fault *', ifWritten: true },
];

/** The types that hold a number, each with a range for a setting that is 0 or has no value. */
const RANGES_BY_TYPE: Readonly<Partial<Record<OptionType['type'], readonly SweepRange[]>>> = {
  duration: [range('10ms', '50ms'), range('1s', '5s')],
  'cpu-time': [range('10us', '50us')],
  size: [range('1kB', '5kB'), range('1GB', '5GB')],
  rate: [range('10/s', '50/s')],
  'byte-rate': [range('20MB/s', '100MB/s')],
  'bit-rate': [range('20Mbit', '100Mbit')],
  ratio: [range('0%', '4%')],
  number: [range('1', '5')],
  'whole-number': [range('1', '5'), range('100', '500')],
};

/** A setting that holds a number. It is offered if one of its ranges is valid. */
interface Candidate extends Omit<OfferedSetting, 'range'> {
  readonly ranges: readonly SweepRange[];
  /** Its position in the short list; undefined if only a search finds it. */
  readonly rank: number | undefined;
}

/** The settings of one valid scenario. Ranges are checked only when they are needed, since each check takes milliseconds. */
export class SweepSettings {
  private readonly data: unknown;
  private readonly candidates: readonly Candidate[];
  private readonly offers = new Map<Candidate, OfferedSetting | undefined>();

  /** @param data the scenario as it is written */
  constructor(data: unknown) {
    this.data = withoutValueAt(data, ['sweep']);
    this.candidates = allOptions(this.data, knownChoices())
      .filter(holdsNumber)
      .map((option) => candidateOf(option, data))
      .sort((a, b) => (a.rank ?? LAST_RANK) - (b.rank ?? LAST_RANK));
  }

  /** The paths of all settings that hold a number, whether they are offered or not. */
  get paths(): readonly string[] {
    return this.candidates.map(({ path }) => path);
  }

  /** The short list. */
  useful(): readonly OfferedSetting[] {
    return this.candidates.filter(({ rank }) => rank !== undefined).flatMap((each) => this.offer(each) ?? []);
  }

  at(path: string): OfferedSetting | undefined {
    const candidate = this.candidates.find((each) => each.path === path);
    return candidate && this.offer(candidate);
  }

  /** The settings that have all words of the query. Those that need their help text for it come last. */
  *search(query: string): Generator<OfferedSetting> {
    const textsOf = ({ title, path, help }: Candidate) => ({ name: `${title} ${path}`, help });
    for (const candidate of search(query, this.candidates, textsOf)) {
      const offered = this.offer(candidate);
      if (offered !== undefined) yield offered;
    }
  }

  private offer(candidate: Candidate): OfferedSetting | undefined {
    if (!this.offers.has(candidate)) {
      const { path, title, help, ranges } = candidate;
      const valid = ranges.find(({ from, to }) => this.accepts(candidate, from) && this.accepts(candidate, to));
      this.offers.set(candidate, valid && { path, title, help, range: valid });
    }
    return this.offers.get(candidate);
  }

  private accepts({ path, rank }: Candidate, value: string): boolean {
    const changed = applySetting(this.data, { path, value });
    if ('problem' in changed) return false;
    // Setting a key inside a preset such as `disk: slow` replaces the whole preset. Only the short list may do that.
    if (changed.replaced !== undefined && rank === undefined) return false;
    return checkData(changed.data, { choices: knownChoices() }).problems.every(({ isWarning }) => isWarning);
  }
}

/** The rank of a setting that is useful only since the scenario sweeps it, or gives it to its balancer. */
const OWN_RANK = USEFUL.length;
const LAST_RANK = OWN_RANK + 1;

function numberType(type: OptionType): OptionType['type'] | undefined {
  if (type.type === 'derived') return numberType(type.of);
  if (type.type === 'any-of') return type.of.map(numberType).find(Boolean);
  return type.type in RANGES_BY_TYPE ? type.type : undefined;
}

/** Whether a setting can be swept as a number. Lists, such as named members, and etcd's patch version cannot. */
function holdsNumber({ path, type, written }: PlacedOption): boolean {
  return numberType(type) !== undefined && !Array.isArray(written) && path[0] !== 'sweep' && path.at(-1) !== 'patch';
}

function candidateOf(option: PlacedOption, data: unknown): Candidate {
  const path = formatPath(option.path);
  const isWritten = valueAt(data, option.path) !== undefined;
  const useful = usefulAt(option);
  const swept = sweptRange(valueAt(data, ['sweep', 'axes', path]));

  let rank: number | undefined;
  if (useful !== undefined && (isWritten || !useful.ifWritten)) rank = useful.rank;
  else if (swept !== undefined || (isWritten && path.startsWith('client.balancer.'))) rank = OWN_RANK;

  const ranges = [useful?.range, swept, ...rangesAround(option), ...RANGES_BY_TYPE[numberType(option.type)!]!];
  return {
    path,
    title: useful?.title ?? titleOf(option),
    help: capital((option.type as Partial<OptionDeclaration>).help ?? ''),
    ranges: ranges.filter((each) => each !== undefined),
    rank,
  };
}

/** The entry of the short list for a setting, with the name of its stream or the number of its fault in the title. */
function usefulAt({ path }: PlacedOption): (UsefulSetting & { readonly rank: number }) | undefined {
  for (const [rank, useful] of USEFUL.entries()) {
    const keys = useful.path.replace('[*]', '.*').split('.');
    if (keys.length !== path.length || keys.some((key, i) => key !== '*' && key !== path[i])) continue;
    const title = useful.title.replace('*', () => keyText(path[keys.indexOf('*')]!));
    return { ...useful, title, rank };
  }
  return undefined;
}

/** People count the items of a list from 1. */
const keyText = (key: string | number): string => (typeof key === 'number' ? `${key + 1}` : key.replaceAll('-', ' '));

/** The last key, then where it is: `Snapshot count (cluster raft)`. */
function titleOf({ path }: PlacedOption): string {
  const words = path.map(keyText);
  const name = capital(words.pop()!);
  return words.length === 0 ? name : `${name} (${words.join(' ')})`;
}

/** The range of an axis of the scenario's own sweep, if it lists numbers in ascending order. */
function sweptRange(axis: unknown): SweepRange | undefined {
  if (!Array.isArray(axis)) return undefined;
  const [from, to] = [String(axis[0]), String(axis.at(-1))];
  const [first, last] = readQuantities([from, to]) ?? [];
  return first && last && first.value < last.value ? range(from, to) : undefined;
}

/** From the present value up to three times as much, and down to a fifth or a half, in the order in which they are tried. */
function rangesAround({ path, type, written }: PlacedOption): readonly SweepRange[] {
  const kind = numberType(type);
  const [now] = (typeof written === 'object' ? undefined : readQuantities([String(written)])) ?? [];
  if (now === undefined || now.value <= 0) return [];
  const writer = new QuantityWriter([now]);
  const isWhole = kind === 'whole-number';
  const times = (factor: number): string => writer.write(isWhole ? Math.ceil(factor * now.value) : factor * now.value);
  const up = range(times(1), times(3));
  const down = [range(times(0.2), times(1)), range(times(0.5), times(1))].filter(({ from, to }) => from !== to);
  // A later fault may come after the end of the run.
  return path[0] === 'faults' && path.at(-1) === 'at' ? [...down, up] : [up, ...down];
}
