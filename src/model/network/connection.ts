import type { Simulator } from '../../engine/index.js';
import { CleanSender } from './clean-sender.js';
import type { Host, Socket } from './host.js';
import { LOST } from './netem.js';
import { PacketSender, type Receiver } from './packet-sender.js';
import type { ByteCount, Path } from './path.js';
import { Direction } from './sender.js';
import { sendBufferBytes } from './tcp.js';
import { Turns } from './turns.js';
import type { CloseReason, ConnectionEnd, Owner, Port } from './types.js';

/** The last message of an end that has closed. */
const FIN = { kind: 'FIN' };
const PING = { kind: 'ping' };
const PONG = { kind: 'pong' };
/** With the window update that gRPC sends along. */
const PING_BYTES = 30;

function ignore(): void {}

/**
 * One end of a connection and the direction that it sends in.
 *
 * On a clean path, `CleanSender` sends. Where packets can be lost (loss, a block, a full queue, a host without power) or
 * have to wait for the interface, `PacketSender` takes over and simulates each packet until everything is acknowledged.
 */
export class End implements ConnectionEnd<unknown, unknown>, Socket, Receiver {
  readonly localHost: string;
  readonly remoteHost: string;
  readonly owner: Owner;
  readonly outlivesMember: boolean;
  open = true;
  onMessage: (message: unknown) => void = ignore;
  onClose: (reason: CloseReason) => void = ignore;
  /** See `DialOptions`. */
  unacknowledgedUs: number | undefined = undefined;
  private readonly simulator: Simulator;
  readonly host: Host;
  private readonly direction: Direction;
  private readonly sent: ByteCount;
  private readonly clean: CleanSender;
  packetSender: PacketSender | undefined = undefined;
  private readonly turns = new Turns();
  /** The other end; `pair` sets it before anything can be sent. */
  private peer!: End;
  /** The kernel no longer knows this end and answers packets for it with a reset. */
  private forgotten = false;
  /** Messages that arrived before the dial was complete; undefined once the owner knows of the connection. */
  private early: unknown[] | undefined = undefined;
  private awaitsPong = false;

  private constructor(simulator: Simulator, direction: Direction, { owner, port }: { owner: Owner; port: Port }) {
    const { path } = direction;
    this.sent = path.sent[port];
    this.simulator = simulator;
    this.direction = direction;
    this.owner = owner;
    this.host = path.from;
    this.outlivesMember = path.loopback && owner === 'client';
    this.localHost = path.from.name;
    this.remoteHost = path.to.name;
    this.clean = new CleanSender(simulator, direction, (message) => this.peer.receive(message));
    this.host.sockets.add(this);
  }

  /**
   * Creates both ends of a new connection. The dialling end delivers no messages before `begin`.
   *
   * @param way.acceptedUs when the last response to the dial arrives, µs; messages of the accepting end arrive later
   */
  static pair(
    simulator: Simulator,
    {
      path,
      back,
      port,
      dialler,
      acceptedUs,
    }: { path: Path; back: Path; port: Port; dialler: Owner; acceptedUs: number },
  ): { dialling: End; accepting: End } {
    const dialling = new End(simulator, new Direction(path, back), { owner: dialler, port });
    const accepting = new End(simulator, new Direction(back, path), { owner: 'member', port });
    dialling.peer = accepting;
    accepting.peer = dialling;
    dialling.early = [];
    accepting.direction.lastArrivalUs = acceptedUs;
    return { dialling, accepting };
  }

  get unsentBytes(): number {
    return this.clean.unacknowledgedBytes + (this.packetSender?.unacknowledgedBytes ?? 0);
  }

  get sendBufferBytes(): number {
    return sendBufferBytes(this.direction.path.packetBytes);
  }

  get isStalled(): boolean {
    return this.packetSender?.isStalled ?? false;
  }

  send(message: unknown, sizeBytes: number, stream?: number): boolean {
    if (!this.open) return false;
    this.sent.bytes += sizeBytes;
    this.transmit(message, sizeBytes, stream !== undefined && this.turns.goesAhead(stream, sizeBytes, this.isBusy));
    return true;
  }

