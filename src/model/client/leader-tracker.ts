/*
 * Tracks the leader for a client-side load balancer that sends writes there. The *hint* is the endpoint that the client
 * believes to be the leader. In the simulator, unlike in released etcd, the header of every response names the leader.
 */

import type { StatusCode } from '../api/index.ts';
import type { CallEnd, PolicyEnv } from './policy.ts';

/** This value is an assumption, since no released client tracks the leader. */
const STATUS_TIMEOUT_US = 2_000_000;
/** The minimum time from one poll to an extra poll after the hint was dropped. */
export const MIN_INTERVAL_US = 1_000_000;

/** Errors of the leader which suggest that it no longer leads. */
export const LEADER_LOSS_CODES: ReadonlySet<StatusCode> = new Set([
  'Unavailable',
  'DeadlineExceeded',
  'FailedPrecondition',
]);

/** What a program believes about the leader. */
export interface LeaderHint {
  /** Endpoint of the leader; undefined while none is known. */
  readonly leader: string | undefined;
  /** A channel has lost its connection to that endpoint. */
  disconnected(endpoint: string): void;
  /** Updates the hint from a finished call. */
  heard(end: CallEnd): void;
}

export interface TrackerSettings {
  /** Time between two rounds of status polls while no leader is known, µs. */
  readonly rediscoveryUs: number;
  /** Time between two rounds of status polls while a leader is known, µs. */
  readonly refreshUs: number;
}

/**
 * Finds the leader from status polls and from the headers of all responses.
 *
 * A new *generation* begins whenever the hint changes or is dropped. Responses to requests of an earlier one cannot change the
 * hint.
 * Within a generation the higher term wins, since a deposed leader may not know yet.
 */
export class LeaderTracker implements LeaderHint {
  leader: string | undefined = undefined;
  private readonly env: PolicyEnv;
  private readonly settings: TrackerSettings;
  private term = 0;
  private generation = 0;
  private generationBeganUs = 0;
  private lastPollUs = 0;
  private isPollScheduled = false;
  /**
   * False from when the hint is dropped until a newer term or a successful write confirms a leader. Polling goes on meanwhile.
   */
  private isConfirmed = false;
  /** The term in which the hint was last dropped. */
  private droppedInTerm = 0;

  constructor(env: PolicyEnv, settings: TrackerSettings) {
    this.env = env;
    this.settings = settings;
    this.poll();
    this.tick();
  }

  disconnected(endpoint: string): void {
    if (endpoint === this.leader) this.dropHint();
  }

  heard({ call, endpoint, placedUs, outcome }: CallEnd): void {
    const isStale = placedUs < this.generationBeganUs;
    if (outcome.kind === 'error') {
      if (!isStale && call.mutation && endpoint === this.leader && LEADER_LOSS_CODES.has(outcome.code)) this.dropHint();
      return;
    }
    if (call.mutation && endpoint === this.leader) this.isConfirmed = true;
    const { leader, raftTerm } = outcome.header;
    if (leader === undefined || leader === this.leader || isStale || raftTerm < this.term) return;
    this.adopt(leader, raftTerm);
  }

  private dropHint(): void {
    this.leader = undefined;
    this.isConfirmed = false;
    this.droppedInTerm = this.term;
    this.beginGeneration();
    this.pollSoon();
  }

  private adopt(leader: string, term: number): void {
    this.leader = leader;
    this.term = term;
    if (term > this.droppedInTerm) this.isConfirmed = true;
    this.beginGeneration();
  }

  private beginGeneration(): void {
    this.generation++;
    this.generationBeganUs = this.env.nowUs;
  }

  /** Asks now, or as soon as `MIN_INTERVAL_US` allows. */
  private pollSoon(): void {
    if (this.isPollScheduled) return;
    const waitUs = this.lastPollUs + MIN_INTERVAL_US - this.env.nowUs;
    if (waitUs <= 0) {
      this.poll();
      return;
    }
    this.isPollScheduled = true;
    this.env.after(waitUs, () => {
      this.isPollScheduled = false;
      this.poll();
    });
  }

  private poll(): void {
    let { generation } = this;
    this.lastPollUs = this.env.nowUs;
    for (const endpoint of this.env.endpoints) {
      this.env.askStatus(endpoint, STATUS_TIMEOUT_US, (outcome) => {
        if (outcome.kind !== 'status') return;
        const { leader, header } = outcome;
        if (leader === undefined || leader === this.leader) return;
        if (generation !== this.generation || header.raftTerm < this.term) return;
        this.adopt(leader, header.raftTerm);
        // The other responses of this round are as recent as this one, so they still count.
        generation = this.generation;
      });
    }
  }

  private tick(): void {
    const { rediscoveryUs, refreshUs } = this.settings;
    this.env.after(rediscoveryUs, () => {
      if (this.leader === undefined || !this.isConfirmed || this.env.nowUs - this.lastPollUs >= refreshUs) this.poll();
      this.tick();
    });
  }
}
