/*
 * The clauses of a scenario's sentence that describe its faults, and the menus that add, replace or end a fault.
 *
 * The playground shows a scenario as an English *sentence* in which some words are *controls* that edit the YAML. Each kind of
 * fault declares a *phrase*: a template such as `{target} [gets a one-way delay] of {delay}`, whose bracketed words open the
 * menu of faults. An *operation* is a fault that an operator performs, such as a restart.
 */

import type { FaultConfig } from '../../model/faults/index.ts';
import { zonesOf } from '../../scenario/placement.ts';
import { listed } from '../../words/list.ts';
import { type Control, type MenuChoice, removal, type SentencePart } from './control.ts';
import { type DescribedScenario, memberNames, roundTimeUs, writtenTime } from './described.ts';
import type { Edit } from './edit.ts';
import { byHeading, FAULT_GROUPS, headingIn, OPERATIONS } from './menus.ts';
import { durationControl } from './number-control.ts';
import { memberText } from './option-control.ts';
import { type PhraseContext, phraseParts, phraseText } from './phrase.ts';

type Fault = DescribedScenario['choices']['faults'][number];

/** Indexes into the scenario's list of faults, in the order in which they happen. */
export function inOrderOfTime(faults: readonly FaultConfig[]): readonly number[] {
  return [...faults.keys()].sort((a, b) => faults[a]!.atUs - faults[b]!.atUs);
}

/** One clause per fault. */
export function faultClauses(described: DescribedScenario): readonly (readonly SentencePart[])[] {
  const { faults } = described.settings;
  const order = described.faultOrder ?? inOrderOfTime(faults);
  return order.map((faultIndex, i) => faultClause(described, faultIndex, faults[order[i - 1] ?? -1]));
}

/**
 * What fails and when: `after 8 s the leader dies for 10 s`. Or what is done: `after 8 s an operator restarts m1`.
 *
 * @param previous the fault that was described last
 */
function faultClause(
  described: DescribedScenario,
  i: number,
  previous: FaultConfig | undefined,
): readonly SentencePart[] {
  const fault = described.settings.faults[i]!;
  const { faults } = described.choices;
  const id = `faults[${i}]`;
  const { action, atUs, drawnAt, everyUs, forUs, options } = fault;
  const declared: Fault = faults.find(({ name }) => name === action) ?? { name: action, summary: '' };
  const timeControl = (key: string, label: string, us: number, minUs: number): Control =>
    durationControl({
      id: `${id}.${key}`,
      label,
      us,
      minUs,
      maxUs: Math.max(roundTimeUs(described.lengthUs * 2), 10e6),
      edit: (value) => [{ path: `${id}.${key}`, value }],
    });
  const others = byHeading(faults, FAULT_GROUPS).map((other) => replacementChoice(described, fault, i, other));

  // The time of injection is either fixed, or drawn at random from the range `drawnAt`.
  const start =
    drawnAt === undefined
      ? startParts(
          timeControl('at', 'when it is injected', atUs, 0),
          atUs,
          previous?.drawnAt ? undefined : previous?.atUs,
        )
      : [
          'between ',
          timeControl('at.uniform.min', 'earliest injection', drawnAt.minUs, 0),
          ' and ',
          timeControl('at.uniform.max', 'latest injection', drawnAt.maxUs, drawnAt.minUs),
        ];
  const repeats =
    everyUs === 0 ? [] : [' and every ', timeControl('every', 'repeat interval', everyUs, 1e5), ' from then on'];
  return [
    ...start,
    ...repeats,
    declared.isOperation && !isOperation(described, previous) ? ' an operator ' : ' ',
    ...phraseParts(declared, contextOf(described, { id, options, others, target: targetControl(described, fault, i) })),
    ...(forUs === 0 ? [] : [' for ', timeControl('for', 'duration of the fault', forUs, 1e5)]),
    removal(id, [{ path: id }]),
  ];
}

/** In `an operator restarts m1, and after 20 s restarts m2`, the second clause needs no subject. */
function isOperation({ choices }: DescribedScenario, fault: FaultConfig | undefined): boolean {
  return choices.faults.find(({ name }) => name === fault?.action)?.isOperation === true;
}

/** `after 2 s`, `from the start`, or `at the same time` as the previous fault. */
function startParts(start: Control, atUs: number, previousUs: number | undefined): readonly SentencePart[] {
  if (atUs === previousUs) return [{ ...start, text: 'at the same time' }];
  return atUs === 0 ? [{ ...start, text: 'from the start' }] : ['after ', start];
}

interface FaultWords {
  readonly id: string;
  readonly options: FaultConfig['options'];
  /** The menu of faults that can replace this fault. */
  readonly others: readonly MenuChoice[];
  readonly target: Control;
}

