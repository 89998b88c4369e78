/*
 * Converts the declarations of a scenario's keys to a JSON Schema. In a declared type, `of` holds the inner types: a list's
 * element, a map's keys, or the alternatives of `any-of`.
 */

import {
  type MapType,
  NAME_PATTERN,
  type OptionDeclaration,
  type OptionType,
  quantityPattern,
} from '../engine/index.ts';
import { namesOf } from './choices.ts';
import { FULL_RELEASE, RELEASES } from './releases.ts';
import { SCENARIO } from './schema.ts';

type Json = Readonly<Record<string, unknown>>;

/** The JSON Schema of a scenario file, for editors: what may be written in it. */
export function jsonSchema(): Json {
  const $schema = 'https://json-schema.org/draft/2020-12/schema';
  return { $schema, ...typeJson(SCENARIO), title: 'etcdsim scenario' };
}

const NUMBER = String.raw`(\d+(\.\d+)?|\.\d+)`;
const text = (pattern: string, ...examples: readonly string[]) => ({
  type: 'string',
  pattern: `^${pattern}$`,
  examples,
});

function typeJson(of: OptionType): Json {
  switch (of.type) {
    case 'duration':
      return text(quantityPattern(of.type), '15ms', '2s', '100us');
    case 'cpu-time':
      return text(quantityPattern(of.type), '90us', '0.5ns');
    case 'size':
      return text(quantityPattern(of.type), '256B', '64KiB', '1MB');
    case 'rate':
      return text(quantityPattern(of.type), '50/s', '3000/min');
    case 'byte-rate':
      return text(`(unlimited|${quantityPattern(of.type)})`, '200MB/s', 'unlimited');
    case 'bit-rate':
      return text(`(unlimited|${quantityPattern(of.type)})`, '1Gbit', '512kbit', 'unlimited');
    case 'ratio':
      return {
        anyOf: [
          { type: 'number', minimum: 0, maximum: 1 },
          { type: 'string', pattern: `^${NUMBER} ?%$` },
        ],
        examples: [0.05, '5%'],
      };
    case 'number':
    case 'whole-number':
      return {
        type: of.type === 'number' ? 'number' : 'integer',
        ...(of.min === undefined ? {} : { minimum: of.min }),
        ...(of.max === undefined ? {} : { maximum: of.max }),
        ...(of.above === undefined ? {} : { exclusiveMinimum: of.above }),
      };
    case 'flag':
      return { type: 'boolean' };
    case 'one-of': {
      const words = { enum: of.words.flatMap((word) => (/^[\d.]+$/.test(word) ? [word, Number(word)] : [word])) };
      return of.words === RELEASES ? { anyOf: [words, { type: 'string', pattern: FULL_RELEASE.source }] } : words;
    }
    case 'weights':
      return { anyOf: [{ enum: of.words }, typeJson(weights(of.words))] };
    case 'name':
      // A balancer may also be a file.
      return of.known === undefined
        ? { type: 'string', pattern: NAME_PATTERN }
        : { anyOf: [{ enum: of.known }, { type: 'string', pattern: `${NAME_PATTERN}|\\.[cm]?[jt]s$` }] };
    case 'member':
      return { type: 'string', pattern: NAME_PATTERN };
    case 'seed':
      return { anyOf: [{ type: 'integer' }, { type: 'string', pattern: `^-?\\d{1,20}$|${NAME_PATTERN}` }] };
    case 'text':
    case 'file':
      return { type: 'string', minLength: 1 };
    case 'balancer':
      return {
        anyOf: [
          { type: 'string', minLength: 1 },
          { type: 'object', required: ['name'] },
        ],
      };
    case 'list':
      return {
        type: 'array',
        items: typeJson(of.of),
        ...(of.minLength === undefined ? {} : { minItems: of.minLength }),
        ...(of.maxLength === undefined ? {} : { maxItems: of.maxLength }),
      };
    case 'names':
      return { type: 'object', additionalProperties: typeJson(of.of) };
    case 'map':
      return mapJson(of);
    case 'any-of':
      return { anyOf: of.of.map(typeJson) };
    case 'anything':
      return {};
    case 'derived':
      return typeJson(of.of);
  }
}

function mapJson({ of, isLayer, others }: MapType): Json {
  const properties = Object.fromEntries(Object.entries(of).map(([name, option]) => [name, optionJson(option)]));
  const isRequired = (name: string) => of[name]!.default === undefined && of[name]!.optional === undefined;
  // A layer only overrides other settings, so none of its keys is required.
  const implying = (key: string) => others?.choices.filter(({ implied = {} }) => key in implied) ?? [];
  const needed = isLayer ? [] : Object.keys(of).filter(isRequired);
  const required = needed.filter((key) => implying(key).length === 0);
  const keys = { type: 'object', properties, ...(required.length === 0 ? {} : { required }) };
  if (others === undefined) return { ...keys, additionalProperties: false };
  const withOptions = others.choices.flatMap(({ name, options }) => (options === undefined ? [] : [{ name, options }]));
  // JSON Schema forbids an empty `allOf`.
  if (withOptions.length === 0) return keys;
  // The key `others.by`, such as a workload's `kind`, selects which further options the map has, and may imply other keys.
  const ofOptions = withOptions.map(({ name, options }) => {
    const { type, additionalProperties, ...then } = mapJson({ type: 'map', of: options });
    return { if: { properties: { [others.by]: { const: name } }, required: [others.by] }, then };
  });
  const unlessImplied = needed
    .filter((key) => !required.includes(key))
    .map((key) => ({
      if: { properties: { [others.by]: { enum: namesOf(implying(key)) } } },
      else: { required: [key] },
    }));
  return { ...keys, allOf: [...ofOptions, ...unlessImplied] };
}

function optionJson(option: OptionDeclaration): Json {
  const { help, default: defaultValue, optional } = option;
  const description = optional === undefined ? help : `${help} (default: ${optional})`;
  return { description, ...typeJson(option), ...(typeof defaultValue === 'object' ? {} : { default: defaultValue }) };
}

function weights(words: readonly string[]): MapType {
  const weight = (word: string) => ({ type: 'number', min: 0, optional: '0', help: `weight of ${word}` }) as const;
  return { type: 'map', of: Object.fromEntries(words.map((word) => [word, weight(word)])) };
}
