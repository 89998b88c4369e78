import { type FaultEffect, type FaultWords, faults, type Injection } from '../../model/faults/index.ts';
import { partition } from '../../model/faults/partition.ts';
import { linkText, zoneText } from '../../run/measuring/timeline.ts';
import { listed } from '../../words/list.ts';

/** The fields of an injected fault that are needed to describe it. */
export type NamedFault = Pick<Injection, 'fault' | 'member'> &
  Partial<Pick<Injection, 'effect' | 'peer' | 'link' | 'unreachable' | 'hidesBuiltIn' | 'isZoneWide' | 'zone'>> & {
    readonly form?: string | undefined;
  };

/** The default text for `{others}`: those from whom a network fault cuts off its target. */
const OTHERS: Readonly<Partial<Record<FaultEffect, string>>> = {
  'no-peers': 'its peers',
  'no-clients': 'the clients',
  'no-network': 'everyone',
};

/** A fault's text templates, with their placeholders filled in. A plug-in's fault gets generic ones with its name. */
export function wordsOfFault(named: NamedFault): Required<FaultWords> {
  const {
    fault,
    member,
    effect = 'unknown',
    form = '',
    peer,
    link,
    unreachable,
    hidesBuiltIn,
    isZoneWide,
    zone,
  } = named;
  const builtIn = hidesBuiltIn ? undefined : faults.find(({ name }) => name === fault);
  const words: FaultWords = (link && builtIn?.linkWords) ??
    builtIn?.wordsByForm?.[form] ??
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
  const values: Readonly<Record<string, string>> = {
    target: member,
    others,
    zone: zoneText({ zone, member }),
    link: linkText(named),
  };
  const filled = (text: string): string => text.replace(/\{(target|others|zone|link)\}/g, (_, key) => values[key]!);
  const templates = { lasted: words.past, ...words, ...(isZoneWide && builtIn?.zoneWords) };
  const entries = Object.entries(templates).map(([key, text]) => [key, filled(text)]);
  return Object.fromEntries(entries);
}

/** The noun for the same zone-wide fault in several zones: `the power loss in zone a and zone b`. */
export function zonesNoun(injections: readonly [NamedFault, ...NamedFault[]]): string {
  const zones = listed([...new Set(injections.map(zoneText))].sort());
  return wordsOfFault(injections[0]).noun.replace(zoneText(injections[0]), () => zones);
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
