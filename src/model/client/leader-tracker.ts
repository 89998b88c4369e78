import type { StatusCode } from '../api/index.js';
import type { CallEnd, PolicyEnv } from './policy.js';

/** Assumed: no released client tracks the leader. */
const STATUS_TIMEOUT_US = 2_000_000;
/** Members are not asked more often than this, however many responses invalidate the hint. */
export const MIN_INTERVAL_US = 1_000_000;

/** Errors of the leader which suggest that it no longer leads. */
export const DOUBTFUL: ReadonlySet<StatusCode> = new Set(['Unavailable', 'DeadlineExceeded', 'FailedPrecondition']);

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
  /** The same while a leader is known, µs. */
  readonly refreshUs: number;
}

/**
 * Finds the leader from status answers and from the headers of all answers.
 *
 * A new generation begins whenever the hint changes or is dropped. Answers to questions of an earlier generation are ignored.
 * Within a generation the higher term wins, since a deposed leader may not know yet.
 */
export class LeaderTracker implements LeaderHint {
  leader: string | undefined = undefined;
  private readonly env: PolicyEnv;
  private readonly settings: TrackerSettings;
  private term = 0;
  private generation = 0;
  private generationBeganUs = 0;
  private askedUs = 0;
  private willAsk = false;
  /** False once the hint is suspect, until a newer term or a successful mutation settles it. Meanwhile, all endpoints are asked. */
  private sure = false;
  private doubtedTerm = 0;

  constructor(env: PolicyEnv, settings: TrackerSettings) {
    this.env = env;
    this.settings = settings;
    this.ask();
    this.tick();
  }

  disconnected(endpoint: string): void {
    if (endpoint === this.leader) this.doubt();
  }

  heard({ call, endpoint, placedUs, outcome }: CallEnd): void {
    const late = placedUs < this.generationBeganUs;
    if (outcome.kind === 'error') {
      if (!late && call.mutation && endpoint === this.leader && DOUBTFUL.has(outcome.code)) this.doubt();
      return;
    }
    if (call.mutation && endpoint === this.leader) this.sure = true;
    const { leader, raftTerm } = outcome.header;
    if (leader === undefined || leader === this.leader || late || raftTerm < this.term) return;
    this.adopt(leader, raftTerm);
  }

  private doubt(): void {
    this.leader = undefined;
    this.sure = false;
    this.doubtedTerm = this.term;
    this.beginGeneration();
    this.askSoon();
  }

  private adopt(leader: string, term: number): void {
    this.leader = leader;
    this.term = term;
    if (term > this.doubtedTerm) this.sure = true;
    this.beginGeneration();
  }

  private beginGeneration(): void {
    this.generation++;
    this.generationBeganUs = this.env.nowUs;
  }

  /** Asks now, or as soon as `MIN_INTERVAL_US` allows. */
  private askSoon(): void {
    if (this.willAsk) return;
    const waitUs = this.askedUs + MIN_INTERVAL_US - this.env.nowUs;
    if (waitUs <= 0) {
      this.ask();
      return;
    }
    this.willAsk = true;
    this.env.after(waitUs, () => {
      this.willAsk = false;
      this.ask();
    });
  }

  private ask(): void {
    let { generation } = this;
    this.askedUs = this.env.nowUs;
    for (const endpoint of this.env.endpoints) {
      this.env.askStatus(endpoint, STATUS_TIMEOUT_US, (outcome) => {
        if (outcome.kind !== 'status') return;
        const { leader, header } = outcome;
        if (leader === undefined || leader === this.leader) return;
        if (generation !== this.generation || header.raftTerm < this.term) return;
        this.adopt(leader, header.raftTerm);
        // The other answers to these questions are as new as this one.
        generation = this.generation;
      });
    }
  }

  private tick(): void {
    const { rediscoveryUs, refreshUs } = this.settings;
    this.env.after(rediscoveryUs, () => {
      if (this.leader === undefined || !this.sure || this.env.nowUs - this.askedUs >= refreshUs) this.ask();
      this.tick();
    });
  }
}