  pulse(message: unknown, sizeBytes: number): void {
    const { path, back } = this.direction;
    if (this.open && this.peer.open && path.clean && back.passable && !this.packetSender?.busy) {
      this.sent.bytes += sizeBytes;
      this.peer.receive(message);
    } else this.send(message, sizeBytes);
  }

  ping(): void {
    const { path, back } = this.direction;
    if ((path.clean && back.clean) || this.awaitsPong || !path.passable) return;
    this.awaitsPong = this.send(PING, PING_BYTES);
  }

  probe(answered: () => void): void {
    const { simulator, direction } = this;
    const answer = (): void => {
      const answerUs = this.peer.refuses() ? LOST : direction.back.packet(simulator.nowUs, 0);
      if (answerUs !== LOST) simulator.scheduleAt(answerUs, answered, undefined);
    };
    const arrivalUs = direction.path.packet(simulator.nowUs, 0);
    if (arrivalUs !== LOST) simulator.scheduleAt(arrivalUs, answer, undefined);
  }

  get isBusy(): boolean {
    return this.clean.isBusy || (this.packetSender?.hasUnsent ?? false);
  }

  close(): void {
    if (!this.open) return;
    this.open = false;
    this.transmit(FIN, 0);
  }

  reset(): void {
    this.vanish();
    if (!this.peer.forgotten) this.sendReset(this.direction.lastArrivalUs);
  }

  vanish(): void {
    this.open = false;
    this.forget();
  }

  restarted(): void {
    this.breakOff('reset');
  }

  /** Completes the dial: tells the owner, then delivers the messages that arrived early. */
  begin(opened: (end: End) => void): void {
    const early = this.early ?? [];
    this.early = undefined;
    opened(this);
    for (const message of early) this.receive(message);
  }

  /** Receives the next message, or the FIN after the last one. */
  receive(message: unknown): void {
    if (this.early !== undefined && !this.forgotten) this.early.push(message);
    else if (!this.open) this.receiveClosed(message);
    else if (message === PING) this.send(PONG, PING_BYTES);
    else if (message === PONG) this.awaitsPong = false;
    else if (message !== FIN) this.onMessage(message);
    else {
      this.open = false;
      this.forget();
      this.peer.forget();
      this.onClose('closed');
    }
  }

  /** True if no process receives what arrives here. The host then answers with a reset, if it has power. */
  refuses(): boolean {
    if (!this.host.powered) return true;
    if (!this.forgotten) return false;
    if (!this.peer.forgotten) this.sendReset(0);
    return true;
  }

  private receiveClosed(message: unknown): void {
    // After an orderly close, messages that still arrive are ignored, since this end's FIN is on its way.
    if (this.refuses() || message !== FIN) return;
    this.forget();
    this.peer.forget();
  }

  private sendReset(notBeforeUs: number): void {
    const { simulator, direction, peer } = this;
    const arrivalUs = direction.path.packet(simulator.nowUs, 0);
    if (arrivalUs !== LOST) simulator.scheduleAt(Math.max(arrivalUs, notBeforeUs), resetArrives, peer);
  }

  breakOff(reason: CloseReason): void {
    const told = this.open;
    this.vanish();
    if (told) this.onClose(reason);
  }

  private forget(): void {
    this.forgotten = true;
    this.packetSender?.stop();
    this.host.sockets.delete(this);
  }

  private transmit(message: unknown, sizeBytes: number, goesAhead = false): void {
    if (this.packetSender?.busy || !this.clean.send(message, sizeBytes, goesAhead))
      this.sendPackets(message, sizeBytes, goesAhead);
  }

  private sendPackets(message: unknown, sizeBytes: number, goesAhead: boolean): void {
    this.packetSender ??= new PacketSender(this.simulator, this.direction, {
      receiver: this.peer,
      clean: this.clean,
      gaveUp: () => this.breakOff('timed-out'),
      breakAfterUs: this.unacknowledgedUs,
    });
    this.packetSender.send(message, sizeBytes, goesAhead);
  }
}

function resetArrives(end: End): void {
  if (end.host.powered) end.breakOff('reset');
}
