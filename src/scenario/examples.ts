/*
 * A valid value for any setting, and the line with which a user sets it. The hints of errors and `etcdsim list settings` show them.
 *
 * Example: for `network.members.egress.rate`, a flag gets `--set network.members.egress.rate=100Mbit`, and a file gets
 * `network: { members: { egress: { rate: 100Mbit } } }`.
 */

import { stringify } from 'yaml';
import { type OptionDeclaration, type OptionDeclarations, type OptionType, readValue } from '../engine/index.ts';
import { shellWord } from '../words/shell.ts';
import type { ErrorPlace } from './error.ts';
import { formatPath, isMap, type KeyPath } from './path.ts';

/** A setting with a value that it may have. */
export interface SettingExample {
  readonly path: KeyPath;
  readonly value: unknown;
}

/** Examples for settings whose simplest valid value would show nothing of their use. */
const BY_PATH: ReadonlyMap<string, unknown> = new Map(
  Object.entries({
    name: 'mine',
    description: 'What happens if the leader crashes?',
    cluster: { members: 3, disk: 'ssd' },
    'cluster.prefill': { size: '1GB', keys: 100_000 },
    'cluster.prefill.size': '1GB',
    'cluster.prefill.keys': 100_000,
    'cluster.memory-limit': '4GiB',
    network: { members: { egress: { delay: '10ms' } } },
    'network.hosts': { m2: { egress: { delay: '10ms' } } },
    'network.links': [{ from: 'm1', to: 'm2', delay: '10ms' }],
    'network.zones': { rtt: '10ms', spread: ['a', 'b', 'c'] },
    'network.zones.rtt': '10ms',
    'network.zones.jitter': '2ms',
    'network.zones.loss': '0.1%',
    'network.zones.spread': ['a', 'b', 'c'],
    'network.zones.of': { m1: 'a', m2: 'a', m3: 'b', client1: 'a' },
    workload: { kind: 'sequential', operations: 'put', count: 200 },
    faults: [{ at: '1s', action: 'crash', target: 'leader', for: '5s' }],
    'plug-ins': ['./mine.js'],
    'warm-up': '5s',
    stop: { after: '30s' },
    'stop.after': '30s',
    expect: ['errors = 0'],
    sweep: { axes: { 'cluster.members': [3, 5] } },
    'sweep.axes': { 'cluster.members': [3, 5] },
    'sweep.where': 'cluster.members > 3',
  }),
);

const BY_TYPE: Readonly<Partial<Record<OptionType['type'], unknown>>> = {
  duration: '10ms',
  'cpu-time': '10us',
  size: '1MB',
  rate: '50/s',
  'byte-rate': '100MB/s',
  'bit-rate': '100Mbit',
  ratio: '1%',
  number: 2,
  'whole-number': 3,
  flag: true,
  name: 'm1',
  member: 'm1',
  text: 'text',
  file: 'recording.jsonl',
  balancer: 'pick-leader',
};

/** Adding a learner takes two settings: a spare member, and the fault that adds it. */
export const LEARNER: readonly SettingExample[] = [
  { path: ['cluster', 'members'], value: ['m1', 'm2', 'm3', { name: 'm4', spare: true }] },
  { path: ['faults'], value: [{ at: '1s', action: 'add-learner', target: 'm4' }] },
];

export function exampleAt(path: KeyPath, type: OptionType): SettingExample {
  return { path, value: BY_PATH.get(formatPath(path)) ?? exampleOf(type) };
}

/** The default, unless that switches the setting off, and otherwise a typical value of the type. */
function exampleOf(type: OptionType): unknown {
  const { default: usual, optional, min, max } = type as Partial<OptionDeclaration> & { min?: unknown; max?: unknown };
  const isInformative = (value: unknown): boolean =>
    typeof value !== 'object' && !/^(0\D*|unlimited|none|false)$| /.test(String(value));
  const candidates = [...[usual, optional].filter(isInformative), typicalValue(type), min, max, usual];
  return candidates.find((value) => value !== undefined && readValue(type, value).problems.length === 0);
}

function typicalValue(type: OptionType): unknown {
  switch (type.type) {
    case 'derived':
      return exampleOf(type.of);
    case 'any-of':
      return exampleOf(type.of[0]!);
    case 'one-of':
    case 'weights':
      return type.words[0];
    case 'list':
      return [exampleOf(type.of)];
    case 'names':
      return { a: exampleOf(type.of) };
    case 'map': {
      const required = requiredOptions(type.of);
      const [first] = Object.entries(type.of);
      return Object.keys(required).length > 0 || !first ? required : { [first[0]]: exampleOf(first[1]) };
    }
    default:
      return (type.type === 'name' && type.known?.[0]) || BY_TYPE[type.type];
  }
}

/** An example of each option that has no default. */
export function requiredOptions(options: OptionDeclarations = {}): Readonly<Record<string, unknown>> {
  const required = Object.entries(options).filter(
    ([, each]) => each.default === undefined && each.optional === undefined,
  );
  return Object.fromEntries(required.map(([key, option]) => [key, exampleOf(option)]));
}

/** A value as YAML in one line. */
export function yamlLine(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(yamlLine).join(', ')}]`;
  if (!isMap(value)) return stringify([value], { collectionStyle: 'flow', lineWidth: 0 }).trim().slice(1, -1).trim();
  return `{ ${Object.entries(value)
    .map(([key, each]) => `${yamlLine(key)}: ${yamlLine(each)}`)
    .join(', ')} }`;
}

/** The line that sets an example, as a `--set` flag or as YAML, depending on where the user made the error. */
export function lineToPaste({ path, value }: SettingExample, place: ErrorPlace['kind']): string {
  if (place === 'flag') {
    return `--set ${shellWord(`${formatPath(path)}=${yamlLine(value)}`)}`;
  }
  // Inside an item of a list, such as a fault, only the keys within that item are written.
  const [first, ...inner] = path.slice(path.findLastIndex((key) => typeof key === 'number') + 1);
  const nested = yamlLine(inner.reduceRight((content, key) => ({ [key]: content }), value));
  return first === undefined ? nested : `${first}: ${nested}`;
}
