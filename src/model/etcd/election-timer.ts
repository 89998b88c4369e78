/*
 * Election timeouts outside the Raft library: the validation of the flags, a timer without ticks as in LogCabin (the Raft
 * paper's implementation), the events that tell observers when a timeout is due, and etcd's shortened first timeout.
 *
 * The setting `electionTimer` is `ticks` for etcd's behaviour. With any other value, `ElectionTimer` starts the campaigns.
 */

import { NO_TIMER, type Simulator, type Stream, type Timer } from '../../engine/index.ts';
import type { RawNode } from '../raft/raw-node.ts';
import type { Message } from '../raft/types.ts';
import type { RaftSettings } from './config.ts';
import type { ProcessContext } from './context.ts';
import type { MemberDecisions } from './decisions.ts';
import type { TimerChange } from './events.ts';

export interface ElectionTimerParts {
  readonly simulator: Simulator;
  readonly settings: Pick<RaftSettings, 'electionTimer' | 'electionTimeoutUs' | 'electionTimeoutMaxUs'>;
  /** The random stream from which timeouts are drawn. */
  readonly draws: Stream;
  readonly decisions: Pick<MemberDecisions, 'electionTimeoutUs'>;
  /** Called when the timer ends. If the member then campaigns, it has to call `restart`. */
  readonly expired: () => void;
}

/** etcd refuses more: its flag says "election-timeout too long, should be set less than 50000ms". */
export const MAX_ELECTION_TIMEOUT_US = 50_000_000;

/**
 * How many heartbeat intervals an election timeout has to last.
 *
 * etcd: "should be at least as 5 times as heartbeat interval". Raft only needs a heartbeat to arrive in time; LogCabin sends one every
 * half election timeout.
 */
export function minHeartbeatsPerTimeout({ electionTimer }: Pick<RaftSettings, 'electionTimer'>): number {
  return electionTimer === 'ticks' ? 5 : 2;
}

/** The error with which a member refuses to start with these timeouts; undefined if they are valid. */
export function refusedTimeouts(settings: RaftSettings): string | undefined {
  const { electionTimeoutUs, heartbeatIntervalUs } = settings;
  const [flag, minIntervals] = [`--election-timeout[${electionTimeoutUs / 1000}ms]`, minHeartbeatsPerTimeout(settings)];
  if (electionTimeoutUs > MAX_ELECTION_TIMEOUT_US) return `${flag} is too long, and should be set less than 50000ms`;
  if (electionTimeoutUs >= minIntervals * heartbeatIntervalUs) return undefined;
  return `${flag} should be at least as ${minIntervals} times as --heartbeat-interval[${heartbeatIntervalUs / 1000}ms]`;
}

/**
 * An election timer that can end at any moment of its range, not only with a tick. It restarts only when the Raft paper
 * says so: with a campaign, a granted vote, a message from the leader, or the end of the member's own leadership.
 *
 * etcd's timer differs in two ways: it counts ticks, and any higher term restarts it, even in a request that is
 * refused.
 * Source: Raft paper §5.2, figure 2; LogCabin's RaftConsensus (setElectionTimer).
 */
export class ElectionTimer {
  private readonly parts: ElectionTimerParts;
  private timer: Timer = NO_TIMER;
  private wasLeader = false;
  /** Whether the timer has expired, and has not been restarted since. */
  due = false;
  endsUs = 0;
  private readonly onEnd = (): void => {
    this.due = true;
    this.parts.expired();
  };

  constructor(parts: ElectionTimerParts) {
    this.parts = parts;
  }

  /** @param clockRate seconds that the member's clock counts per true second */
  restart(clockRate: number): void {
    const { draws, settings, decisions } = this.parts;
    const { electionTimeoutUs: minUs, electionTimeoutMaxUs: maxUs } = settings;
    const drawnUs = minUs + draws.uniform() * (maxUs - minUs);
    // Source: LogCabin, Core/Random.cc: randomRange rounds, so the two ends of the range are half as likely as the rest.
    const timeoutUs = settings.electionTimer === 'milliseconds' ? 1000 * Math.round(drawnUs / 1000) : drawnUs;
    this.endIn(Math.round(decisions.electionTimeoutUs(timeoutUs) / clockRate));
  }

  endIn(lengthUs: number): void {
    const { simulator } = this.parts;
    this.due = false;
    simulator.cancel(this.timer);
    this.endsUs = simulator.nowUs + lengthUs;
    this.timer = simulator.startTimer(lengthUs, this.onEnd, undefined);
  }

