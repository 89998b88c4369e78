/* Turns parsed `ping` and `mtr` output into RTTs between members, by finding out which member pinged which. */

import { basename } from 'node:path';
import { durationText } from '../../words/duration.ts';
import { percentText } from '../../words/number.ts';
import type { MeasuredMember } from './members.ts';
import { inputsOfKind, type ParsedInput, type ParseResult, type Ping, type RoundTrip } from './parsed-input.ts';
import { memberCalled, membersInFileName } from './table-names.ts';

interface Cluster {
  readonly members: readonly MeasuredMember[];
  readonly parsedInputs: readonly ParsedInput[];
}

/** The members between which `ping` or `mtr` was run, or why that is not known. */
type Ends = { readonly from: MeasuredMember; readonly to: MeasuredMember } | { readonly why: string };

/** The round trips that `ping` and `mtr` saw between two members. */
export function pingedTrips({ members, parsedInputs }: Cluster): readonly RoundTrip[] {
  return inputsOfKind(parsedInputs, 'ping').flatMap((ping): RoundTrip[] => {
    const ends = endsOf(ping, { members, parsedInputs });
    if ('why' in ends || ping.us === undefined) return [];
    return [{ kind: 'round-trip', source: ping.source, from: ends.from.name, to: ends.to.name, us: ping.us }];
  });
}

/** Tells the user what was taken from a ping, or why it was not used. */
export function pingAccount(ping: Ping, cluster: Cluster): ParseResult {
  const { us, lossRatio } = ping;
  const ends = endsOf(ping, cluster);
  const unused = (why: string): ParseResult => ({ told: [], unused: [why] });
  if ('why' in ends) return unused(ends.why);
  const between = `${ends.from.name} to ${ends.to.name}`;
  if (us === undefined) return unused(`${between}, since there was no reply`);
  const loss = `the loss of ${percentText(lossRatio)} from ${between}; if that is usual, add it to network.links`;
  return { told: [`${durationText(us)} from ${between} and back`], unused: lossRatio === 0 ? [] : [loss] };
}

/**
 * `ping` prints its target, but not its sender. The sender is taken from the shell prompt before the output (`ping.from`), else
 * from the file's name, else it is the only member that the file does not ping.
 */
function endsOf(ping: Ping, { members, parsedInputs }: Cluster): Ends {
  const { source } = ping;
  const called = (names: readonly string[]) =>
    names.map((name) => memberCalled(name, members)).find((each) => each !== undefined);
  const to = called(ping.to);
  if (to === undefined) return { why: `ping to ${ping.to[0]}, since no member has that name` };
  const anywhereInFileName = members.filter(({ name }) => basename(source).includes(name));
  const sender =
    ping.from === undefined
      ? [...membersInFileName(source, members), ...anywhereInFileName].find((member) => member !== to)
      : called([ping.from]);
  if (sender !== undefined) return sender === to ? { why: `ping from ${to.name} to itself` } : { from: sender, to };
  if (ping.from !== undefined)
    return { why: `ping from ${ping.from} to ${to.name}, since no member is called ${ping.from}` };
  const reached = inputsOfKind(parsedInputs, 'ping')
    .filter((other) => other.source === source)
    .map((other) => called(other.to));
  const [unpinged, ...others] = members.filter((member) => !reached.includes(member));
  if (unpinged !== undefined && others.length === 0) return { from: unpinged, to };
  return {
    why: `ping to ${to.name}, since its sender is unknown; name the file after the member that pings, such as ${members.find((each) => each !== to)?.name}.txt`,
  };
}
