/*
 * Recognises keys that people guess because other tools have them, such as `node` for `target`, or `readRatio`. They stay errors:
 * this file only supplies their hints.
 */

import { readValue } from '../engine/index.ts';
import { exactDuration } from '../words/duration.ts';
import { SHIPPED_CHOICES } from './choices.ts';
import type { SettingExample } from './examples.ts';
import { optionAt } from './option-at.ts';
import { isMap, type KeyPath, valueAt } from './path.ts';

/** A key that does not exist. */
export interface UnknownKey {
  /** Ends in the key. */
  readonly path: KeyPath;
  /** The whole scenario, as plain data. */
  readonly data: unknown;
  /** The keys that its map may have. */
  readonly known: readonly string[];
}

/** `readRatio`, `read_ratio` and `read-ratio` all become `readratio`. */
const bareKey = (path: KeyPath): string => String(path.at(-1)).replace(/[-_ ]/g, '').toLowerCase();

/** What other tools call a key. Each entry applies only in a map that has all of its `keys`, and suggests the first of them. */
const OTHER_NAMES: readonly { readonly keys: readonly string[]; readonly names: string }[] = [
  {
    keys: ['at', 'action'],
    names: 'time t when start starts startat starttime begin after from offset timestamp attime',
  },
  { keys: ['action'], names: 'type kind fault event failure op operation do what' },
  {
    keys: ['target', 'action'],
    names: 'node nodes member members host hosts server servers peer instance victim on who targets group groups',
  },
  {
    keys: ['for', 'action'],
    names: 'duration length lasts downtime restart restartafter recover recoverafter heal healafter',
  },
  { keys: ['peer', 'action'], names: 'to dst dest destination other' },
  { keys: ['every', 'action'], names: 'interval period repeat' },
  { keys: ['kind'], names: 'type mode model' },
  { keys: ['operations'], names: 'op ops operation verb verbs method command mix weights' },
  { keys: ['operation'], names: 'op ops operations verb method command type kind' },
  { keys: ['rate', 'kind'], names: 'qps rps tps throughput opspersecond requestspersecond' },
  { keys: ['rate', 'operation'], names: 'qps rps tps throughput opspersecond requestspersecond' },
  { keys: ['clients', 'kind'], names: 'threads workers users vus concurrency parallelism' },
  { keys: ['conns'], names: 'connections' },
  { keys: ['connections'], names: 'conns' },
  { keys: ['callers'], names: 'clients threads workers users concurrency connections' },
  { keys: ['lget'], names: 'read reads get gets range' },
  { keys: ['put', 'lget'], names: 'write writes update updates set insert' },
  { keys: ['from', 'to', 'delay'], names: 'src source sender' },
  { keys: ['to', 'from', 'delay'], names: 'dst dest destination target receiver' },
  { keys: ['loss', 'delay'], names: 'drop drops droprate lossrate' },
  { keys: ['fsync'], names: 'latency delay sync synclatency fsynclatency writelatency' },
  { keys: ['members', 'raft'], names: 'size count servers peers voters instances' },
  { keys: ['ratio', 'peer'], names: 'loss' },
  { keys: ['delay', 'peer'], names: 'latency' },
  { keys: ['cores'], names: 'count cpus vcpus threads' },
  { keys: ['zone'], names: 'region site datacenter dc az location' },
  { keys: ['balancer'], names: 'lb loadbalancer loadbalancing policy routing strategy' },
  { keys: ['after', 'when-done'], names: 'at time duration timeout for until limit' },
  { keys: ['seed', 'workload'], names: 'randomseed rngseed' },
  { keys: ['description'], names: 'title summary comment note notes' },
];

/** The key beside an unknown one that it is another name for. A key that the map already has is not suggested. */
export function keyByOtherName(unknown: UnknownKey): string | undefined {
  return keysByOtherName(unknown).find((key) => valueAt(unknown.data, unknown.path.with(-1, key)) === undefined);
}

function keysByOtherName({ path, data, known }: UnknownKey): readonly string[] {
  const value = valueAt(data, path);
  const key = bareKey(path);
  // `size: 1GB` is not the number of members, and `limit: 1GB` is no time limit.
  if (['size', 'limit'].includes(key) && /^[\d.]+ ?[kKMGT]i?B?$/.test(typeof value === 'string' ? value : ''))
    return [];
  const entries = OTHER_NAMES.filter(
    ({ keys, names }) => names.split(' ').includes(key) && keys.every((each) => known.includes(each)),
  );
  return entries.map(({ keys }) => keys[0]!);
}

/** A hint for a key that no setting corresponds to, with the settings that have the intended effect. */
export interface Translation {
  readonly hint: string;
  readonly examples: readonly SettingExample[];
}

/** How to express what an unknown key was meant to do, if renaming it is not enough. */
export function translationOf(unknown: UnknownKey): Translation | undefined {
  const key = bareKey(unknown.path);
  const found = TRANSLATIONS.find(([pattern]) => pattern.test(key));
  const translation = found?.[1](unknown, valueAt(unknown.data, unknown.path));
  if (translation !== undefined) return translation;
  const [taken] = keyByOtherName(unknown) === undefined ? keysByOtherName(unknown) : [];
  if (taken === undefined) return undefined;
  return {
    hint: `the key for that is ${taken}, which is already set; put the value that you mean there`,
    examples: [],
  };
}

