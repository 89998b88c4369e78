/*
 * Splits the start-up time of a Kubernetes control plane into *parts*, such as disk and replication (docs/reference/metrics.md).
 *
 * The *critical path* is the chain of work and waits that decided when the start-up ended. Each wait for an etcd request is
 * divided into the request's *stages* (stages.ts), using the *recording* of all events of the run. Each stage has a default part,
 * which *rules* override for some periods: for example, time inside a member counts as `disk` while that member writes its WAL.
 * Members are given by their indexes in the recording.
 */

import { sum } from 'd3-array';
import { partitionPoint } from '../../engine/index.ts';
import type { Request } from '../../model/api/index.ts';
import { disablesMember } from '../../model/faults/index.ts';
import type { CriticalPath } from '../../model/workload/critical-path.ts';
import { faultSpans } from './fault-spans.ts';
import type { Recording } from './recording.ts';
import { type Stage, type StageName, stagesOf } from './stages.ts';

export type BreakdownPart = 'client' | 'forwarding' | 'replication' | 'disk' | 'cpu' | 'waiting' | 'control_plane';

/** The default part of each stage. The part `client` is the time between the client and the member. */
const DEFAULT_PART: Readonly<Record<StageName, BreakdownPart>> = {
  client: 'waiting',
  request: 'client',
  queue: 'cpu',
  round: 'replication',
  forward: 'forwarding',
  election: 'waiting',
  prepare: 'cpu',
  copy: 'replication',
  disk: 'disk',
  ask: 'replication',
  confirm: 'replication',
  commit: 'cpu',
  tell: 'forwarding',
  execute: 'cpu',
  answer: 'client',
  nothing: 'waiting',
};

interface Period {
  readonly fromUs: number;
  readonly toUs: number;
}

/** Chronological and without overlaps. */
type Periods = readonly Period[];

/** Assigns the time within the periods to the part. */
type Rule = readonly [Periods, BreakdownPart];

/**
 * The duration of each part in µs. The parts add up to the length of the path.
 *
 * @param rowOf finds a request's row in the recording
 */
export function breakdownOf(
  path: CriticalPath,
  recording: Recording,
  rowOf: (request: Request, issuedUs: number) => number,
): Readonly<Record<BreakdownPart, number>> {
  const controlPlaneUs = path.toUs - path.fromUs - sum(path.waits, ({ fromUs, toUs }) => toUs - fromUs);
  const parts = {
    client: 0,
    forwarding: 0,
    replication: 0,
    disk: 0,
    cpu: 0,
    waiting: 0,
    control_plane: controlPlaneUs,
  };
  const members = recording.members.map((_, member) => periodsOf(recording, member));
  // The intersection of all members' stalled periods.
  const allStalled = members.reduce((all, { stalled }) => all.flatMap((period) => clippedTo(stalled, period)), ALWAYS);
  const { error, member } = recording.requests.columns;
  for (const { awaited, fromUs, toUs } of path.waits) {
    const row = typeof awaited === 'object' ? rowOf(awaited, fromUs) : undefined;
    if (row === undefined || error[row]! >= 0) {
      // A failed request, or a wait for anything but a request, is `waiting`. Opening a connection is `client`, unless all
      // members were stalled meanwhile: then the connection has also waited for gRPC's back-off.
      const isHandshake = awaited === 'connection' && clippedTo(allStalled, { fromUs, toUs }).length === 0;
      parts[isHandshake ? 'client' : 'waiting'] += toUs - fromUs;
      continue;
    }
    const stages = stagesOf(recording, row);
    for (const stage of stages) {
      // The wait for the watch event of a write ends a little before or after its response.
      const endUs = stage === stages.at(-1) ? toUs : Math.min(stage.toUs, toUs);
      const rules = rulesFor(stage, members, member[row]!);
      for (const [part, us] of split({ fromUs: stage.fromUs, toUs: endUs }, rules)) parts[part] += us;
    }
  }
  return parts;
}

const ALWAYS: Periods = [{ fromUs: 0, toUs: Number.POSITIVE_INFINITY }];

