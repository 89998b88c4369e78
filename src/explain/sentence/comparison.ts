/*
 * Supports comparing two scenarios in the playground: says how they differ, and offers scenarios to compare with.
 *
 * The playground shows a scenario as an English *sentence* in which some words are *controls* that edit the YAML. Two scenarios
 * are compared by the texts of their controls. *Distance* is the one-way egress delay of the members, or else of the clients.
 */

import { type ResolvedScenario, SHIPPED_CHOICES } from '../../scenario/index.ts';
import { durationText } from '../../words/duration.ts';
import { balancerChoices, hasBalancer } from './balancer-clause.ts';
import { type Control, type MenuChoice, plainText, type Sentence, type SentencePart } from './control.ts';
import { type DescribedScenario, writtenAt } from './described.ts';
import { delayKind, distanceEdits, distancePath, distanceUs } from './distance-clause.ts';
import { sentenceOf } from './sentence.ts';
import { DISTANCES_US, delayText, oneRegionChoice } from './zones-clause.ts';

/** How a scenario differs from the one that the playground compares it with. */
export interface Differences {
  /** What the other scenario says instead, by the control's id: `round robin`. */
  readonly instead: ReadonlyMap<string, string>;
  /** Whether this description is complete; otherwise one of the two has clauses that the other lacks. */
  readonly isAll: boolean;
}

export function differencesOf(sentence: Sentence, other: Sentence): Differences {
  const here = controlTexts(sentence);
  const there = controlTexts(other);
  const instead = new Map<string, string>();
  for (const [id, text] of there) if (here.has(id) && here.get(id) !== text) instead.set(id, text);
  // The control `togetherness` says where the members are. It may be missing, as it is in a scenario without delay.
  const isInBoth = (id: string): boolean => (here.has(id) && there.has(id)) || id === 'togetherness';
  return { instead, isAll: [...here.keys(), ...there.keys()].every(isInBoth) };
}

function controlTexts(sentence: Sentence): ReadonlyMap<string, string> {
  const controls = sentence.filter((part): part is Control => typeof part !== 'string' && part.text !== '');
  return new Map(controls.map(({ id, text }) => [id, text]));
}

/** A change of the egress delay, and of nothing else. */
export interface DistanceChange {
  /** Negative if the delay got shorter. */
  readonly byUs: number;
  /** The change as the subject of a sentence: `30 ms more one-way delay`. */
  readonly subject: string;
}

/** Undefined if the two scenarios have the same delay, or differ in anything else. */
export function distanceChange(settings: ResolvedScenario, other: ResolvedScenario): DistanceChange | undefined {
  if (withoutDelays(settings) !== withoutDelays(other)) return undefined;
  const [here, there] = [settings, other].map((each) => ({ ...DESCRIBED_DEFAULTS, settings: each }));
  const [us, otherUs] = [distanceUs(here!), distanceUs(there!)];
  const isSameKind = us === 0 || otherUs === 0 || distancePath(here!) === distancePath(there!);
  if (us === otherUs || !isSameKind) return undefined;
  const byUs = us - otherUs;
  const kind = delayKind(byUs > 0 ? here! : there!);
  return { byUs, subject: `${durationText(Math.abs(byUs))} ${byUs > 0 ? 'more' : 'less'} ${kind}` };
}

/** A longer phrase does not fit into a headline. */
const MAX_SUBJECT_CHARACTERS = 40;

/**
 * The change from the other scenario to this one, as the subject of a sentence: `The change to pick leader`.
 *
 * @param differences the number of settings in which they differ, including those that the sentence does not show
 */
export function changeSubject(settings: ResolvedScenario, other: ResolvedScenario, differences: number): string {
  if (differences > 1) return 'The change';
  const distance = distanceChange(settings, other);
  if (distance !== undefined) return distance.subject;
  const [own, instead] = [differingWords(settings, other), differingWords(other, settings)];
  if (own !== '' && instead !== '' && own.length <= MAX_SUBJECT_CHARACTERS) return `The change to ${own}`;
  const isOnlyFaultsRemoved =
    other.faults.length > 0 && withoutDelays({ ...other, faults: [] }) === withoutDelays(settings) && own === '';
  return isOnlyFaultsRemoved ? `Removing the ${other.faults.length === 1 ? 'fault' : 'faults'}` : 'The change';
}

