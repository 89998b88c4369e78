/*
 * Tracks the leader for a client-side load balancer that sends writes there. The *hint* (`leader`) is the endpoint that the
 * client believes to be the leader. The balancer reports lost connections (`disconnected`) and finished calls (`heard`).
 */

import type { Stream } from '../../engine/index.ts';
import { LEADER_LOSS_CODES, type LeaderHint, MIN_INTERVAL_US, type TrackerSettings } from './leader-tracker.ts';
import type { CallEnd, PolicyEnv } from './policy.ts';

/** As etcdctl's --command-timeout. */
const STATUS_TIMEOUT_US = 5_000_000;
/** The refresh time is randomly longer by up to this share, so that clients do not all ask at the same time. */
const REFRESH_JITTER_RATIO = 0.1;

/** The leader that one endpoint named. */
interface Answer {
  readonly endpoint: string;
  readonly leader: string | undefined;
}

/**
 * Finds the leader from Status responses alone, as a balancer proposed for etcd does, since response headers do not name the
 * leader.
 *
 * A round asks all endpoints and ends when each has answered or 5 s have passed, so an endpoint that hangs delays the
 * rest. A leader is believed if all answers name it, and if it has answered itself. When the leader fails, the hint is
 * dropped, the current round is abandoned, and the next one begins at a random moment within the rediscovery time.
 * Otherwise the next round begins after the refresh time. Source: etcd pull request 22328.
 */
export class StatusTracker implements LeaderHint {
  leader: string | undefined = undefined;
  private readonly env: PolicyEnv;
  private readonly settings: TrackerSettings;
  private readonly draws: Stream;
  /** When the current hint was published. Calls sent earlier do not affect it. */
  private hintSinceUs = 0;
  /** The responses to the current round so far. */
  private round: readonly Answer[] | undefined = undefined;
  private lastRoundUs = Number.NEGATIVE_INFINITY;
  /** The id of the newest timer. Timers cannot be cancelled, so an older timer does nothing when it fires. */
  private newestTimerId = 0;
  /** When the next round begins. */
  private dueUs = 0;
  private isRediscoveryScheduled = false;

  constructor(env: PolicyEnv, settings: TrackerSettings) {
    this.env = env;
    this.settings = settings;
    this.draws = env.stream('rounds');
    this.scheduleRediscovery();
  }

  get hasPolled(): boolean {
    return Number.isFinite(this.lastRoundUs);
  }

  disconnected(endpoint: string): void {
    if (endpoint === this.leader) this.invalidate();
  }

  heard({ call, endpoint, placedUs, outcome }: CallEnd): void {
    if (!call.mutation || outcome.kind !== 'error' || !LEADER_LOSS_CODES.has(outcome.code)) return;
    if (endpoint === this.leader && placedUs >= this.hintSinceUs) this.invalidate();
  }

  private invalidate(): void {
    this.leader = undefined;
    this.round = undefined;
    if (!this.isRediscoveryScheduled) this.scheduleRediscovery();
  }

  private scheduleRediscovery(): void {
    const waitUs = Math.max(
      this.draws.uniform() * this.settings.rediscoveryUs,
      this.lastRoundUs + MIN_INTERVAL_US - this.env.nowUs,
    );
    // If a round is due sooner, no other one is needed.
    if (this.dueUs <= this.env.nowUs || this.env.nowUs + waitUs < this.dueUs) this.schedule(waitUs);
    this.isRediscoveryScheduled = true;
  }

  private schedule(waitUs: number): void {
    const delayUs = Math.round(waitUs);
    this.dueUs = this.env.nowUs + delayUs;
    const timer = ++this.newestTimerId;
    this.env.after(delayUs, () => {
      if (timer === this.newestTimerId) this.beginRound();
    });
  }

  private beginRound(): void {
    this.isRediscoveryScheduled = false;
    this.lastRoundUs = this.env.nowUs;
    const { endpoints } = this.env;
    const answers: Answer[] = [];
    this.round = answers;
    let unanswered = endpoints.length;
    const end = (): void => {
      if (this.round !== answers) return;
      this.round = undefined;
      this.leader = agreedLeader(answers);
      this.hintSinceUs = this.env.nowUs;
    };
    for (const endpoint of endpoints) {
      this.env.askStatus(endpoint, STATUS_TIMEOUT_US, (outcome) => {
        if (outcome.kind === 'status') answers.push({ endpoint, leader: outcome.leader });
        if (--unanswered === 0) end();
      });
    }
    this.env.after(STATUS_TIMEOUT_US, end);
    this.schedule(this.settings.refreshUs * (1 + REFRESH_JITTER_RATIO * this.draws.uniform()));
  }
}

/** The leader that all answers name, if it has answered itself. */
function agreedLeader(answers: readonly Answer[]): string | undefined {
  const leader = answers[0]?.leader;
  const agreed = answers.every((each) => each.leader === leader) && answers.some(({ endpoint }) => endpoint === leader);
  return agreed ? leader : undefined;
}
