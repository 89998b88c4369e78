/* The playground shows a scenario as an English *sentence* in which some words are *controls* that edit the YAML. */

import type { Edit } from './edit.ts';

/** A scenario as a sentence: plain words, and words that can be changed. */
export type Sentence = readonly SentencePart[];
export type SentencePart = string | Control;

/** A word of the sentence that can be changed. */
export interface Control {
  /** Unique in the sentence, and the same after a change: usually the path of the setting. */
  readonly id: string;
  /** What it sets, for tooltips and screen readers: `distance of the members`. */
  readonly label: string;
  /** The word itself: `30 ms`. Empty for a removal. */
  readonly text: string;
  readonly input: NumberInput | ChoiceInput | RemovalInput;
}

/** A number to drag or to type. */
export interface NumberInput {
  readonly kind: 'number';
  readonly value: number;
  readonly min: number;
  readonly max: number;
  readonly step: number;
  /** `ms`; empty for a count. */
  readonly unit: string;
  /** Whether only whole numbers make sense. */
  readonly isWhole?: boolean;
  readonly edit: (value: number) => readonly Edit[];
}

export interface ChoiceInput {
  readonly kind: 'choice';
  readonly options: readonly MenuChoice[];
}

export interface MenuChoice {
  readonly text: string;
  /** One line about it, if the text does not say everything. */
  readonly explanation?: string;
  /** Choices with the same heading stand together. */
  readonly heading?: string;
  readonly isChosen: boolean;
  readonly edits: readonly Edit[];
}

/** A control that removes the preceding clause. */
export interface RemovalInput {
  readonly kind: 'removal';
  readonly edits: readonly Edit[];
}

/** @param id of the control to remove */
export function removal(id: string, edits: readonly Edit[]): Control {
  return { id: `${id}.remove`, label: 'without this', text: '', input: { kind: 'removal', edits } };
}

/** The sentence as plain text, with each control replaced by its words. */
export function plainText(sentence: Sentence): string {
  return sentence.map((part) => (typeof part === 'string' ? part : part.text)).join('');
}