const DESCRIBED_DEFAULTS = { data: {}, choices: SHIPPED_CHOICES, lengthUs: 0 };

function withoutDelays({ cluster, network, client, workload, faults, stop }: ResolvedScenario): string {
  const all = [cluster, network, client, workload, faults, stop];
  return JSON.stringify(all, (key, value: unknown) => (key === 'delayUs' ? 0 : value));
}

/** Balancers that people want to see side by side. */
const RIVALS = ['round-robin', 'pick-leader', 'leader-aware'];

/** The menu of what to compare a run with. The choice without edits keeps the run as the baseline for the next change. */
export function comparisonsOf(described: DescribedScenario): readonly MenuChoice[] {
  const { settings, choices } = described;
  const rivals = choices.balancers.filter(({ name }) => hasBalancer(settings) && RIVALS.includes(name));
  const balancers = balancerChoices(described, rivals)
    .filter(({ isChosen }) => !isChosen)
    .map(
      (choice): MenuChoice => ({ heading: 'Requests routed', text: choice.text, isChosen: false, edits: choice.edits }),
    );
  const withoutFaults = { text: 'the same without faults', isChosen: false, edits: [{ path: 'faults', value: [] }] };
  const next: MenuChoice = { text: 'whatever I change next', isChosen: false, edits: [] };
  return [...(settings.faults.length === 0 ? [] : [withoutFaults]), next, ...delayChoices(described), ...balancers];
}

function delayChoices(described: DescribedScenario): readonly MenuChoice[] {
  const { hosts } = described.settings.network;
  const hasDistance = hosts.every(({ zone }) => zone === undefined);
  if (!hasDistance || writtenAt(described, 'network.members.egress.profile') !== undefined) return [];
  const at = (us: number): readonly MenuChoice[] =>
    us === distanceUs(described)
      ? []
      : [{ text: delayText(us, delayKind(described)), isChosen: false, edits: distanceEdits(described, us) }];
  return [...at(0), ...oneRegionChoice(described), ...DISTANCES_US.flatMap(at)].map(({ text, edits }) => ({
    heading: 'Another network',
    text,
    isChosen: false,
    edits,
  }));
}

/**
 * What sets one scenario apart from another, as a phrase from its own sentence: `pick leader`.
 *
 * @returns empty if their sentences are the same, or if the words that differ make no sense without their clause
 */
export function differingWords(settings: ResolvedScenario, other: ResolvedScenario): string {
  const { controls, isPhrase } = differingControls(sentenceOf(settings), sentenceOf(other));
  return isPhrase ? controls.map(({ text }) => text).join(', ') : '';
}

/** Like `differingWords`, but whole clauses if the words alone make no sense: `after 12 s the leader crashes for 10 s`. */
export function captionOf(settings: ResolvedScenario, other: ResolvedScenario): string {
  const sentence = sentenceOf(settings);
  const { controls, isPhrase } = differingControls(sentence, sentenceOf(other));
  if (isPhrase) return controls.map(({ text }) => text).join(', ');

  // Split the sentence into clauses at its punctuation, and keep those that have a differing control.
  const clauses: SentencePart[][] = [[]];
  for (const part of sentence) {
    const [first, ...others] = typeof part === 'string' ? part.split(/[,.](?: and)?(?: |$)/) : [part];
    clauses.at(-1)!.push(first!);
    clauses.push(...others.map((each) => [each]));
  }
  const differing = clauses.filter((clause) => controls.some((control) => clause.includes(control)));
  return differing.map((clause) => plainText(clause).trim()).join(', ');
}

/** The controls that the other sentence lacks or words differently. They are a phrase unless one is new, or a number without a unit. */
function differingControls(sentence: Sentence, other: Sentence) {
  const texts = controlTexts(other);
  const controls = sentence.filter(
    (part): part is Control => typeof part !== 'string' && part.text !== '' && texts.get(part.id) !== part.text,
  );
  const isBare = ({ id, text }: Control): boolean =>
    (!texts.has(id) && id !== 'togetherness') || /^[\d.,]+$/.test(text);
  return { controls, isPhrase: !controls.some(isBare) };
}