  /** Whether the message (or, without one, the tick) that `raw` has just processed restarts the timer. */
  restartsAfter(message: Message | undefined, { raft }: RawNode): boolean {
    const leads = raft.state === 'StateLeader';
    const deposed = this.wasLeader && !leads;
    this.wasLeader = leads;
    if (deposed) return true;
    if (message === undefined || message.term !== raft.term) return false;
    switch (message.type) {
      case 'MsgVote':
        return raft.vote === message.from;
      case 'MsgApp':
      case 'MsgHeartbeat':
      case 'MsgSnap':
        return true;
      default:
        return false;
    }
  }
}

/** The fields of `RaftDriver` that predict a timeout: Raft's state, the time of the last tick, and the clock's speed. */
interface TickState {
  readonly raw: RawNode;
  readonly tickedUs: number;
  readonly clockRate: number;
}

/** Ticks wait for a core, so the predicted timeout jitters. A change by less than this share of a tick is not published. */
const TICK_JITTER_RATIO = 0.02;

/** Publishes when a member's election timer will end, whenever that changes. */
export class TimerReporter {
  private readonly publish: (change: TimerChange) => void;
  private readonly tickUs: number;
  /** The expiry time that was published last; 0 if the timer is not running. */
  private endsUs = 0;

  constructor(publish: (change: TimerChange) => void, settings: Pick<RaftSettings, 'heartbeatIntervalUs'>) {
    this.publish = publish;
    this.tickUs = settings.heartbeatIntervalUs;
  }

  /** Call it whenever Raft has processed something. @param timer undefined if the member counts ticks */
  turned({ raw: { raft }, tickedUs, clockRate }: TickState, timer: ElectionTimer | undefined): void {
    const isRunning = raft.state !== 'StateLeader' && raft.rules.isPromotable(raft);
    const ticksLeft = Math.max(1, raft.electionTimeout - raft.electionElapsed);
    const endsUs = isRunning ? (timer?.endsUs ?? tickedUs + ticksLeft * Math.round(this.tickUs / clockRate)) : 0;
    if (Math.abs(endsUs - this.endsUs) < TICK_JITTER_RATIO * this.tickUs) return;
    this.endsUs = endsUs;
    this.publish({ kind: 'timer-set', endsUs: isRunning ? endsUs : undefined });
  }
}

export interface FirstTicksParts extends Pick<ProcessContext, 'simulator' | 'program' | 'config'> {
  readonly driver: { readonly skipTicks: (ticks: number) => void };
  readonly peers: { readonly connectedCount: number };
}

/** How often, and for how long, a starting member checks whether it is connected to peers. etcd: rafthttp.ConnReadTimeout. */
const POLL_INTERVAL_US = 50_000;
const TIMEOUT_US = 5_000_000;

/**
 * Fast-forwards the election timer of a member that has just started. The only member of a cluster has one tick left. Any other
 * member, once it is connected to two peers, has two ticks left, which is enough to hear from a leader.
 *
 * Source: etcd etcdserver/server.go (adjustTicks).
 *
 * @param members how many members the cluster has, as far as this one knows at its start
 */
export function skipFirstTicks(parts: FirstTicksParts, members: number, isRestart: boolean): void {
  const { simulator, program, config, driver, peers } = parts;
  const { electionTimer, electionTimeoutUs, heartbeatIntervalUs } = config.raft;
  if (electionTimer !== 'ticks') return;
  // A real process first ticks after a whole interval. The driver's first tick comes sooner, at a random phase, so after a
  // restart it counts as one of the skipped ticks.
  const ticks = Math.round(electionTimeoutUs / heartbeatIntervalUs) - (isRestart ? 1 : 0);
  const skip = (ticksLeft: number): void =>
    program.run(0, () => driver.skipTicks(Math.max(ticks - ticksLeft, 0)), undefined);
  if (members === 1) {
    skip(1);
    return;
  }
  const untilUs = simulator.nowUs + TIMEOUT_US;
  const poll = (): void => {
    if (!program.alive) return;
    if (peers.connectedCount > 1) skip(2);
    else if (simulator.nowUs < untilUs) simulator.schedule(POLL_INTERVAL_US, poll, undefined);
  };
  simulator.schedule(POLL_INTERVAL_US, poll, undefined);
}
