import { sum } from 'd3-array';
import { partitionPoint } from '../../engine/index.js';
import type { Request } from '../../model/api/index.js';
import { disablesMember } from '../../model/faults/index.js';
import type { CriticalPath } from '../../model/workload/critical-path.js';
import { faultSpans } from './fault-spans.js';
import type { Recording } from './recording.js';
import { type Stage, type StageName, stagesOf } from './stages.js';

/* Splits the critical path of a control plane's start-up into parts that add up to its length: see docs/reference/metrics.md. */

export type BreakdownPart = 'client' | 'forwarding' | 'replication' | 'disk' | 'cpu' | 'waiting' | 'control_plane';

const PART_OF: Readonly<Record<StageName, BreakdownPart>> = {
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

/** Whatever falls into the periods belongs to the part. */
type Rule = readonly [Periods, BreakdownPart];

/** @param rowOf finds a request in the recording @returns µs */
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
  const allStalled = members.reduce((all, { stalled }) => all.flatMap((period) => clippedTo(stalled, period)), ALWAYS);
  const { error, member } = recording.requests.columns;
  for (const { awaited, fromUs, toUs } of path.waits) {
    const row = typeof awaited === 'object' ? rowOf(awaited, fromUs) : undefined;
    if (row === undefined || error[row]! >= 0) {
      // A connection that no member could take has also waited for gRPC's back-off.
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

/** The first rule that covers a moment counts. @param server the member that has the request */
function rulesFor(stage: Stage, members: readonly MemberPeriods[], server: number): readonly Rule[] {
  const { name, member, message, fromUs, toUs } = stage;
  const otherwise: Rule = [ALWAYS, PART_OF[name]];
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
  else if (PART_OF[name] === 'cpu' && name !== 'queue') addRulesInsideMember(member, stage);
  return [...rules, otherwise];
}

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

interface MemberPeriods {
  /** It has no leader, or a fault has taken it or its leader out. */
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

function clippedTo(periods: Periods, { fromUs, toUs }: Period): Periods {
  const first = partitionPoint(periods, (each) => each.toUs <= fromUs);
  const end = partitionPoint(periods, (each) => each.fromUs < toUs);
  return periods
    .slice(first, end)
    .map((each) => ({ fromUs: Math.max(each.fromUs, fromUs), toUs: Math.min(each.toUs, toUs) }))
    .filter(hasLength);
}

function merged(periods: readonly Period[]): Periods {
  const all: { fromUs: number; toUs: number }[] = [];
  for (const { fromUs, toUs } of periods.filter(hasLength).sort((a, b) => a.fromUs - b.fromUs)) {
    const last = all.at(-1);
    if (last !== undefined && fromUs <= last.toUs) last.toUs = Math.max(last.toUs, toUs);
    else all.push({ fromUs, toUs });
  }
  return all;
}
