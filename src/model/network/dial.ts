import { NO_TIMER, type Simulator, type Timer } from '../../engine/index.ts';
import { End } from './connection.ts';
import type { Socket } from './host.ts';
import { LOST } from './netem.ts';
import type { Path } from './path.ts';
import { MAX_RTO_US, rtoUs, SYN_RETRIES, SYN_RTO_US } from './tcp.ts';
import type { CloseReason, DialOptions, Owner } from './types.ts';

/** After TCP's own handshake, each round trip is retried as often as ordinary data. */
const DATA_RETRIES = 15;

/**
 * A connection that is being opened, in round trips of real packets, beginning with TCP's SYN. Lost ones are sent again.
 *
 * Model: the accepting side can use a new connection as soon as the dialling side sends its last handshake request. This is half a
 * round trip too early, but the accepting side does not send anything during that time.
 */
export class Dial<Outgoing, Incoming> implements Socket {
  readonly owner: Owner;
  readonly outlivesMember: boolean;
  private readonly simulator: Simulator;
  private readonly options: DialOptions<Outgoing, Incoming>;
  private readonly path: Path;
  /** The path from the server; `path` leads to it. */
  private readonly back: Path;
  private readonly rounds: number;
  private round = 0;
  private attempts = 0;
  private roundStartUs = 0;
  private rttUs = 0;
  /** The server's incarnation when the first packet reached it; -1 before. A change means that the server has restarted. */
  private incarnation = -1;
  private isOver = false;
  private retryTimer: Timer = NO_TIMER;
  private readonly deadlineTimer: Timer;
  private dialling: End | undefined = undefined;

  constructor(
    simulator: Simulator,
    options: DialOptions<Outgoing, Incoming>,
    { path, back }: { readonly path: Path; readonly back: Path },
  ) {
    this.simulator = simulator;
    this.options = options;
    this.path = path;
    this.back = back;
    this.owner = options.port === 'peer' ? 'member' : 'client';
    this.outlivesMember = path.loopback && this.owner === 'client';
    this.rounds = Math.max(1, options.roundTrips);
    path.from.sockets.add(this);
    this.deadlineTimer = simulator.startTimer(options.timeoutUs, this.fail, 'timed-out' as CloseReason);
    this.startRound();
  }

  reset(): void {
    this.vanish();
  }

  /** Ends the dial and its timers without calling back. */
  vanish(): void {
    this.isOver = true;
    this.path.from.sockets.delete(this);
    this.simulator.cancel(this.deadlineTimer);
    this.simulator.cancel(this.retryTimer);
  }

  /** Nothing to do when the host has power again: the retry timer resends what was lost. */
  restarted(): void {}

  private startRound(): void {
    this.attempts = 0;
    this.roundStartUs = this.simulator.nowUs;
    this.request();
  }

  private request(): void {
    const { simulator, path, round } = this;
    const firstRtoUs = round === 0 ? SYN_RTO_US : rtoUs(this.rttUs, 0);
    const waitUs = Math.min(firstRtoUs * 2 ** this.attempts, MAX_RTO_US);
    this.attempts++;
    this.retryTimer = simulator.startTimer(waitUs, this.requestOrGiveUp, undefined);
    const arrivalUs = path.packet(simulator.nowUs, 0);
    if (arrivalUs !== LOST) simulator.scheduleAt(arrivalUs, this.requestArrives, round);
  }

  private readonly requestOrGiveUp = (): void => {
    if (this.attempts > (this.round === 0 ? SYN_RETRIES : DATA_RETRIES)) this.fail('timed-out');
    else this.request();
  };

  private readonly requestArrives = (round: number): void => {
    const { back, simulator } = this;
    const server = this.path.to;
    if (this.isOver || !server.powered) return;
    const accept = server.ports.get(this.options.port);
    if (this.incarnation < 0) this.incarnation = server.incarnation;
    const isListening = accept !== undefined && this.incarnation === server.incarnation;
    const replyUs = back.packet(simulator.nowUs, 0);
    if (!isListening) {
      const reason: CloseReason = round === 0 ? 'refused' : 'reset';
      if (replyUs !== LOST) simulator.scheduleAt(replyUs, this.fail, reason);
      return;
    }
    if (replyUs !== LOST) simulator.scheduleAt(replyUs, this.replyArrives, round);
    // The request of the last round creates the connection, unless an earlier copy of the request has done so.
    if (round !== this.rounds - 1 || this.dialling !== undefined) return;
    const { path, owner } = this;
    const { dialling, accepting } = End.pair(simulator, {
      path,
      back,
      port: this.options.port,
      dialler: owner,
      acceptedUs: replyUs,
    });
    this.dialling = dialling;
    dialling.unacknowledgedUs = this.options.unacknowledgedUs;
    dialling.onClose = this.fail;
    accept(accepting, this.options.purpose);
  };

  private readonly replyArrives = (round: number): void => {
    if (this.isOver || round !== this.round) return;
    this.rttUs = this.simulator.nowUs - this.roundStartUs;
    this.simulator.cancel(this.retryTimer);
    if (round < this.rounds - 1) {
      this.round++;
      this.startRound();
      return;
    }
    this.vanish();
    const { opened } = this.options;
    this.dialling!.begin(opened);
  };

  private readonly fail = (reason: CloseReason): void => {
    if (this.isOver) return;
    this.vanish();
    this.dialling?.reset();
    this.options.failed(reason);
  };
}
