/*
 * Which members the API servers know, from their `--etcd-servers`. A twin whose clients used all members would hide that a short list
 * is a single point of failure.
 */

import { listed } from '../../../words/list.js';
import { type Annotated, assumed, read } from '../annotated.js';
import type { MeasuredMember } from '../members.js';
import { inputsOfKind, type ParsedInput } from '../parsed-input.js';
import { hostOf, withoutPort } from '../roster.js';

/** The setting `client.endpoints`. Undefined if no source has the flag, or if each API server uses the member beside it. */
export function endpointsOf(
  members: readonly MeasuredMember[],
  parsedInputs: readonly ParsedInput[],
): Annotated | undefined {
  const lists = inputsOfKind(parsedInputs, 'topology').filter(({ urls }) => urls !== undefined);
  if (lists.length === 0 || lists.some(({ topology }) => topology === 'stacked')) return undefined;
  const flag = `--etcd-servers in ${listed([...new Set(lists.map(({ source }) => source))])}`;
  const urls = [...new Set(lists.flatMap((list) => list.urls!))];

  const strangers = urls.filter((url) => memberAt(url, members) === undefined).length;
  if (strangers > 0) {
    const which = strangers === 1 ? "an address that is no member's" : `${strangers} addresses that are no member's`;
    return assumed(
      members.map(({ name }) => name),
      `${flag} has ${which}, such as a load balancer's`,
    );
  }

  const names = [...new Set(urls.map((url) => memberAt(url, members)!.name))];
  const areListsAlike = lists.every((list) => new Set(list.urls).size === urls.length);
  return areListsAlike
    ? read(names, flag)
    : assumed(names, `the lists of ${flag} differ, and a scenario has one for all API servers`);
}

/** A member is known by its client port or by that of its metrics, so the host decides, unless several members share it. */
function memberAt(url: string, members: readonly MeasuredMember[]): MeasuredMember | undefined {
  const address = hostOf(url);
  const exact = members.find(({ knownAs }) => knownAs.includes(address));
  const onHost = members.filter(({ knownAs }) => knownAs.some((each) => withoutPort(each) === withoutPort(address)));
  return exact ?? (onHost.length === 1 ? onHost[0] : undefined);
}
