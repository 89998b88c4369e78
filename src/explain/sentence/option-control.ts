/*
 * Turns an option of a balancer, fault or workload into a control that suits its type: a number to drag, or a menu.
 *
 * The playground shows a scenario as an English *sentence* in which some words are *controls* that edit the YAML.
 */

import { sum } from 'd3-array';
import { type OptionDeclaration, readValue } from '../../engine/index.ts';
import { listed } from '../../words/list.ts';
import type { MenuChoice, SentencePart } from './control.ts';
import type { Edit } from './edit.ts';
import { countControl, durationControl, numberText } from './number-control.ts';

/** Connects an option to the scenario: its path (`id`), the members that it may name, and the edits that set it. */
export interface OptionBinding {
  readonly id: string;
  readonly members: readonly string[];
  readonly zones?: readonly string[];
  readonly edit: (value: unknown) => readonly Edit[];
  /** Whether it follows the number 1 in the sentence, and so needs the singular. */
  readonly isOne?: boolean;
}

const MAX_DRAGGED_US = 60e6;

/** An option's value as a control, or as plain text if its type has no control. @param written the value as YAML has it */
export function optionControl(option: OptionDeclaration, written: unknown, binding: OptionBinding): SentencePart {
  const { id, edit } = binding;
  const label = option.help;
  const parsed = readValue(option, written).value;
  const number = typeof parsed === 'number' ? parsed : 0;
  switch (option.type) {
    case 'duration':
      return durationControl({ id, label, us: number, maxUs: MAX_DRAGGED_US, edit });
    case 'ratio':
      return countControl({
        id,
        label,
        value: Number((number * 100).toPrecision(6)),
        unit: '%',
        max: 100,
        finest: 0.5,
        edit: (percent) => edit(`${percent}%`),
      });
    case 'rate':
      return countControl({ id, label, value: number, min: 1, max: 2000, edit: (rate) => edit(`${rate}/s`) });
    case 'whole-number':
      return countControl({
        id,
        label,
        value: number,
        min: Math.max(1, option.min ?? 1),
        max: option.max ?? 1e6,
        isWhole: true,
        edit,
      });
    case 'number': {
      const finest = 0.1;
      const min = option.above === undefined ? (option.min ?? 0) : option.above + finest;
      return countControl({ id, label, value: number, min, max: option.max ?? 1e6, finest, edit });
    }
    case 'one-of': {
      const text = (word: string): string => option.inWords?.[word] ?? word;
      const options = option.words.map((word) => ({ text: text(word), isChosen: word === parsed, edits: edit(word) }));
      return { id, label, text: text(String(parsed)), input: { kind: 'choice', options } };
    }
    case 'flag': {
      const text = (value: boolean): string => option.inWords?.[String(value)] ?? (value ? 'yes' : 'no');
      const options = [false, true].map((value) => ({
        text: text(value),
        isChosen: value === parsed,
        edits: edit(value),
      }));
      return { id, label, text: text(parsed === true), input: { kind: 'choice', options } };
    }
    case 'weights': {
      const mix = (parsed ?? {}) as Readonly<Record<string, number>>;
      const options = offeredMixes(option.words, mix).map((each) => choiceOfMix(each, mix, option, edit));
      const text = binding.isOne ? singular(mixText(mix, option)) : mixText(mix, option);
      return { id, label, text, input: { kind: 'choice', options } };
    }
    case 'member': {
      const roles = option.roles ? ['leader', 'follower'] : [];
      const zones = (option.zones ? (binding.zones ?? []) : []).filter((zone) => !binding.members.includes(zone));
      const textOf = (name: string): string => (zones.includes(name) ? `zone ${name}` : memberText(name));
      const options = [...roles, ...binding.members, ...zones].map((name) => ({
        text: textOf(name),
        isChosen: name === written,
        edits: edit(name),
      }));
      return { id, label, text: textOf(String(written)), input: { kind: 'choice', options } };
    }
    default:
      return typeof parsed === 'number' ? numberText(parsed) : String(written);
  }
}

/** `the leader`, `a follower`, `m2`. */
export function memberText(name: string): string {
  if (name === 'leader') return 'the leader';
  if (name === 'follower') return 'a follower';
  return name.startsWith('follower-') ? 'another follower' : name;
}

/** The weight of each kind of request. */
type Mix = Readonly<Record<string, number>>;

/** The mixes in the menu: each kind alone, the first kind paired with each other one, and the current mix. */
function offeredMixes(words: readonly string[], current: Mix): readonly Mix[] {
  const [first, ...others] = words;
  const all: Mix[] = [...words.map((word) => ({ [word]: 1 })), ...others.map((word) => ({ [first!]: 1, [word]: 1 }))];
  return all.some((mix) => isSame(mix, current)) ? all : [current, ...all];
}

function choiceOfMix(mix: Mix, current: Mix, option: OptionDeclaration, edit: OptionBinding['edit']): MenuChoice {
  const names = Object.keys(mix);
  const value = names.length === 1 ? names[0] : mix;
  return { text: mixText(mix, option), isChosen: isSame(mix, current), edits: edit(value) };
}

function isSame(a: Mix, b: Mix): boolean {
  return [...Object.keys(a), ...Object.keys(b)].every((word) => (a[word] ?? 0) === (b[word] ?? 0));
}

/** `writes and reads`; with unequal weights, `requests (75% writes)`. */
function mixText(mix: Mix, { inWords = {} }: OptionDeclaration): string {
  const sorted = Object.entries(mix)
    .filter(([, weight]) => weight > 0)
    .sort(([, a], [, b]) => b - a);
  const all = sum(sorted, ([, weight]) => weight);
  const isEven = sorted.every(([, weight]) => weight === sorted[0]![1]);
  if (isEven) return listed(sorted.map(([word]) => inWords[word] ?? word));
  // The last share is what remains.
  const shares = sorted.slice(0, -1).map(([word, weight]) => `${share(weight / all)} ${inWords[word] ?? word}`);
  return `requests (${shares.join(', ')})`;
}

/** `write or read`; the shares in brackets stay as they are. */
function singular(mix: string): string {
  return mix.replace(/^[^(]+/, (kinds) => kinds.replace(/s\b/g, '').replace(' and ', ' or '));
}

function share(ratio: number): string {
  return `${Number((ratio * 100).toPrecision(2))}%`;
}
