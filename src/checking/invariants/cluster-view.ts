/*
 * Rebuilds the Raft state of a simulated cluster from the events of its members, for the safety invariants to inspect.
 *
 * Logs are compared by hash. A *digest* stands for the content of one entry, and a *running hash* for a whole log prefix: hash(i)
 * = logHash(hash(i - 1), term(i), digest(i)).
 */
import type { MemberEvent, MessageEvent, VoterSet } from '../../model/etcd/index.ts';
import { describeConfChange } from '../../model/raft/confchange/conf-change.ts';
import type { Entry } from '../../model/raft/types.ts';
import { haveSameVoters } from './quorum.ts';

/** What is known of one member. While the member is down, `term`, `commitIndex` and `appliedIndex` keep their last values. */
class MemberView {
  /** The log on its disk. */
  readonly log = new LogView();
  /** The term in memory, and the one on disk. */
  term = 0;
  durableTerm = 0;
  /** The term that it leads; undefined if it leads none. */
  leads: number | undefined;
  commitIndex = 0;
  appliedIndex = 0;
}

/** A log up to some entry, and the first member that had it. */
interface Prefix {
  readonly hash: number;
  readonly member: string;
}

/**
 * The state of the cluster as its events describe it. All invariants share one view.
 *
 * It keeps some ten bytes per entry and member and never forgets any, which is enough for runs of minutes.
 */
export class ClusterView {
  /** The end of the committed log, according to the first member that committed it. Earlier entries are not kept. */
  readonly committed = new LogView();
  /** The term of the member that first committed the end of `committed`. A leader may commit an entry of an earlier term. */
  committedInTerm = 0;
  /** Every configuration that took effect, sorted by index. */
  readonly configs: { readonly index: number; readonly config: VoterSet; readonly member: string }[] = [];
  private readonly members = new Map<string, MemberView>();
  /** By index, then by term. */
  private readonly prefixes: (Map<number, Prefix> | undefined)[] = [];
  private readonly digests = new WeakMap<object, number>();
  /** One object for all equal changes of the configuration. */
  private readonly confChanges = new Map<string, object>();
  /** The members that have just started for the first time, and have yet to report their initial entries. */
  private readonly awaitingInitialLog = new Set<string>();
  private nextDigest = 1;

  /** The names of the members that start with the cluster, followed by those that have started since. */
  readonly names: string[];

  constructor(firstMembers: readonly string[]) {
    this.names = [...firstMembers];
  }

  member(name: string): MemberView {
    let view = this.members.get(name);
    if (view === undefined) {
      view = new MemberView();
      this.members.set(name, view);
    }
    return view;
  }

  /** The first log that had an entry with this index and term. */
  prefix(index: number, term: number): Prefix | undefined {
    return this.prefixes[index]?.get(term);
  }

  /**
   * A number that is equal for entries with equal content.
   *
   * Members pass on the data of an entry by reference and never change it, so an object stands for its content. Only a
   * leader's empty entries have none. The entries with which a log begins are each member's own, so changes of the
   * configuration are compared by what they say.
   */
  digestOf({ confChange, data }: Entry): number {
    // When the Raft core is checked alone, proposals are positive numbers. Negated, they differ from all other digests.
    if (typeof data === 'number') return -data;
    const content =
      confChange === undefined ? (data as object | undefined) : this.internConfChange(describeConfChange(confChange));
    if (content === undefined) return 0;
    const digest = this.digests.get(content) ?? this.nextDigest++;
    this.digests.set(content, digest);
    return digest;
  }

  private internConfChange(name: string): object {
    const change = this.confChanges.get(name) ?? {};
    this.confChanges.set(name, change);
    return change;
  }

  /** Updates the view with an event. */
  takeIn(event: MemberEvent | MessageEvent): void {
    const member = this.member(event.member);
    switch (event.kind) {
      case 'became-leader':
        member.leads = event.term;
        return;
      case 'stepped-down':
      case 'crashed':
        member.leads = undefined;
        return;
      case 'term-changed':
        member.term = event.term;
        // A new term ends its leadership at once, though `stepped-down` comes later.
        if (member.leads !== event.term) member.leads = undefined;
        return;
      case 'vote-stored':
        member.durableTerm = event.term;
        return;
      case 'entries-stored':
        this.awaitingInitialLog.delete(event.member);
        for (const entry of event.entries) this.append(event.member, member.log, entry);
        return;
      case 'committed':
        member.commitIndex = event.index;
        this.commit(event.index, event.entryTerm, member.term);
        return;
      case 'applied':
        member.appliedIndex = event.entry.index;
        return;
      case 'snapshot-applied':
        member.appliedIndex = event.index;
        return;
      case 'configured':
        this.configure(event.index, event.config, event.member);
        return;
      case 'snapshot-stored': {
        const { index, term } = event;
        const hash = this.prefix(index, term)?.hash ?? logHash(EMPTY_LOG_HASH, term, index);
        member.log.restart({ index, term, hash });
        return;
      }
      case 'started':
        this.start(member, event);
    }
  }

  /**
   * Whether the view already has what the event reports. After `started`, a member also announces the commit index that it has found on
   * its disk, and the entries with which a new cluster begins.
   */
  isRepetition(event: MemberEvent | MessageEvent): boolean {
    if (event.kind === 'committed') return event.index === this.member(event.member).commitIndex;
    return event.kind === 'entries-stored' && this.awaitingInitialLog.has(event.member);
  }

