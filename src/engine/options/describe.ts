import type { MapType, OptionDeclaration, OptionDeclarations, OptionType } from './declaration.ts';
import { rangeText } from './read.ts';

export interface OptionDescription {
  readonly name: string;
  readonly help: string;
  /** Type and range: `a duration above 0s`. */
  readonly type: string;
  /** `default 5s`, `default: the next member by id`, `required`. */
  readonly default: string;
}

/** Turns option declarations into the texts of help and reference pages, one entry per option. */
export function describeOptions(declared: OptionDeclarations): readonly OptionDescription[] {
  return Object.entries(declared).flatMap(([name, option]) => [
    { name, help: option.help, type: typeText(option), default: defaultText(option) },
    ...(option.type === 'names' && option.of.type === 'map' ? describeNamed(name, option.of) : []),
  ]);
}

/**
 * Describes the options inside a map of user-named elements, such as `streams.NAME.rate`.
 *
 * An element may select one of `others.choices`, each with further options. An option that several choices share is listed
 * once, with the names of these choices before its help text.
 */
function describeNamed(parentName: string, { of: declared, others }: MapType): readonly OptionDescription[] {
  const byText = new Map<string, { readonly described: OptionDescription; readonly choices: string[] }>();
  for (const { name, options = {} } of others?.choices ?? []) {
    for (const described of describeOptions(options)) {
      const text = JSON.stringify(described);
      const known = byText.get(text) ?? { described, choices: [] };
      known.choices.push(name);
      byText.set(text, known);
    }
  }
  const choiceOptions = [...byText.values()].map(({ described, choices }) => ({
    ...described,
    help: `${choices.join(', ')}: ${described.help}`,
  }));
  return [...describeOptions(declared), ...choiceOptions].map((each) => ({
    ...each,
    name: `${parentName}.NAME.${each.name}`,
  }));
}

function defaultText({ default: value, optional }: OptionDeclaration): string {
  if (typeof value === 'object' && !Array.isArray(value)) return `default ${JSON.stringify(value)}`;
  if (value !== undefined) return `default ${value}`;
  return optional === undefined ? 'required' : `default: ${optional}`;
}

const TYPE_NAMES = {
  duration: 'duration',
  'cpu-time': 'CPU time',
  size: 'size',
  rate: 'rate (50/s)',
  'byte-rate': 'byte rate (200MB/s) or unlimited',
  'bit-rate': 'bit rate (100Mbit) or unlimited',
  ratio: 'ratio 0..1 or percentage',
  number: 'number',
  'whole-number': 'whole number',
  flag: 'true or false',
  name: 'name',
  seed: 'whole number or name',
  text: 'text',
  file: 'file',
  balancer: 'balancer, with or without options',
  anything: 'anything',
} as const;

function typeText(option: OptionType): string {
  switch (option.type) {
    case 'duration':
    case 'size':
    case 'number':
    case 'whole-number':
      return [TYPE_NAMES[option.type], rangeText(option)].filter((text) => text !== undefined).join(' ');
    case 'one-of':
      return option.words.join(', ');
    case 'weights':
      return `${option.words.join(', ')}, or a map of their weights`;
    case 'member':
      return `${option.roles ? 'leader, follower, follower-2, ... or the ' : ''}name of a member${option.zones ? ' or zone' : ''}`;
    case 'list':
      return `list of ${typeText(option.of)}`;
    case 'map':
      return `maps: ${Object.keys(option.of).join(', ')}`;
    case 'names':
      return option.of.type === 'map'
        ? 'map of names and their options'
        : `map of names, each with ${typeText(option.of)}`;
    case 'any-of':
      return option.of.map(typeText).join(', or ');
    case 'derived':
      return typeText(option.of);
    default:
      return TYPE_NAMES[option.type];
  }
}