/** The rules for one stage, highest priority first. @param server the member that received the request */
function rulesFor(stage: Stage, members: readonly MemberPeriods[], server: number): readonly Rule[] {
  const { name, member, message, fromUs, toUs } = stage;
  const otherwise: Rule = [ALWAYS, DEFAULT_PART[name]];
  if (member === undefined) return [otherwise];
  const rules = [server, member, message?.from ?? member].map((each): Rule => [members[each]!.stalled, 'waiting']);
  // A write of the WAL holds up Raft's loop, and a commit of the database holds up reads and writes.
  const addRulesInsideMember = (each: number, period: Period): void => {
    rules.push(
      [clippedTo(members[each]!.syncing, period), 'disk'],
      [clippedTo(members[each]!.maintained, period), 'waiting'],
      [[period], 'cpu'],
    );
  };
  if (message !== undefined) {
    addRulesInsideMember(message.from, { fromUs, toUs: message.writtenUs });
    addRulesInsideMember(message.to, { fromUs: message.arrivedUs, toUs });
  } else if (name === 'round')
    rules.push([members[member]!.forwarding, 'forwarding'], [members[member]!.syncing, 'disk']);
  else if (DEFAULT_PART[name] === 'cpu' && name !== 'queue') addRulesInsideMember(member, stage);
  return [...rules, otherwise];
}

/** Divides a period among parts. The first rule takes the time that it covers, and the gaps go to the other rules. */
function* split(period: Period, [rule, ...others]: readonly Rule[]): Generator<readonly [BreakdownPart, us: number]> {
  if (rule === undefined || period.toUs <= period.fromUs) return;
  let { fromUs } = period;
  for (const covered of clippedTo(rule[0], period)) {
    yield* split({ fromUs, toUs: covered.fromUs }, others);
    yield [rule[1], covered.toUs - covered.fromUs];
    fromUs = covered.toUs;
  }
  yield* split({ fromUs, toUs: period.toUs }, others);
}

/** The periods in which one member was in each of these conditions. */
interface MemberPeriods {
  /** The member has no leader, or a fault has disabled the member or its leader. */
  readonly stalled: Periods;
  /** It writes its WAL, or commits its database. */
  readonly syncing: Periods;
  /** An operation such as a defragmentation may hold it up. */
  readonly maintained: Periods;
  /** Its request for a ReadIndex, or the leader's response, is in flight. */
  readonly forwarding: Periods;
}

function periodsOf(recording: Recording, member: number): MemberPeriods {
  const { disks, messages, states, endUs } = recording;
  const faults = faultSpans(recording.moments);
  const disabled = (each: number): Periods =>
    merged(faults.filter((fault) => disablesMember(fault.effect) && fault.member === recording.members[each]));
  const { atUs, values: leaders } = states[member]!.leader;
  const leaderless = [...leaders].flatMap((leader, i) =>
    clippedTo(leader === -1 ? ALWAYS : disabled(leader), { fromUs: atUs[i]!, toUs: atUs[i + 1] ?? endUs }),
  );
  const writes = [...disks.member.keys()].filter((row) => disks.member[row] === member);
  const { type, from, to, sentUs, arrivedUs } = messages.columns;
  const [question, response] = ['MsgReadIndex', 'MsgReadIndexResp'].map((name) => messages.types.indexOf(name));
  const forwarded = [...type.keys()].filter(
    (row) => (type[row] === question && from[row] === member) || (type[row] === response && to[row] === member),
  );
  return {
    stalled: merged([...disabled(member), ...leaderless]),
    maintained: merged(
      faults.filter(
        (fault) =>
          fault.effect === 'interrupted' && (fault.isClusterWide || fault.member === recording.members[member]),
      ),
    ),
    syncing: merged(writes.map((row) => ({ fromUs: disks.askedUs[row]!, toUs: disks.endedUs[row]! }))),
    forwarding: merged(forwarded.map((row) => ({ fromUs: sentUs[row]!, toUs: arrivedUs[row]! }))),
  };
}

/** Also false for a period whose end is NaN, such as that of a lost message. */
const hasLength = ({ fromUs, toUs }: Period): boolean => fromUs < toUs;

/** The intersection of the periods with one period. */
function clippedTo(periods: Periods, { fromUs, toUs }: Period): Periods {
  const first = partitionPoint(periods, (each) => each.toUs <= fromUs);
  const end = partitionPoint(periods, (each) => each.fromUs < toUs);
  return periods
    .slice(first, end)
    .map((each) => ({ fromUs: Math.max(each.fromUs, fromUs), toUs: Math.min(each.toUs, toUs) }))
    .filter(hasLength);
}

/** The union of periods, which may overlap and be in any order. */
function merged(periods: readonly Period[]): Periods {
  const all: { fromUs: number; toUs: number }[] = [];
  for (const { fromUs, toUs } of periods.filter(hasLength).sort((a, b) => a.fromUs - b.fromUs)) {
    const last = all.at(-1);
    if (last !== undefined && fromUs <= last.toUs) last.toUs = Math.max(last.toUs, toUs);
    else all.push({ fromUs, toUs });
  }
  return all;
}
