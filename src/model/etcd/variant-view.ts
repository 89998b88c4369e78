/*
 * The read-only view of a member that a *variant* gets: a user's plug-in that replaces some of etcd's decisions. Besides Raft's
 * state, the view has times that etcd does not track, such as when each follower last acknowledged a heartbeat.
 */

import type { Stream } from '../../engine/index.ts';
import type { Raft } from '../raft/raft.ts';
import type { MemberId, Message } from '../raft/types.ts';
import { type DecidingProcess, ROLE_OF_STATE } from './decisions.ts';
import type { FollowerView, VariantMember } from './variant.ts';

/**
 * When each heartbeat was sent, on the leader's clock. A response maps to the time of the heartbeat that it answers.
 *
 * Model: a variant (a plug-in that changes Raft's or etcd's behaviour) can match a response to its heartbeat at no cost. A real
 * implementation would have to add an 8-byte timestamp to both messages.
 */
const SENT_US = new WeakMap<Message, number>();

/** What a variant sees of one process, and the bookkeeping that etcd itself does not need. */
export class VariantView {
  readonly member: VariantMember;
  readonly process: DecidingProcess;
  readonly raft: Raft;
  /** By follower, the newest heartbeat that it has acknowledged. `ackedUs` is when that heartbeat was sent. */
  private readonly acks = new Map<MemberId, { term: number; ackedUs: number; rttUs: number }>();
  leaderHeardUs = 0;
  handedOverInTerm = -1;
  /** The latest term in which the member has deferred a commit. */
  deferredInTerm = -1;
  private wasLastCommitDeferred = false;

  constructor(process: DecidingProcess, own: Pick<VariantMember, 'options' | 'memory'>) {
    this.process = process;
    this.raft = process.raw.raft;
    this.member = Object.freeze(new ReadOnlyMember(this, own)) as unknown as VariantMember;
  }

  readonly nameOf = (id: MemberId): string => this.process.addresses[id - 1]!.name;

  idOf(name: string): MemberId {
    return this.process.addresses.find((address) => address.name === name)!.id;
  }

  heartbeatSent(heartbeat: Message): void {
    SENT_US.set(heartbeat, this.process.clockUs());
  }

  ticked(): void {
    if (this.raft.state === 'StateLeader') this.leaderHeardUs = this.process.clockUs();
  }

  /** This leader has told another member to take over. */
  handedOver(): void {
    this.handedOverInTerm = this.raft.term;
  }

  /** The variant has decided whether this leader commits now. */
  commitDecided(isDeferred: boolean): void {
    const { term } = this.raft;
    const wasDeferred = this.wasLastCommitDeferred && this.deferredInTerm === term;
    this.wasLastCommitDeferred = isDeferred;
    if (isDeferred) this.deferredInTerm = term;
    if (isDeferred !== wasDeferred) this.process.announce(isDeferred ? 'commits-deferred' : 'commits-resumed');
  }

  /** Raft has processed this message. */
  stepped(message: Message): void {
    const { type, from, term } = message;
    const { raft } = this;
    if (term !== raft.term) return;
    const nowUs = this.process.clockUs();
    if (type === 'MsgApp' || type === 'MsgHeartbeat' || type === 'MsgSnap') this.leaderHeardUs = nowUs;
    const sentUs = SENT_US.get(message);
    if (sentUs === undefined) return;
    // A follower passes the heartbeat's time on to its response. The leader gets the RTT from that response.
    if (type === 'MsgHeartbeat') {
      const response = raft.messages.at(-1);
      if (response?.type === 'MsgHeartbeatResp') SENT_US.set(response, sentUs);
    } else if (sentUs > (this.acks.get(from)?.ackedUs ?? -1)) {
      this.acks.set(from, { term, ackedUs: sentUs, rttUs: nowUs - sentUs });
    }
  }

  followers(): readonly FollowerView[] {
    const { state, tracker, term, id: self } = this.raft;
    if (state !== 'StateLeader') return [];
    const others = tracker.configuration.voters.incoming.filter((id) => id !== self);
    return others.map((id) => {
      const known = this.acks.get(id);
      const ack = known?.term === term ? known : undefined;
      const matchIndex = tracker.progress(id)!.match;
      return { name: this.nameOf(id), matchIndex, ackedUs: ack?.ackedUs, rttUs: ack?.rttUs };
    });
  }
}

type FixedFact = 'name' | 'options' | 'memory' | 'heartbeatIntervalUs' | 'electionTimeoutUs' | 'stream';

/** Reports that the variant's decisions may depend on timing. */
function readingTime<Value>(read: (view: VariantView) => Value): (view: VariantView) => Value {
  return (view) => {
    view.process.timeRead?.();
    return read(view);
  };
}

/** How to read each fact that changes while the process runs. */
const CHANGING_FACTS: {
  readonly [Name in Exclude<keyof VariantMember, FixedFact>]: (view: VariantView) => VariantMember[Name];
} = {
  role: ({ raft }) => ROLE_OF_STATE[raft.state],
  term: ({ raft }) => raft.term,
  leader: ({ process, raft }) => process.addresses[raft.lead - 1]?.name,
  voters: ({ raft, nameOf }) => raft.tracker.configuration.voters.incoming.map(nameOf),
  isJoint: ({ raft }) => raft.tracker.configuration.voters.outgoing.length > 0,
  lastIndex: ({ raft }) => raft.log.lastIndex(),
  lastTerm: ({ raft }) => raft.log.lastTerm(),
  commitIndex: ({ raft }) => raft.log.committed,
  appliedIndex: ({ process }) => process.applier.appliedIndex,
  clockUs: readingTime(({ process }) => process.clockUs()),
  leaderHeardUs: readingTime((view) => view.leaderHeardUs),
  followers: readingTime((view) => view.followers()),
  hasHandedOver: (view) => view.handedOverInTerm === view.raft.term,
};

/** The object that a variant gets. The view is private to it, so that a variant cannot reach the process. */
class ReadOnlyMember {
  /** All members share their getters. V8 keeps getters among its long-lived objects, so closures would keep each finished run in memory. */
  static readonly #getters = Object.entries(CHANGING_FACTS).map(([name, read]) => {
    function get(this: ReadOnlyMember): unknown {
      return read(this.#view);
    }
    return [name, { enumerable: true, get }] as const;
  });
  readonly #view: VariantView;

  constructor(view: VariantView, { options, memory }: Pick<VariantMember, 'options' | 'memory'>) {
    this.#view = view;
    const { config, streams } = view.process;
    const { name, raft } = config;
    const fixedFacts: Pick<VariantMember, FixedFact> = {
      name,
      options,
      memory,
      heartbeatIntervalUs: raft.heartbeatIntervalUs,
      electionTimeoutUs: raft.electionTimeoutUs,
      stream: (purpose): Stream => streams.stream(`etcd/${name}/variant/${purpose}`),
    };
    Object.assign(this, fixedFacts);
    for (const [fact, getter] of ReadOnlyMember.#getters) Object.defineProperty(this, fact, getter);
  }
}