type Translate = (unknown: UnknownKey, value: unknown) => Translation | undefined;

const TRANSLATIONS: readonly (readonly [key: RegExp, translate: Translate])[] = [
  [
    /^(?:read|write|get|put)s?(?:ratio|percent|percentage|pct|fraction|share|proportion)?$|^(?:rw|readwrite)ratio$/,
    readShare,
  ],
  [/^corrupt(?!.*check)/, corruption],
  [/^(?:rtt|ping|roundtrip(?:time)?)$/, roundTrip],
  [/^(?:until|end|ends|endat|endtime|stop|stopat)$/, faultEnd],
  [/^(?:name|id|label|title|description|comment|note)$/, faultLabel],
  [/^peer$/, faultPeer],
  [/^(?:loss|ratio|delay|latency)$/, otherLinkFault],
  [/^consistency$|^(?:serializ|lineariz)able$/, consistency],
  [/^(?:key)?distribution$|^zipf|^hotkeys$/, distribution],
  [/^(?:metrics|outputs?|report|format)$/, outputChoice],
  [/^watch(?:ers?|es)?$/, kubernetesWatchers],
];

/** A value as a number in the type's base unit; undefined if it is not of that type. */
function numberOf(type: 'ratio' | 'duration', value: unknown): number | undefined {
  const { value: read, problems } = readValue({ type }, value);
  return problems.length === 0 ? (read as number) : undefined;
}

const OPERATIONS = ['workload', 'operations'];

/** Whether the key is where people describe the workload: in its section, or at the top. */
const isAboutWorkload = (path: KeyPath): boolean => path.length === 1 || (path.length === 2 && path[0] === 'workload');

function readShare({ path, data }: UnknownKey, value: unknown): Translation | undefined {
  if (!isAboutWorkload(path) || isMap(value)) return undefined;
  if ('missing' in optionAt(data, OPERATIONS, SHIPPED_CHOICES)) {
    if (valueAt(data, ['workload', 'kind']) !== 'mixed') return undefined;
    const streams = { reads: { operation: 'get', rate: '70/s' }, writes: { operation: 'put', rate: '30/s' } };
    const examples = Object.entries(streams).map(([name, stream]) => ({
      path: ['workload', 'streams', name],
      value: stream,
    }));
    return { hint: 'give reads and writes a stream each, with its own rate', examples };
  }
  const key = bareKey(path);
  const isPercentage = typeof value === 'number' && value <= 100 && (value > 1 || /percent|pct/.test(key));
  const share = /^(?:rw|readwrite)/.test(key) ? undefined : isPercentage ? value / 100 : numberOf('ratio', value);
  const percent = Number((100 * (share ?? 0.5)).toFixed(4));
  const [own, rest] = [percent, Number((100 - percent).toFixed(4))];
  const weights = /^(?:write|put)/.test(key) ? { lget: rest, put: own } : { lget: own, put: rest };
  return {
    hint: `give the weights of reads (lget) and writes (put) in operations instead${share === undefined ? ', for example' : ''}`,
    examples: [{ path: OPERATIONS, value: weights }],
  };
}

function consistency({ path, data }: UnknownKey, value: unknown): Translation | undefined {
  if (!isAboutWorkload(path) || 'missing' in optionAt(data, OPERATIONS, SHIPPED_CHOICES)) return undefined;
  const isSerializable =
    typeof value === 'boolean'
      ? value === bareKey(path).startsWith('s')
      : /^s(?:erial|$)/i.test(typeof value === 'string' ? value : '');
  const operations = withReadsAs(isSerializable ? 'sget' : 'lget', valueAt(data, OPERATIONS));
  return {
    hint: 'the operation decides that: lget is a linearizable read, and sget a serializable one',
    examples: operations === undefined ? [] : [{ path: OPERATIONS, value: operations }],
  };
}

/** The user's operations, with all reads changed to one kind; undefined if they have no reads. */
function withReadsAs(read: 'lget' | 'sget', operations: unknown): unknown {
  const isRead = (name: unknown): boolean => name === 'lget' || name === 'sget';
  if (!isMap(operations)) return operations === undefined || isRead(operations) ? read : undefined;
  const entries = Object.entries(operations);
  const weights = entries.filter(([name]) => isRead(name)).map(([, weight]) => weight);
  if (weights.length === 0 || !weights.every((weight) => typeof weight === 'number')) return undefined;
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  return Object.fromEntries(entries.map(([name, weight]) => (isRead(name) ? [read, total] : [name, weight])));
}

