/* Chooses the names by which a diagnosis calls the members, and pairs each name with the logs that the member wrote. */

import { withoutPort } from '../address-book.ts';
import type { MeasuredMember } from '../members.ts';
import type { MemberRole, Membership } from '../membership.ts';
import { inputsOfKind, type MemberLog, type ParsedInput } from '../parsed-input.ts';
import { dialedHosts } from '../roster.ts';

/** A member that a diagnosis mentions, or the unidentified writer of a log. */
export interface Actor {
  /** A name that the user recognises: from etcd, a log prefix or a file, or else the host or the id. The scenario's may differ. */
  readonly name: string;
  readonly id?: string | undefined;
  /** Undefined for the writer of a log that may be any of the members. */
  readonly role?: MemberRole;
  /** Defined only for a voter, since only voters are in the scenario. */
  readonly member: MeasuredMember | undefined;
  readonly logs: readonly MemberLog[];
}

/** Everybody who appears in a diagnosis. */
export type Cast = readonly Actor[];

/** @param members the voters and the learners */
export function castOf(
  members: readonly MeasuredMember[],
  parsedInputs: readonly ParsedInput[],
  { membership, isAnonymous = false }: { readonly membership: Membership; readonly isAnonymous?: boolean | undefined },
): Cast {
  const logs = inputsOfKind(parsedInputs, 'member-log');
  const dialed = dialedHosts(parsedInputs);
  // The name of the only file, such as etcd.log, does not identify a member.
  const isOneFile = new Set(logs.map(({ source }) => source)).size === 1;
  const isFileName = (name: string): boolean =>
    isOneFile && logs.some((log) => !log.isPrefixed && log.origin === name && log.name !== name);
  const candidateNames = members.map(({ knownAs, id = '' }) =>
    [...knownAs.flatMap((name) => [withoutPort(name), name]), dialed.get(id), id].filter(
      (name) => name && !isFileName(name),
    ),
  );
  const nameOf = (member: MeasuredMember, i: number): string => {
    const uniqueName = candidateNames[i]!.find((name) =>
      candidateNames.every((names, j) => i === j || !names.includes(name)),
    );
    return isAnonymous ? member.name : (uniqueName ?? (member.logs.length > 0 ? 'this member' : 'an unnamed member'));
  };
  // The imported scenario may assume a member that no source shows. A diagnosis does not.
  const isSeen = (member: MeasuredMember, i: number): boolean =>
    logs.length === 0 || candidateNames[i]!.length + member.logs.length > 0;
  const cast = new Map<string, Actor>();
  for (const [i, member] of members.entries()) {
    if (!isSeen(member, i)) continue;
    const actor = { name: nameOf(member, i), id: member.id, logs: member.logs };
    cast.set(
      member.name,
      member.isLearner ? { ...actor, role: 'learner', member: undefined } : { ...actor, role: 'voter', member },
    );
  }

  // A former member's successor often has the same name.
  const formerIds = [...membership.roles].flatMap(([id, role]) => (role === 'former' ? id : []));
  const named = [...logs, ...inputsOfKind(parsedInputs, 'listed-member')].filter(({ name }) => name !== undefined);
  for (const [i, id] of formerIds.entries()) {
    const own = named.find(({ memberId }) => memberId === id)?.name ?? id;
    const unique = [own, `the former ${own}`].find((each) => [...cast.values()].every(({ name }) => name !== each));
    const name = isAnonymous ? `former member ${i + 1}` : (unique ?? id);
    cast.set(`former ${id}`, {
      name,
      id,
      role: 'former',
      member: undefined,
      logs: logs.filter(({ memberId }) => memberId === id),
    });
  }

  // Logs that were matched to no member get actors of their own.
  const matched = new Set([...cast.values()].flatMap((actor) => actor.logs));
  for (const log of logs.filter((each) => !matched.has(each))) {
    const name = isAnonymous ? 'another member' : log.isPrefixed ? log.origin : `the member in ${log.source}`;
    // The leading space keeps this key apart from the members' names.
    cast.set(` ${name}`, { name, member: undefined, logs: [...(cast.get(` ${name}`)?.logs ?? []), log] });
  }
  return [...cast.values()];
}

export function namesWithRole(cast: Cast, wanted: MemberRole): readonly string[] {
  return cast.filter(({ role }) => role === wanted).map(({ name }) => name);
}

/** The actors that may count towards the quorum: the voters, and the unidentified writers of logs. */
export function possibleVoters(cast: Cast): Cast {
  return cast.filter(({ role = 'voter' }) => role === 'voter');
}
