/*
 * Finds the first *divergence* in a run of complete members: the first moment at which a member's state is not what the committed log
 * requires. The reference is a `ReplayedLog`, which executes the committed entries on the checker's own model of etcd's API.
 *
 * A violation often shows much later, and at another member. For example, m2 loses a lease when it installs a snapshot, and Equal Hash
 * fails only once a put uses that lease. The comparison reads every key after every entry, so it runs only when a counterexample is replayed.
 */

import { coversKey } from '../../checking/history/etcd-operation.ts';
import { branchTaken } from '../../checking/history/etcd-state.ts';
import { describeInFull, quote } from '../../checking/history/etcd-words.ts';
import { countWhile } from '../../checking/history/lists.ts';
import { type ReplayedEntry, ReplayedLog, type ReplayedState } from '../../checking/replay/replayed-log.ts';
import type { KeyValue } from '../../model/api/index.ts';
import type { Member, MemberEvent, MessageEvent } from '../../model/etcd/index.ts';
import { MvccStore } from '../../model/etcd/storage/index.ts';
import type { Observations } from '../../model/observations.ts';
import { listed } from '../../words/list.ts';
import { type Narrative, runTimeText } from '../narrative.ts';

/** The part of a member's state that the log determines. */
interface AppliedState extends Omit<ReplayedState, 'store'> {
  readonly revision: number;
  readonly keys: readonly KeyValue[];
}

interface StateDifference {
  /** Such as `keys` or `leases`. */
  readonly aspect: string;
  readonly text: string;
}

type ProcessParts = NonNullable<Member['process']>['parts'];

const MAX_KEYS_SHOWN = 3;

// Built-in bugs in reads and watches replace these methods on a store. The originals show what the store really holds.
const { range: readKeys, events: readChanges } = MvccStore.prototype;

export class DivergenceFinder {
  private readonly log = new ReplayedLog();
  private readonly members: () => readonly Member[];
  private readonly narrative: Narrative;
  /** By recipient and index, as in `m2 7`. */
  private readonly snapshotSenders = new Map<string, string>();
  private hasFound = false;

  constructor(members: () => readonly Member[], narrative: Narrative) {
    this.members = members;
    this.narrative = narrative;
  }

  /** Call this before the invariants subscribe, since a violation ends the run at once. */
  listenTo(observations: Observations): void {
    for (const topic of ['roles', 'steps', 'messages'] as const) observations.subscribe(topic, this.observe);
  }

  private readonly observe = (event: MemberEvent | MessageEvent): void => {
    if (this.hasFound) return;
    if (event.kind === 'applied') this.log.add(event.entry, event.atUs);
    if (event.kind === 'message-received' && event.message.snapshot !== undefined)
      this.snapshotSenders.set(`${event.member} ${event.message.snapshot.index}`, event.from);
    // A member publishes `hashed` after each command that it has executed.
    if (event.kind === 'hashed' || event.kind === 'snapshot-applied' || event.kind === 'started') this.compare(event);
  };

  private compare(event: MemberEvent): void {
    const { kind, member, atUs } = event;
    const { entries, states } = this.log;
    const names = this.members().map(({ name }) => name);
    const parts = this.members()[names.indexOf(member)]!.process?.parts;
    if (parts === undefined) return;

    const { appliedIndex } = parts.applier;
    const position = countWhile(entries, ({ index }) => index <= appliedIndex);
    const found = stateOfMember(parts);
    const differencesFrom = (state: ReplayedState): StateDifference[] =>
      differencesBetween({ found, expected: stateOfLog(state) }, names);
    const differences = differencesFrom(states[position]!);
    if (differences.length === 0 && kind === 'hashed') differences.push(...this.wrongOrder(parts.store, position));
    if (differences.length === 0) return;

    // A snapshot or a restart may have brought a valid state that belongs to another index.
    const details = differences.map(({ text }) => text);
    const matching = kind === 'hashed' ? -1 : states.findIndex((state) => differencesFrom(state).length === 0);
    if (matching > 0) details.push(`its state is that of the log after ${entryText(entries[matching - 1]!)}`);

    this.hasFound = true;
    this.narrative.diagnose({
      atUs,
      member,
      label: `departs from the log in its ${listed([...new Set(differences.map(({ aspect }) => aspect))])}`,
      text: `${member} is the first to depart from the committed log, at ${runTimeText(atUs)}, when it ${this.occasionText(event, appliedIndex)}: ${details.join('; ')}`,
    });
  }

  private occasionText({ kind, member }: MemberEvent, appliedIndex: number): string {
    if (kind === 'started') return `restarts with the log applied up to index ${appliedIndex}`;
    if (kind === 'snapshot-applied')
      return `installs the snapshot of index ${appliedIndex} from ${this.snapshotSenders.get(`${member} ${appliedIndex}`)}`;
    const entry = this.log.entries.find(({ index }) => index === appliedIndex);
    return `applies ${entry === undefined ? `entry ${appliedIndex}` : entryText(entry)}`;
  }

