import { type FaultEffect, type FaultWords, faults, type Injection } from '../../model/faults/index.js';
import { partition } from '../../model/faults/partition.js';
import { listed } from '../../words/list.js';

/** The fields of an injected fault that are needed to describe it. */
export type NamedFault = Pick<Injection, 'fault' | 'member'> &
  Partial<Pick<Injection, 'effect' | 'peer' | 'unreachable' | 'hidesBuiltIn'>> & { readonly form?: string | undefined };

/** The default text for `{others}`: those from whom a network fault cuts off its target. */
const OTHERS: Readonly<Partial<Record<FaultEffect, string>>> = {
  'no-peers': 'its peers',
  'no-clients': 'the clients',
  'no-network': 'everyone',
};

/** A fault's text templates, with `{target}` and `{others}` filled in. A plug-in's fault gets generic ones with its name. */
export function wordsOfFault({
  fault,
  member,
  effect = 'unknown',
  form = '',
  peer,
  unreachable,
  hidesBuiltIn,
}: NamedFault): Required<FaultWords> {
  const builtIn = hidesBuiltIn ? undefined : faults.find(({ name }) => name === fault);
  const words: FaultWords = builtIn?.wordsByForm?.[form] ??
    builtIn?.words ?? {
      noun: `"${fault}" on {target}`,
      present: `"${fault}" is injected into {target}`,
      past: `"${fault}" was injected into {target}`,
      lasted: `"${fault}" acted on {target}`,
      ends: `"${fault}" on {target} is over`,
      mark: fault,
      endMark: 'is back',
    };
  const otherSide = unreachable && effect !== 'no-clients' ? listed(unreachable) : undefined;
  const others = peer ?? otherSide ?? OTHERS[effect] ?? 'others';
  const filled = (text: string): string =>
    text.replace(/\{(target|others)\}/g, (_, key) => (key === 'target' ? member : others));
  const entries = Object.entries({ lasted: words.past, ...words }).map(([key, text]) => [key, filled(text)]);
  return Object.fromEntries(entries);
}

/** The noun for the same fault on all of these members at once: `the slow disk on m1, m2 and m3`. */
export function incidentNoun({ unreachable: _, ...named }: NamedFault, members: readonly string[]): string {
  const { fault, effect } = named;
  const member = listed(members);
  const { noun } = wordsOfFault({ ...named, member });
  const possessive = `${member}'s `;
  if (!noun.startsWith(possessive)) return noun;
  if (fault === partition.name && effect === 'no-peers') return `the partition between ${member}`;
  return `the ${noun.slice(possessive.length)} on ${member}`;
}