  private start(member: MemberView, event: Extract<MemberEvent, { kind: 'started' }>): void {
    const { term, appliedIndex, commitIndex = appliedIndex } = event;
    member.term = term;
    member.durableTerm = term;
    member.commitIndex = commitIndex;
    member.appliedIndex = appliedIndex;
    // Only an empty disk has term 0. The member's machine may have been replaced.
    if (term === 0) member.log.restart({ index: 0, term, hash: EMPTY_LOG_HASH });
    if (event.isRestart) return;
    if (!this.names.includes(event.member)) this.names.push(event.member);

    // The initial log is committed from the start. These entries stand in for it, until a later event tells its content.
    for (let index = member.log.lastIndex + 1; index <= commitIndex; index++) member.log.append(index, term, 0);
    if (commitIndex > appliedIndex) this.awaitingInitialLog.add(event.member);
  }

  private append(member: string, log: LogView, entry: Entry): void {
    const { index, term } = entry;
    const hash = log.append(index, term, this.digestOf(entry));
    if (hash === undefined || this.prefix(index, term) !== undefined) return;
    const prefixes = this.prefixes[index] ?? new Map<number, Prefix>();
    this.prefixes[index] = prefixes.set(term, { hash, member });
  }

  private commit(index: number, term: number, memberTerm: number): void {
    const hash = index > this.committed.lastIndex ? this.prefix(index, term)?.hash : undefined;
    if (hash === undefined) return;
    this.committed.restart({ index, term, hash });
    this.committedInTerm = Math.max(term, memberTerm);
  }

  /** Inserts a configuration into `configs`, at the lowest log index at which it has been seen. */
  private configure(index: number, config: VoterSet, member: string): void {
    const { configs } = this;
    let at = configs.length;
    while (at > 0 && configs[at - 1]!.index > index) at--;
    const before = configs[at - 1];
    const after = configs[at];
    // A snapshot holds the configuration of an earlier entry, which is not a new one.
    if (before !== undefined && (before.index === index || haveSameVoters(before.config, config))) return;
    if (after !== undefined && haveSameVoters(after.config, config)) configs[at] = { ...after, index };
    else configs.splice(at, 0, { index, config, member });
  }
}

/**
 * A log as terms and running hashes by index. Two logs agree up to an index if their hashes there are equal.
 *
 * Of everything before `firstIndex`, only the last term and hash are known.
 */
class LogView {
  private firstIndex = 1;
  private terms: number[] = [];
  private hashes: number[] = [];
  private baseTerm = 0;
  private baseHash = EMPTY_LOG_HASH;

  get lastIndex(): number {
    return this.firstIndex + this.terms.length - 1;
  }

  /** 0 if unknown. */
  termAt(index: number): number {
    if (index === this.firstIndex - 1) return this.baseTerm;
    return this.terms[index - this.firstIndex] ?? 0;
  }

  /** The hash of all entries up to `index`; undefined if unknown. */
  hashAt(index: number): number | undefined {
    if (index === this.firstIndex - 1) return this.baseHash;
    return this.hashes[index - this.firstIndex];
  }

  /** Whether the log, or the snapshot before it, has this entry and all earlier ones. */
  holds(index: number, term: number): boolean {
    return index < this.firstIndex - 1 || (index <= this.lastIndex && this.termAt(index) === term);
  }

  /** Adds an entry in place of all from its index on. @returns the hash up to it; undefined if it leaves a gap or is too old */
  append(index: number, term: number, digest: number): number | undefined {
    if (index < this.firstIndex || index > this.lastIndex + 1) return undefined;
    const hash = logHash(this.hashAt(index - 1) ?? EMPTY_LOG_HASH, term, digest);
    const kept = index - this.firstIndex;
    if (kept < this.terms.length) {
      this.terms.length = kept;
      this.hashes.length = kept;
    }
    this.terms.push(term);
    this.hashes.push(hash);
    return hash;
  }

  /** Becomes the empty log after a snapshot. */
  restart({ index, term, hash }: { readonly index: number; readonly term: number; readonly hash: number }): void {
    this.firstIndex = index + 1;
    this.terms = [];
    this.hashes = [];
    this.baseTerm = term;
    this.baseHash = hash;
  }
}

const EMPTY_LOG_HASH = 0x2545f491;

/** The hash of a log with one more entry. It has 52 bits, so that it stays a whole number. */
function logHash(before: number, term: number, digest: number): number {
  const low = mix(before | 0, term, digest);
  const high = mix(Math.floor(before / 0x100000000) ^ 0x5bd1e995, digest, term);
  return (high & 0xfffff) * 0x100000000 + (low >>> 0);
}

function mix(hash: number, a: number, b: number): number {
  let mixed = Math.imul(hash ^ (a | 0), 0x01000193);
  mixed = Math.imul(mixed ^ (b | 0) ^ (mixed >>> 15), 0x85ebca6b);
  mixed = Math.imul(mixed ^ Math.floor(b / 0x100000000) ^ (mixed >>> 13), 0xc2b2ae35);
  return mixed ^ (mixed >>> 16);
}