  /**
   * The order of the changes within a revision shows in watches and in the hash. etcd deletes a range, or the keys of a lease, in key
   * order. It executes the writes of a transaction in the order of the request.
   */
  private wrongOrder(store: MvccStore, position: number): StateDifference[] {
    const { revision } = store;
    if (position === 0 || this.log.states[position - 1]!.store.revision === revision) return [];
    const keys = readChanges.call(store, { start: '', end: undefined }, revision, revision).map(({ kv }) => kv.key);
    const expected = keys.toSorted();
    const { command } = this.log.entries[position - 1]!;
    if (command.kind === 'txn') {
      const branch = branchTaken(this.log.states[position - 1]!.store, command) ? command.success : command.failure;
      const firstWriteOf = (key: string): number =>
        branch.findIndex((each) => each.kind !== 'range' && coversKey(key, each));
      expected.sort((a, b) => firstWriteOf(a) - firstWriteOf(b));
    }
    if (keys.every((key, i) => key === expected[i])) return [];
    const text = `it changes keys in the order ${keys.join(', ')} instead of ${expected.join(', ')}`;
    return [{ aspect: 'order of changes', text }];
  }
}

function stateOfMember({ store, lessor, applier }: ProcessParts): AppliedState {
  const all = readKeys.call(store, { kind: 'range', key: '\0', rangeEnd: '\0' });
  return {
    revision: store.revision,
    compactRevision: store.compactRevision,
    keys: all.kind === 'error' ? [] : all.kvs,
    leases: lessor.snapshot().map(({ leaseId }) => leaseId),
    alarms: applier.alarms,
  };
}

function stateOfLog({ store, ...rest }: ReplayedState): AppliedState {
  const keys: KeyValue[] = [];
  store.keys.scan('', undefined, ({ kv }) => void keys.push(kv));
  return { ...rest, revision: store.revision, keys };
}

/** @param names the members' names, in the order of their ids */
function differencesBetween(
  { found, expected }: { readonly found: AppliedState; readonly expected: AppliedState },
  names: readonly string[],
): StateDifference[] {
  const differences: StateDifference[] = [];
  const compareValues = (aspect: string, subject: string, read: (state: AppliedState) => number | string): void => {
    if (read(found) !== read(expected))
      differences.push({ aspect, text: `${subject} is ${read(found)} instead of ${read(expected)}` });
  };
  const compareSets = (aspect: 'leases' | 'alarms', describe: (id: number) => string): void => {
    const missing = expected[aspect].filter((id) => !found[aspect].includes(id)).map(describe);
    const extra = found[aspect].filter((id) => !expected[aspect].includes(id)).map(describe);
    if (missing.length > 0) differences.push({ aspect, text: `it lacks ${listed(missing)}` });
    if (extra.length > 0) differences.push({ aspect, text: `it has ${listed(extra)}, which should not exist` });
  };

  const allKeys = new Set([...found.keys, ...expected.keys].map(({ key }) => key).sort());
  for (const key of allKeys) compareValues('keys', key, ({ keys }) => keyText(keys.find((kv) => kv.key === key)));
  const keyCount = differences.length;
  if (keyCount > MAX_KEYS_SHOWN)
    differences.splice(MAX_KEYS_SHOWN, keyCount, { aspect: 'keys', text: `${keyCount} keys differ in total` });

  compareValues('revision', 'its revision', ({ revision }) => revision);
  compareValues('compacted revision', 'its compacted revision', ({ compactRevision }) => compactRevision);
  compareSets('leases', (id) => `lease ${id}`);
  compareSets('alarms', (id) => `the NOSPACE alarm of ${names[id - 1]}`);
  return differences;
}

/** Such as `"v2" @5 (version 2, created @3, lease 1001)`, where @ marks a revision. */
function keyText(kv: KeyValue | undefined): string {
  if (kv === undefined) return 'absent';
  const { value, modRevision, version, createRevision, leaseId } = kv;
  const details: string[] = [];
  if (version !== 1 || createRevision !== modRevision) details.push(`version ${version}, created @${createRevision}`);
  if (leaseId) details.push(`lease ${leaseId}`);
  return `${quote(value.text)} @${modRevision}${details.length === 0 ? '' : ` (${details.join(', ')})`}`;
}

export function entryText({ index, command }: ReplayedEntry): string {
  const isRequest = command.kind !== 'alarm' && command.kind !== 'lease-checkpoint';
  return `entry ${index}, ${isRequest ? describeInFull(command) : command.kind}`;
}
