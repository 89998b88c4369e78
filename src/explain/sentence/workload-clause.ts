/*
 * The clause of a scenario's sentence that describes the workload, with the menu of other workloads.
 *
 * The playground shows a scenario as an English *sentence* in which some words are *controls* that edit the YAML. Each workload
 * declares a *phrase*: a template for its words, which is filled in with its options.
 */

import type { OptionDeclaration, WrittenOptions } from '../../engine/index.ts';
import type { Control, MenuChoice, SentencePart } from './control.ts';
import { type DescribedScenario, memberNames, writtenAt, writtenTime } from './described.ts';
import type { Edit } from './edit.ts';
import { byHeading, headingIn, OTHERS, WORKLOAD_GROUPS, WORKLOAD_WORDS } from './menus.ts';
import { durationControl } from './number-control.ts';
import { type PhraseContext, phraseParts, phraseText, saysLength } from './phrase.ts';

const DEFAULT_LENGTH_US = 30e6;

/** What the clients do: `A Kubernetes 1.36 control plane starts`. */
export function workloadClause(described: DescribedScenario): readonly SentencePart[] {
  const { settings, choices } = described;
  const { kind, options } = settings.workload;
  const workload = choices.workloads.find(({ name }) => name === kind) ?? { name: kind, summary: '' };
  const others = byHeading(choices.workloads, WORKLOAD_GROUPS).flatMap((other) =>
    otherWorkload(described, other, other.name === kind),
  );
  const length = lengthControl(described);
  const words = phraseParts(workload, { ...contextOf(described, options, others), length });
  if (length === undefined || saysLength(workload, options)) return words;
  // `and wait 3 s after each, for 30 s`
  const hasThinkTime = Number(options['think-time'] ?? 0) > 0;
  return [...words, hasThinkTime ? ', for ' : ' for ', length];
}

type Workload = DescribedScenario['choices']['workloads'][number];

function contextOf(
  described: DescribedScenario,
  written: WrittenOptions,
  options: readonly MenuChoice[],
): PhraseContext {
  return {
    id: 'workload',
    label: 'workload',
    written,
    others: { kind: 'choice', options },
    fallback: (name) => `the workload [${name}] runs`,
    bindOption: (option) => ({
      id: `workload.${option}`,
      members: memberNames(described),
      edit: (value) => [{ path: `workload.${option}`, value }],
    }),
  };
}

/** The choice of another workload; none if it has a required option without a sensible value, such as a recording. */
function otherWorkload(described: DescribedScenario, workload: Workload, isChosen: boolean): readonly MenuChoice[] {
  const { name, options = {}, summary } = workload;
  const currentOptions = described.settings.workload.options;
  const written: Record<string, unknown> = {};
  for (const [option, declared] of Object.entries(options)) {
    const value = currentOptions[option] ?? (isRequired(declared) ? initialValue(declared) : undefined);
    if (value !== undefined) written[option] = value;
    else if (isRequired(declared) && !isChosen) return [];
  }
  const text = phraseText(workload, contextOf(described, written, []));

  // Switching keeps the options that both workloads have, removes the others, and adds the required ones.
  const edits: Edit[] = [
    ...Object.keys(currentOptions).flatMap((option) => (option in written ? [] : [{ path: `workload.${option}` }])),
    { path: 'workload.kind', value: name },
    ...Object.entries(written).flatMap(([option, value]) =>
      option in currentOptions ? [] : [{ path: `workload.${option}`, value }],
    ),
  ];
  if (workload.isEndless !== undefined && writtenAt(described, 'stop.after') === undefined) {
    edits.push({ path: 'stop.after', value: writtenTime(DEFAULT_LENGTH_US) });
  }
  const heading = headingIn(WORKLOAD_GROUPS, name) ?? OTHERS;
  const explanation = WORKLOAD_WORDS[name] ?? summary.replaceAll('`', '');
  return [{ heading, text, explanation, isChosen, edits: isChosen ? [] : edits }];
}

function isRequired({ default: otherwise, optional }: OptionDeclaration): boolean {
  return otherwise === undefined && optional === undefined;
}

/** Something sensible for an option that has to be given. */
function initialValue(option: OptionDeclaration): unknown {
  switch (option.type) {
    case 'rate':
      return '50/s';
    case 'whole-number':
      return Math.min(option.max ?? 50, Math.max(option.min ?? 0, 50));
    case 'duration':
      return '1s';
    case 'ratio':
      return '50%';
    case 'size':
      return '1KiB';
    case 'flag':
      return true;
    case 'one-of':
      return option.words[0];
    case 'weights':
      return option.words[0];
    default:
      return undefined;
  }
}

/** The control for the run's duration, if the workload does not end by itself. */
function lengthControl(described: DescribedScenario): Control | undefined {
  const { settings, choices } = described;
  const { kind, options } = settings.workload;
  const workload = choices.workloads.find(({ name }) => name === kind);
  const isEndless = workload?.isEndless !== undefined && !(Number(options['count'] ?? 0) > 0);
  if (!isEndless) return undefined;
  const edit = (value: string) => [{ path: 'stop.after', value }];
  const label = 'duration of the run';
  const us = settings.stop.afterUs;
  return durationControl({ id: 'stop.after', label, us, minUs: 100e3, maxUs: 120e6, edit });
}
