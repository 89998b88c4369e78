/*
 * The edits with which `advise` derives its experiments from a scenario's *document*, the parsed YAML. Each edit returns a
 * copy, which has to be validated again, since the scenario may still refer to something that was removed.
 *
 * `changed(document, { 'a.b': value })` sets a path, and `undefined` deletes it. Edits of members need a `calmDocument`.
 */

import { changed, type Document } from '../../scenario/change.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';

/** Any map within a document. */
type Data = Document;
type MemberData = Data & { readonly name: string };

/** A document that has passed validation, and the scenario that it resolves to. */
export interface Checked {
  readonly document: Document;
  readonly scenario: ResolvedScenario;
}

/** Removes the faults and the sweep, and expands `cluster.members` into a list in which each member has its own disk settings. */
export function calmDocument(document: Document): Document {
  const { members = 3, disk } = mapAt(document, 'cluster');
  const listed: readonly unknown[] =
    typeof members === 'number' ? Array.from({ length: members }, (_, i) => `m${i + 1}`) : (members as unknown[]);
  const calm = changed(document, {
    faults: undefined,
    sweep: undefined,
    'cluster.disk': undefined,
    'cluster.members': undefined,
  });
  return changed(calm, {
    'cluster.disk': disk,
    'cluster.members': listed.map((member) => ({
      ...(disk !== undefined && { disk }),
      ...(typeof member === 'string' ? { name: member } : (member as Data)),
    })),
  });
}

/** etcd's timeouts, ms. */
export interface Timeouts {
  readonly heartbeatMs: number;
  readonly electionMs: number;
}

/** Sets timeouts for the cluster, and for members with flags of their own. */
export function withTimeouts(document: Document, { heartbeatMs, electionMs }: Timeouts): Document {
  const own = membersOf(document).flatMap((member, i) =>
    Object.keys(mapAt(member, 'raft')).length > 0 ? [`cluster.members[${i}].raft`] : [],
  );
  const changes = ['cluster.raft', ...own].flatMap((flags) => [
    [`${flags}.election-timeout-max`, undefined],
    [`${flags}.heartbeat-interval`, `${heartbeatMs}ms`],
    [`${flags}.election-timeout`, `${electionMs}ms`],
  ]);
  return changed(document, Object.fromEntries(changes));
}

/**
 * Sets the length of the run. Removes the warm-up, which may be longer than the run, and which `advise`'s measurements ignore.
 */
export function withRunTime(document: Document, seconds: number): Document {
  return changed(document, { 'stop.after': `${Math.ceil(Math.round(seconds * 1e6) / 1000)}ms`, 'warm-up': undefined });
}

const ALWAYS_SLOW = { between: '0s', lasting: '24h' };

/** Removes the disks' slow phases (rare periods of slow fsyncs), except those of the member `slow`, which get this `timing`. */
export function withSteadyDisks(document: Document, slow?: string, timing = ALWAYS_SLOW): Document {
  const changes = membersOf(document).flatMap((member, i) => {
    const { 'slow-phases': phases } = mapAt(member, 'disk');
    if (phases === undefined) return [];
    const timed = { ...(phases as Data), ...timing };
    return [[`cluster.members[${i}].disk.slow-phases`, member.name === slow ? timed : undefined]];
  });
  return changed(document, Object.fromEntries(changes));
}

/**
 * Kills the leader again and again.
 *
 * Model: when `advise` tests failover by killing the leader repeatedly, clients send only a few writes, and the database is small.
 * A busy cluster takes a little longer to elect a new leader.
 */
export function withLeaderKills(document: Document, { times, everyMs }: { times: number; everyMs: number }): Document {
  return changed(withRunTime(document, ((times + 0.9) * everyMs) / 1000), {
    'cluster.prefill': undefined,
    workload: { kind: 'open-loop', operations: 'put', rate: '5/s' },
    faults: [{ every: `${everyMs}ms`, action: 'crash', target: 'leader', for: `${Math.round(everyMs / 2)}ms` }],
  });
}

/** @param document from `calmDocument`, which makes the members a list */
function membersOf(document: Document): readonly MemberData[] {
  return mapAt(document, 'cluster')['members'] as readonly MemberData[];
}

/** The map under a key; empty if the key is missing or holds something else. */
function mapAt(data: Data, key: string): Data {
  const value = data[key];
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Data) : {};
}