function contextOf(described: DescribedScenario, { id, options, others, target }: FaultWords): PhraseContext {
  return {
    id,
    label: 'fault',
    written: options,
    target,
    others: { kind: 'choice', options: others },
    fallback: (name) => `{target} suffers [${name}]`,
    bindOption: (option) => ({
      id: `${id}.${option}`,
      members: memberNames(described),
      zones: zonesOf(described.settings),
      edit: (value) => [{ path: `${id}.${option}`, value }],
    }),
  };
}

function targetControl(
  described: DescribedScenario,
  { action, target, otherTargets = [] }: Pick<FaultConfig, 'action' | 'target' | 'otherTargets'>,
  i: number,
): Control {
  const fault = described.choices.faults.find(({ name }) => name === action);
  const roles = fault?.whyNotLeader === undefined ? ['leader', 'follower'] : ['follower'];
  const options = [...roles, ...memberNames(described)].map((name) => ({
    text: memberText(name),
    isChosen: name === target && otherTargets.length === 0,
    edits: [{ path: `faults[${i}].target`, value: name }],
  }));
  const id = `faults[${i}].target`;
  const text =
    otherTargets.length === 0
      ? memberText(target)
      : `the group of ${listed([target, ...otherTargets].map(memberText))}`;
  return { id, label: 'target of the fault', text, input: { kind: 'choice', options } };
}

/** The menu choice that replaces fault `i` by another kind, at the same time and, if possible, on the same target. */
function replacementChoice(described: DescribedScenario, fault: FaultConfig, i: number, other: Fault): MenuChoice {
  const isChosen = other.name === fault.action;
  const kept = other.whyNotLeader !== undefined && fault.target === 'leader' ? 'follower' : fault.target;
  const target = String(other.implied?.['target'] ?? kept);
  const options = isChosen ? fault.options : (other.example ?? {});
  const words = { id: '', options, others: [], target: targetControl(described, { action: other.name, target }, i) };
  const text = phraseText(other, contextOf(described, words));
  const at = `faults[${i}]`;
  const edits: readonly Edit[] = [
    ...Object.keys(fault.options).map((option) => ({ path: `${at}.${option}` })),
    ...(fault.forUs > 0 && other.isMomentary ? [{ path: `${at}.for` }] : []),
    { path: `${at}.action`, value: other.name },
    { path: `${at}.target`, value: target },
    ...Object.entries(options).map(([option, value]) => ({ path: `${at}.${option}`, value })),
  ];
  return { heading: headingOf(other), text, explanation: explanationOf(other), isChosen, edits: isChosen ? [] : edits };
}

function headingOf({ name, isOperation }: Fault): string {
  return headingIn(FAULT_GROUPS, name) ?? (isOperation ? OPERATIONS : 'Something else fails');
}

function explanationOf({ explanation, summary }: Fault): string {
  return explanation ?? summary.replaceAll('`', '');
}

/** Menu choices that add a fault or an operator's action, at a time within the run. */
export function newFaults(described: DescribedScenario): readonly MenuChoice[] {
  const { settings, choices, lengthUs } = described;
  const i = settings.faults.length;
  const [first, peer] = memberNames(described);
  // A fault that can be limited to one link is offered in both forms.
  const forms = byHeading(choices.faults, FAULT_GROUPS).flatMap((fault) => [
    { fault, target: fault.whyNotLeader === undefined ? 'leader' : 'follower', options: fault.example ?? {} },
    ...(fault.linkOf && peer !== undefined ? [{ fault, target: first!, options: { ...fault.example, peer } }] : []),
  ]);
  return forms.map(({ fault, target, options }) => {
    const words = { id: '', options, others: [], target: targetControl(described, { action: fault.name, target }, i) };
    const value = {
      at: writtenTime(roundTimeUs(lengthUs * 0.4)),
      action: fault.name,
      target,
      ...options,
      ...(fault.isMomentary ? {} : { for: writtenTime(Math.min(10e6, roundTimeUs(lengthUs * 0.3))) }),
    };
    const edits: readonly Edit[] = i === 0 ? [{ path: 'faults', value: [value] }] : [{ path: `faults[${i}]`, value }];
    return {
      heading: headingOf(fault),
      text: phraseText(fault, contextOf(described, words)),
      explanation: explanationOf(fault),
      isChosen: false,
      edits,
    };
  });
}

/** Menu choices that give a permanent fault a duration. */
export function endsOfFaults(described: DescribedScenario): readonly MenuChoice[] {
  const { settings, choices, lengthUs } = described;
  return settings.faults.flatMap((fault, i) => {
    const declared = choices.faults.find(({ name }) => name === fault.action);
    if (declared === undefined || declared.isMomentary || fault.forUs > 0) return [];
    const words = { id: '', options: fault.options, others: [], target: targetControl(described, fault, i) };
    const subject = declared.isOperation ? 'an operator ' : '';
    const text = `${subject}${phraseText(declared, contextOf(described, words))} only for a while`;
    const edits = [{ path: `faults[${i}].for`, value: writtenTime(Math.min(10e6, roundTimeUs(lengthUs * 0.3))) }];
    return [{ heading: 'Something recovers', text, isChosen: false, edits }];
  });
}
