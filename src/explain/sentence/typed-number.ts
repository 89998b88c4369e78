/*
 * Reads a number that a person has typed into a scenario's sentence. It either becomes exactly the value that was typed, or is refused
 * with the reason. Nothing is rounded. A control's range limits only dragging: a typed number may be anything that the scenario accepts.
 *
 * The playground shows a scenario as an English *sentence* in which some words are *controls* that edit the YAML.
 *
 * Example: in a control that shows ms, `1s` is 1000, and `7,5` is refused because of its comma.
 */

import type { ScenarioError } from '../../scenario/index.ts';
import { readQuantities } from '../../scenario/sweep/quantity.ts';
import { readScenario } from '../read-scenario.ts';
import type { Control, NumberInput } from './control.ts';
import { applyEdits, withEdits } from './edit.ts';
import { numberText } from './number-control.ts';
import { sentenceOf } from './sentence.ts';

/** A value in the control's unit, or a sentence that says why the text is refused. */
export type TypedNumber = { readonly value: number } | { readonly problem: string };

/** `1,500 ms` and `1 500`. A space followed by a unit is left out, since `1 500ms` may be a list that has lost its comma. */
const THOUSANDS = /^[1-9]\d{0,2}((,\d{3})+(?![\d,])|(\s\d{3})+$)/;

/** Reads `20`, `1,000`, `1.5 s` or `700 kB`. */
export function typedValue({ value: present, unit }: NumberInput, text: string): TypedNumber {
  const plain = text.trim().replace(THOUSANDS, (grouped) => grouped.replace(/\D/g, ''));
  if (/^\d*,\d+\D*$/.test(plain)) return { problem: `Write decimals with a point, as in ${plain.replace(',', '.')}.` };
  const value = inUnit(plain, unit);
  if (value !== undefined && value >= 0) return { value };
  return { problem: `Expected a number such as ${numberText(present, unit)}, found "${text.trim()}".` };
}

/** A number with or without a unit, converted to `unit`; undefined if it is no number, or has a unit of another kind. */
function inUnit(text: string, unit: string): number | undefined {
  if (/^(\d+\.?\d*|\.\d+)$/.test(text)) return Number(text);
  const [typed, one] = readQuantities([text, `1${unit}`]) ?? [];
  if (unit === '' || typed === undefined || one === undefined) return undefined;
  return Number((typed.value / one.value).toPrecision(12));
}

/**
 * Reads a typed number, and tries it out: the changed scenario has to be valid, and its sentence has to show that number.
 *
 * @param scenario the YAML of the sentence that has the control
 */
export function checkTypedNumber(
  scenario: string,
  { id, input }: { readonly id: string; readonly input: NumberInput },
  text: string,
): TypedNumber {
  const typed = typedValue(input, text);
  if ('problem' in typed || typed.value === input.value) return typed;
  if (input.isWhole && !Number.isInteger(typed.value)) {
    return { problem: `Expected a whole number, found "${text.trim()}".` };
  }

  // Other settings may be repaired to fit the number. A repair of its own setting would replace or delete what was typed.
  const edits = input.edit(typed.value);
  const unrepaired = readScenario(withEdits(scenario, edits));
  const isOwn = ({ path }: ScenarioError): boolean => edits.some((edit) => edit.path === path);
  const ownError = unrepaired.ok ? undefined : unrepaired.errors.find(isOwn);
  if (ownError !== undefined) return refusalFor(ownError);
  const changed = readScenario(applyEdits(scenario, edits));
  if (!changed.ok) return refusalFor(changed.errors[0]!);

  // A control may leave the sentence when it is back at its default.
  const sentence = sentenceOf(changed.scenario, { data: changed.document });
  const result = sentence.find((part): part is Control => typeof part !== 'string' && part.id === id)?.input;
  if (result?.kind !== 'number') return typed;
  const shown = inUnit(`${result.value}${result.unit}`, input.unit);
  if (shown === undefined || Math.abs(shown - typed.value) <= 1e-9 * typed.value) return typed;
  const [wanted, possible] = [numberText(typed.value, input.unit), numberText(result.value, result.unit)];
  return { problem: `${wanted} is not possible here. It would become ${possible}.` };
}

function refusalFor({ path, message }: ScenarioError): TypedNumber {
  return { problem: `The scenario would have an error: ${path && `${path}: `}${message}.` };
}
