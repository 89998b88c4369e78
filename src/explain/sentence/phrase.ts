/*
 * Renders the *phrase* of a balancer, fault or workload as plain words and *controls* (words that the user can edit).
 *
 * A phrase is a template, such as `{target} [gets a one-way delay] of {delay}`. `{name}` is the value of an option, `[words]`
 * open the menu of alternatives, and `(pod|pods)` is singular or plural, depending on the last count before it. In a phrase
 * without brackets, all plain words open the menu.
 */

import { type NamedOptions, readValue, type WrittenOptions } from '../../engine/index.ts';
import type { ChoiceInput, Control, SentencePart } from './control.ts';
import { type OptionBinding, optionControl } from './option-control.ts';

/** What a phrase needs besides its words. */
export interface PhraseContext {
  readonly id: string;
  /** The label of the menu: `fault`. */
  readonly label: string;
  /** The options that the scenario sets. */
  readonly written: WrittenOptions;
  /** The menu of alternatives. */
  readonly others: ChoiceInput;
  /** Stands for `{target}`. */
  readonly target?: Control;
  /** Stands for `{length}`: the duration of the run. Without it, ` for {length}` is left out. */
  readonly length?: Control | undefined;
  /** Makes a phrase from the name of a choice that declares none: `by [NAME]`. */
  readonly fallback: (name: string) => string;
  readonly bindOption: (option: string) => OptionBinding;
}

const LENGTH_CLAUSE = ' for {length}';
const TOKENS = /\{([\w-]+)\}|\[([^\]]+)\]|[^{[]+/g;

/** The words and controls for `choice`, which is a balancer, fault or workload. */
export function phraseParts(choice: NamedOptions, context: PhraseContext): readonly SentencePart[] {
  const phrase = phraseOf(choice, context.written) ?? context.fallback(choice.name);
  const text = resolvePlurals(
    context.length === undefined ? phrase.replace(LENGTH_CLAUSE, '') : phrase,
    choice,
    context.written,
  );
  const hasBrackets = text.includes('[');
  const parts: SentencePart[] = [];
  for (const { 0: piece, 1: option, 2: bracketed, index } of text.matchAll(TOKENS)) {
    if (option === 'target' && context.target !== undefined) parts.push(context.target);
    else if (option === 'length' && context.length !== undefined) parts.push(context.length);
    else if (option !== undefined)
      parts.push(valuePart({ name: option, before: text.slice(0, index) }, choice, context));
    else if (bracketed !== undefined) parts.push(menuControl(bracketed, context));
    else if (hasBrackets || piece.trim() === '') parts.push(piece);
    else parts.push(...withSpaces(piece, (words) => menuControl(words, context)));
  }
  return parts;
}

/** The phrase as plain text, with the options' values or defaults. */
export function phraseText(choice: NamedOptions, context: PhraseContext): string {
  return phraseParts(choice, context)
    .map((part) => (typeof part === 'string' ? part : part.text))
    .join('');
}

/** Whether the phrase itself gives the duration of the run. */
export function saysLength(choice: NamedOptions, written: WrittenOptions): boolean {
  return phraseOf(choice, written)?.includes(LENGTH_CLAUSE) === true;
}

/** Placeholders that are not options. */
const CONTEXT_PLACEHOLDERS: ReadonlySet<string> = new Set(['target', 'length']);

/** The first phrase whose options are all set, otherwise the last. */
function phraseOf({ phrase, options = {} }: NamedOptions, written: WrittenOptions): string | undefined {
  if (phrase === undefined || typeof phrase === 'string') return phrase;
  const isSet = (name: string): boolean => {
    if (CONTEXT_PLACEHOLDERS.has(name)) return true;
    const option = options[name];
    const value = written[name] ?? option?.default;
    if (value === undefined || value === 0) return false;
    return option === undefined || readValue(option, value).value !== 0;
  };
  const fits = (text: string): boolean => [...text.matchAll(/\{([\w-]+)\}/g)].every(([, name]) => isSet(name!));
  return phrase.find(fits) ?? phrase.at(-1);
}

/** Chooses between one and many, by the last count before it: `{pods} new (pod|pods)`. */
function resolvePlurals(text: string, choice: NamedOptions, written: WrittenOptions): string {
  let isOne = false;
  return text.replace(/\{([\w-]+)\}|\(([^()|]*)\|([^()|]*)\)/g, (piece, name?: string, one?: string, many?: string) => {
    if (name === undefined) return (isOne ? one : many)!;
    const count = countOf(name, choice, written);
    if (count !== undefined) isOne = count === 1;
    return piece;
  });
}

const COUNT_TYPES: ReadonlySet<string> = new Set(['whole-number', 'number', 'rate']);

/** The value of an option that counts something; undefined for all others. */
function countOf(name: string, { options = {} }: NamedOptions, written: WrittenOptions): number | undefined {
  const option = options[name];
  const value = written[name] ?? option?.default;
  if (option === undefined || value === undefined || !COUNT_TYPES.has(option.type)) return undefined;
  return Number(readValue(option, value).value);
}

interface NamedOption {
  readonly name: string;
  /** The phrase up to here. In `{count} {operations}`, a count of 1 makes it `1 write`. */
  readonly before: string;
}

function valuePart(
  { name, before }: NamedOption,
  choice: NamedOptions,
  { written, bindOption }: PhraseContext,
): SentencePart {
  const option = choice.options?.[name];
  const value = written[name] ?? option?.default;
  if (option === undefined || value === undefined) return name;
  const counter = /\{([\w-]+)\} $/.exec(before)?.[1];
  const isOne = counter !== undefined && countOf(counter, choice, written) === 1;
  return optionControl(option, value, { ...bindOption(name), isOne });
}

function menuControl(text: string, { id, label, others }: PhraseContext): Control {
  return { id, label, text, input: others };
}

function withSpaces(text: string, part: (words: string) => SentencePart): readonly SentencePart[] {
  const [, before = '', words = '', after = ''] = /^(\s*)(.*?)(\s*)$/s.exec(text)!;
  return [before, part(words), after].filter((each) => each !== '');
}