/** A distribution is about arrival times or about keys. Its value tells which. */
function distribution({ path, known }: UnknownKey, value: unknown): Translation | undefined {
  if (
    bareKey(path) === 'distribution' &&
    typeof value === 'string' &&
    /^(?:poisson|exponential|even|constant|fixed)$/i.test(value)
  ) {
    if (!known.includes('arrivals')) return undefined;
    const arrivals = /^(?:poisson|exponential)$/i.test(value) ? 'poisson' : 'even';
    return { hint: 'did you mean arrivals?', examples: [{ path: path.with(-1, 'arrivals'), value: arrivals }] };
  }
  if (!known.includes('key-space')) return undefined;
  return { hint: 'all keys are equally likely; to send more requests to each, lower key-space', examples: [] };
}

/** Beside `target`, a peer is the other end of a link. */
function faultPeer({ path, data, known }: UnknownKey): Translation | undefined {
  if (!known.includes('action') || valueAt(data, path.with(-1, 'target')) === undefined) return undefined;
  return {
    hint: 'remove it: only egress-delay, packet-loss and cut-link can be limited to one peer',
    examples: [],
  };
}

/** `egress-delay` has no loss, and `packet-loss` has no delay. The similar keys of `network` would apply for the whole run. */
function otherLinkFault({ path, data }: UnknownKey): Translation | undefined {
  const isLoss = ['loss', 'ratio'].includes(bareKey(path));
  if (valueAt(data, path.with(-1, 'action')) !== (isLoss ? 'egress-delay' : 'packet-loss')) return undefined;
  const other = isLoss ? 'packet-loss and ratio' : 'egress-delay and delay';
  return { hint: `remove it, and add a second fault for the same time, with action: ${other}`, examples: [] };
}

function outputChoice({ path }: UnknownKey): Translation | undefined {
  if (path.length > 1) return undefined;
  return {
    hint: 'remove it, and choose the output on the command line, with --metrics, --format, --out or --report',
    examples: [],
  };
}

function kubernetesWatchers({ path, data }: UnknownKey): Translation | undefined {
  const kind = valueAt(data, ['workload', 'kind']);
  if (!isAboutWorkload(path) || (kind !== 'kubernetes' && kind !== 'kube-apiserver-init')) return undefined;
  return {
    hint: 'remove it: an API server keeps one etcd watch per resource, and serves its own watchers from its cache, so they add no load to etcd. For clients that watch etcd directly, use the workload mixed',
    examples: [],
  };
}

/** The map of netem settings that holds the key, or else the one that applies to all members. */
function netemPath({ path, known }: UnknownKey): KeyPath | undefined {
  const parent = path.slice(0, -1);
  if (known.includes('loss') && known.includes('delay')) return parent;
  if (known.includes('egress')) return [...parent, 'egress'];
  return path.length === 1 || (path.length === 2 && path[0] === 'network')
    ? ['network', 'members', 'egress']
    : undefined;
}

function corruption(unknown: UnknownKey, value: unknown): Translation | undefined {
  const netem = netemPath(unknown);
  const corrupted = numberOf('ratio', value);
  if (netem === undefined || corrupted === undefined) return undefined;
  const hint = 'TCP discards a corrupted packet, so add this share to loss instead';
  const path = [...netem, 'loss'];
  const lost = numberOf('ratio', valueAt(unknown.data, path) ?? 0);
  if (lost === undefined) return { hint, examples: [] };
  // netem corrupts only the packets that it has not lost.
  const percent = Number((100 * (lost + (1 - lost) * corrupted)).toPrecision(4));
  return { hint, examples: [{ path, value: `${percent}%` }] };
}

function roundTrip(unknown: UnknownKey, value: unknown): Translation | undefined {
  const [netem, rttUs] = [netemPath(unknown), numberOf('duration', value)];
  // With zones, `network.zones.rtt` is the likelier meaning.
  const mayBeOfZones = unknown.path.length <= 2 && valueAt(unknown.data, ['network', 'zones']) !== undefined;
  if (netem === undefined || rttUs === undefined || mayBeOfZones) return undefined;
  return {
    hint: 'delay is one-way, so give half of the RTT, in each direction',
    examples: [{ path: [...netem, 'delay'], value: exactDuration(Math.round(rttUs / 2)) }],
  };
}

const isInFault = (path: KeyPath): boolean => path.length === 3 && path[0] === 'faults';

function faultEnd({ path, data }: UnknownKey, value: unknown): Translation | undefined {
  if (!isInFault(path)) return undefined;
  const start = ['at', 'start', 'time', 'from'].map((key) => valueAt(data, path.with(-1, key))).find(Boolean);
  const lastsUs = (numberOf('duration', value) ?? 0) - (numberOf('duration', start) ?? Number.POSITIVE_INFINITY);
  return {
    hint: 'the key "for" says how long a fault lasts; use it instead',
    examples: lastsUs > 0 ? [{ path: path.with(-1, 'for'), value: exactDuration(lastsUs) }] : [],
  };
}

function faultLabel({ path, data }: UnknownKey, value: unknown): Translation | undefined {
  if (!isInFault(path)) return undefined;
  const isAction =
    valueAt(data, path.with(-1, 'action')) === undefined && SHIPPED_CHOICES.faults.some(({ name }) => name === value);
  if (isAction) return { hint: 'did you mean action?', examples: [] };
  return { hint: 'a fault has no label; remove it, or make it a comment with #', examples: [] };
}
