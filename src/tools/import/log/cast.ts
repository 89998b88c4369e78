import type { MeasuredMember } from '../members.js';
import { inputsOfKind, type MemberLog, type ParsedInput } from '../parsed-input.js';
import { dialedHosts, withoutPort } from '../roster.js';

/** A member or client that a diagnosis mentions. */
export interface Actor {
  /** One that the user knows: from etcd, a prefix or a file, or else the host or the id. A scenario may have another. */
  readonly name: string;
  /** Undefined for the writer of a log that may be any of the members. */
  readonly member: MeasuredMember | undefined;
  readonly logs: readonly MemberLog[];
}

export type Cast = readonly Actor[];

export function castOf(
  members: readonly MeasuredMember[],
  parsedInputs: readonly ParsedInput[],
  isAnonymous = false,
): Cast {
  const logs = inputsOfKind(parsedInputs, 'member-log');
  const dialed = dialedHosts(parsedInputs);
  // The name of the only file, such as etcd.log, does not identify a member.
  const isOneFile = new Set(logs.map(({ source }) => source)).size === 1;
  const isFileName = (name: string): boolean =>
    isOneFile && logs.some((log) => !log.isPrefixed && log.origin === name && log.name !== name);
  const known = members.map(({ knownAs, id = '' }) =>
    [...knownAs.flatMap((name) => [withoutPort(name), name]), dialed.get(id), id].filter(
      (name) => name && !isFileName(name),
    ),
  );
  const nameOf = (member: MeasuredMember, i: number): string => {
    const own = known[i]!.find((name) => known.every((names, j) => i === j || !names.includes(name)));
    return isAnonymous ? member.name : (own ?? (member.logs.length > 0 ? 'this member' : 'an unnamed member'));
  };
  // A twin may assume a member that no source shows. A diagnosis does not.
  const isSeen = (member: MeasuredMember, i: number): boolean =>
    logs.length === 0 || known[i]!.length + member.logs.length > 0;
  const cast = new Map<string, Actor>(
    members.flatMap((member, i) =>
      isSeen(member, i) ? [[member.name, { name: nameOf(member, i), member, logs: member.logs }]] : [],
    ),
  );
  for (const log of logs.filter((each) => !members.some((member) => member.logs.includes(each)))) {
    const name = isAnonymous ? 'another member' : log.isPrefixed ? log.origin : `the member in ${log.source}`;
    cast.set(` ${name}`, { name, member: undefined, logs: [...(cast.get(` ${name}`)?.logs ?? []), log] });
  }
  return [...cast.values()];
}
