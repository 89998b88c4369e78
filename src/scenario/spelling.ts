/*
 * Rewrites values that can mean only one thing into their standard spelling, before a scenario is checked. So nothing after the
 * parser has to know of other spellings. Values that are ambiguous, and names that the user chose stay as they are.
 *
 * Example: `{ kind: SEQUENTIAL, count: "5" }` becomes `{ kind: sequential, count: 5 }`, and an empty `description:` is left out.
 */

import { type OptionDeclaration, type OptionType, readValue, withoutUnitGap } from '../engine/index.ts';
import { type Choices, namesOf, SHIPPED_CHOICES } from './choices.ts';
import { childType, containerOf } from './option-at.ts';
import { isMap, valueAt } from './path.ts';
import { SCENARIO, TARGET } from './schema.ts';

/** What decides which names exist. */
interface Vocabulary {
  readonly choices: Choices;
  /** The whole scenario. */
  readonly data: unknown;
}

export function withStandardSpelling(data: unknown, choices: Choices): unknown {
  if (!isMap(data)) return data;
  const filled = Object.entries(data).filter(([key, value]) => !isEmptySection(key, value));
  return respelled(Object.fromEntries(filled), SCENARIO, { choices, data });
}

/** Whether an optional section is empty, like `faults:` with all lines commented out. An empty `seed:` stays an error. */
function isEmptySection(key: string, value: unknown): boolean {
  const section = valueAt(SCENARIO.of, [key]) as OptionDeclaration | undefined;
  if (section === undefined || (section.default ?? section.optional) === undefined) return false;
  if (section.type === 'text') return value === null || (typeof value === 'string' && value.trim() === '');
  return value === null && (section.type === 'map' || section.type === 'list');
}

/** A value of some type, with everything inside it, in the standard spelling. */
export function respelled(value: unknown, type: OptionType, vocabulary: Vocabulary): unknown {
  if (typeof value === 'string') return respelledText(value, type, vocabulary);
  const { choices } = vocabulary;
  const of = type.type === 'balancer' ? containerOf(SCENARIO.of.client.of.balancer, value) : containerOf(type, value);
  if (Array.isArray(value))
    return of?.type === 'list' ? value.map((each) => respelled(each, of.of, vocabulary)) : value;
  if (of === undefined || !isMap(value) || Object.getPrototypeOf(value) !== Object.prototype) return value;

  // The key that chooses a workload, a fault or a balancer decides which other keys there are.
  const by = of.type === 'map' ? of.others?.by : undefined;
  const written =
    by === undefined
      ? value
      : { [by]: respelled(value[by], childType({ of, written: value, choices }, by)!, vocabulary) };
  const entries = Object.entries(value).map(([key, inner]) => {
    const innerType = childType({ of, written, choices }, key);
    // The keys of weights, as in `{ PUT: 1, lget: 3 }`, are respelled too, unless two of them differ only in case.
    const isWord = of.type === 'weights' && equalIgnoringCase(key, Object.keys(value)).length === 1;
    return [isWord ? wordFor(key, of.words) : key, innerType ? respelled(inner, innerType, vocabulary) : inner];
  });
  return Object.fromEntries(entries);
}

const ROLE = /^(leader|follower(-\d+)?)$/i;

function respelledText(text: string, type: OptionType, vocabulary: Vocabulary): unknown {
  const { choices, data } = vocabulary;
  switch (type.type) {
    // A leading zero may be meant as octal, and the point in the count "1.000" as a separator of thousands.
    case 'whole-number':
      return /^\s*-?(0|[1-9]\d*)\s*$/.test(text) ? Number(text) : text;
    case 'number':
      return /^\s*-?(0|[1-9]\d*)(\.\d+)?\s*$/.test(text) ? Number(text) : text;
    case 'flag':
      return /^(true|false)$/i.test(text) ? text.toLowerCase() === 'true' : text;
    case 'one-of':
    case 'weights':
      return wordFor(text, type.words);
    case 'duration':
    case 'cpu-time':
    case 'size':
    case 'rate':
    case 'bit-rate':
    case 'byte-rate':
      if (readValue(type, text).problems.length === 0) return withoutUnitGap(text);
      return type.type === 'byte-rate' ? wordFor(text, ['unlimited']) : text;
    case 'balancer':
      return respelledText(text, SCENARIO.of.client.of.balancer, vocabulary);
    case 'name': {
      if (type === TARGET) return respelledText(text, { type: 'member', roles: true }, vocabulary);
      // Recognize the list of built-in names by its first entry. A plug-in's name stays, even if it differs from one only in case.
      const kind = (['balancers', 'faults', 'workloads'] as const).find(
        (each) => SHIPPED_CHOICES[each][0]!.name === type.known?.[0],
      );
      if (kind === undefined || choices.unloadedPlugIns || namesOf(choices[kind]).includes(text)) return text;
      return wordFor(text, type.known!);
    }
    case 'member': {
      if (!type.roles || !ROLE.test(text)) return text;
      // A member or zone may be called `Leader`, which must not become the role `leader`.
      const places = [valueAt(data, ['cluster', 'members']), valueAt(data, ['network'])];
      return JSON.stringify(places).includes(`"${text}"`) ? text : text.toLowerCase();
    }
    case 'derived':
      return respelledText(text, type.of, vocabulary);
    case 'any-of': {
      const fitting = type.of.find((each) => readValue(each, text).problems.length === 0);
      const spellings = (fitting ? [fitting] : type.of).map((each) => respelledText(text, each, vocabulary));
      return spellings.find((each) => each !== text) ?? text;
    }
    default:
      return text;
  }
}

const equalIgnoringCase = (text: string, words: readonly string[]): readonly string[] =>
  words.filter((word) => word.toLowerCase() === text.toLowerCase());

/** The only word that differs from the text in nothing but case; otherwise the text. */
function wordFor(text: string, words: readonly string[]): string {
  const found = equalIgnoringCase(text, words);
  return found.length === 1 ? found[0]! : text;
}
