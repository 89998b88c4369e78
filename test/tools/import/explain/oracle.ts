import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import type { Diagnosis } from '../../../../src/tools/import/explain/diagnosis.ts';
import type { Finding } from '../../../../src/tools/import/explain/finding.ts';

/** What scripts/record-incidents.ts has injected into a real cluster, and what the members logged. */
export interface Recorded {
  readonly name: string;
  readonly version: string;
  readonly format: 'json' | 'text';
  readonly faults: readonly Fault[];
  readonly atEnd: { readonly leader?: string };
  readonly members: readonly RecordedMember[];
  /** What `endpoint status` and `endpoint health` printed afterwards. */
  readonly etcdctl: string;
}

export interface RecordedMember {
  readonly name: string;
  readonly id: string;
  readonly host: string;
  readonly log: string;
}

export interface Fault {
  readonly kind: string;
  readonly member: string;
  readonly fromSec: number;
  /** Missing if the fault never ends. */
  readonly toSec?: number;
}

export function recordedIn(path: string | URL): readonly Recorded[] {
  return JSON.parse(brotliDecompressSync(readFileSync(path)).toString());
}

/** For each fault, the causes that describe it correctly. Maintenance does not count as a problem. */
const TRUE_OF: Readonly<Record<string, readonly Finding['kind'][]>> = {
  pause: ['stall', 'silent'],
  'slow-disk': ['disk-stall', 'stall'],
  crash: ['down'],
  stop: ['stop', 'down'],
  partition: ['cut-off', 'silent'],
  'power-off': ['silent'],
  remove: ['planned-removal', 'removed', 'exit', 'down'],
  'fill-quota': ['no-space'],
  'fill-volume': ['exit', 'down'],
};
/** Faults that leave the affected member in the quorum. */
const STAYS = ['slow-disk', 'fill-quota'];
/** Members notice a lost peer within two election timeouts, and report a probe up to 6 s late. */
const NOTICE_SEC = 2.5;
const REPORT_SEC = 7;

/** The input of a diagnosis. */
export interface Given {
  /** Whether the input has the complete log of every member. */
  readonly isWhole: boolean;
  /** The time of the last line. */
  readonly endSec: number;
  /** The times of the warnings in the input. */
  readonly warnedSec: readonly number[];
  /** The member that a name in the diagnosis stands for. */
  readonly memberOf: (name: string) => string | undefined;
}

/** For complete logs, a `right` diagnosis names every fault and the final state. For an excerpt, it names at least one fault. */
export type Grade = 'right' | 'inconclusive' | `wrong: ${string}`;

export function grade({ verdict, findings, state }: Diagnosis, recorded: Recorded, given: Given): Grade {
  const { isWhole, endSec, warnedSec, memberOf } = given;
  const faults = recorded.faults.filter(({ kind }) => kind in TRUE_OF);
  const names = (fault: Fault, { kind, member }: Finding): boolean =>
    TRUE_OF[fault.kind]!.includes(kind) && (member === undefined || memberOf(member) === fault.member);
  const isFaulty = (name: string | undefined) =>
    name === undefined || faults.some(({ member }) => member === memberOf(name));
  const invented = findings.find((finding) =>
    finding.isCause
      ? !faults.some((fault) => names(fault, finding))
      : finding.kind === 'link' && !isFaulty(finding.member) && !isFaulty(finding.peer),
  );
  if (invented !== undefined) return `wrong: ${invented.text}`;
  const isShown = ({ fromSec, toSec = Infinity }: Fault) =>
    isWhole || warnedSec.some((atSec) => atSec > fromSec && atSec < toSec + 1);
  if (verdict === 'all-clear' && faults.some(isShown)) return 'wrong: all clear';

  const leaving = faults.filter(({ kind }) => !STAYS.includes(kind));
  const surely = leaving.filter(({ fromSec, toSec = Infinity }) => fromSec + NOTICE_SEC < endSec && endSec < toSec);
  // TCP doubles its timeout during a partition, so the member's return may be delayed by as long as the partition lasted.
  const backSec = ({ kind, fromSec, toSec = Infinity }: Fault): number =>
    kind === 'partition' ? 2 * toSec - fromSec : toSec;
  const maybe = leaving.filter((fault) => fault.fromSec - 1 < endSec && endSec < backSec(fault) + REPORT_SEC);
  const isMajority = (some: readonly Fault[]): boolean => some.length > recorded.members.length / 2;
  const present = [...state.absent.keys()].find((name) => !maybe.some(({ member }) => member === memberOf(name)));
  if (present !== undefined) return `wrong: ${present} is not absent`;
  if (state.quorum === 'lost' && !isMajority(maybe)) return 'wrong: the quorum is not lost';
  if (state.quorum === 'held' && isMajority(surely)) return 'wrong: the quorum is lost';
  if (state.leader && surely.some(({ member }) => member === memberOf(state.leader!)))
    return `wrong: ${state.leader} does not lead`;
  if (state.isSizeKnown && state.size !== recorded.members.length && !faults.some(({ kind }) => kind === 'remove'))
    return `wrong: not ${state.size} members`;

  if (verdict === 'all-clear') return 'right';
  if (!isWhole) return verdict === 'cause' ? 'right' : 'inconclusive';
  const lasting = leaving.filter(({ kind, toSec }) => toSec === undefined && kind !== 'remove');
  const isNamed = (fault: Fault) =>
    findings.some((each) => names(fault, each) && (each.member || fault.kind === 'fill-quota'));
  const hasState = isMajority(lasting)
    ? state.quorum === 'lost'
    : memberOf(state.leader ?? '') === recorded.atEnd.leader;
  return verdict === 'cause' &&
    faults.every(isNamed) &&
    hasState &&
    lasting.every(({ member }) => [...state.absent.keys()].map(memberOf).includes(member))
    ? 'right'
    : 'inconclusive';
}
