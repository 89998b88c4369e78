/*
 * Computes when packets from one host arrive at another.
 * A *discipline* is a netem queue: each host has one (its *egress*), and a directed *link* between two hosts may have another.
 * A host's *line* is its rate-limited interface, and its *tap* is a callback that observes when it sends. A *group* is the
 * packets of one message, or of a part of it, handled in one step. A packet's *copy* is a duplicate made by netem.
 */

import {
  Disturbances,
  type DurationDistribution,
  either,
  meanUs,
  type Sampler,
  type Simulator,
  sampler,
} from '../../engine/index.ts';
import type { Host } from './host.ts';
import type { Flow } from './line.ts';
import { LOST, Netem } from './netem.ts';
import { LOOPBACK_US, packetBytesOf } from './tcp.ts';
import type { NetemConfig, NetworkConfig, Port } from './types.ts';

export interface ByteCount {
  bytes: number;
}

/** What the paths of all kinds of traffic from one host to another share. */
interface Wire {
  link: Netem | undefined;
  /** The queue between the hosts' zones, if their link has jitter or loss. */
  readonly zones: Netem | undefined;
  /** When the sender's tap was last told of a packet. */
  tappedUs: number;
}

interface PathEnds {
  readonly from: Host;
  readonly to: Host;
  /** A path between the same hosts, for another kind of traffic. */
  readonly sibling?: Path | undefined;
}

/**
 * The path of one kind of traffic from one host to another: the sender's egress, the link's own discipline if it has one, then the
 * base latency and the latency between the zones. With jitter or loss between zones, a third discipline adds that latency.
 *
 * Model: packets from two hosts that share a link's queue stay in the order in which they were sent. This matters only if the link
 * has a rate limit and the hosts do not.
 */
export class Path {
  readonly from: Host;
  readonly to: Host;
  readonly loopback: boolean;
  /** Payload of a full packet, or of the largest possible one if connections size their own. */
  readonly packetBytes: number;
  /** True if connections size their packets by their own rate. */
  readonly autosizes: boolean;
  /** True if packets get through and nothing loses, duplicates or reorders them, so that `group` may be used. */
  clean = true;
  /** True if the path is not blocked and both hosts have power. */
  passable = true;
  /** True if a discipline or the interface limits the rate. */
  hasRate = false;
  hasNetemRate = false;
  /** True if messages larger than a packet are sent packet by packet. */
  packetwise = false;
  /** True if a connection may have only two packets waiting at the interface (TCP small queues). */
  smallQueues = false;
  /** Mean one-way latency without queueing, in whole µs. Acknowledgements are assumed to take this long. */
  typicalUs = 0;
  /** When the copy of the packet last passed to `packet` arrives; LOST if there is none. */
  copyUs = LOST;
  /** What connections have sent on this path, by their port: messages, without TCP's headers, TLS and retransmissions. */
  readonly sent: Readonly<Record<Port, ByteCount>> = {
    client: { bytes: 0 },
    peer: { bytes: 0 },
    metrics: { bytes: 0 },
  };
  private readonly blocks = new Disturbances({ isBlocked: false }, { isBlocked: either }, () => this.refresh());
  private readonly wire: Wire;
  /** True if neither a discipline nor the interface delays anything. */
  private idle = true;
  private readonly simulator: Simulator;
  private readonly zoneUs: number;
  private readonly baseUs: number;
  private readonly baseMeanUs: number;
  private readonly drawBaseUs: Sampler | undefined;

  constructor(simulator: Simulator, { from, to, sibling }: PathEnds, config: NetworkConfig) {
    const { baseLatency, zoneLatencyUs, zoneLinks, links, segmentsPerPacket = 1 } = config;
    const name = `${from.name}->${to.name}`;
    this.simulator = simulator;
    this.from = from;
    this.to = to;
    this.loopback = from === to;
    this.packetBytes = packetBytesOf(segmentsPerPacket);
    this.autosizes = segmentsPerPacket === 'auto';
    const base: DurationDistribution = this.loopback ? { kind: 'constant', valueUs: LOOPBACK_US } : baseLatency;
    const betweenZonesUs = from.zone && to.zone ? zoneLatencyUs[from.zone]?.[to.zone] : 0;
    const zoneLink = from.zone && to.zone && !this.loopback ? zoneLinks?.[from.zone]?.[to.zone] : undefined;
    this.zoneUs = this.loopback || zoneLink ? 0 : (betweenZonesUs ?? 0);
    this.baseUs = base.kind === 'constant' ? Math.round(base.valueUs) : 0;
    this.baseMeanUs = Math.min(meanUs(base), 1e9);
    this.drawBaseUs =
      base.kind === 'constant' ? undefined : sampler(base, simulator.streams.stream(`network/${name}/base-latency`));
    this.wire = sibling?.wire ?? {
      link: undefined,
      zones:
        zoneLink &&
        new Netem(zoneLink, {
          name: `network/${name}/zones`,
          streams: simulator.streams,
          packetBytes: this.packetBytes,
        }),
      tappedUs: -1,
    };
    if (sibling === undefined) this.setLink(links[name]);
    else this.refresh();
  }

  get isBlocked(): boolean {
    return this.blocks.current.isBlocked;
  }

  /** @returns a function that ends this block; the path stays blocked while another one lasts */
  block(): () => void {
    return this.blocks.begin({ isBlocked: true });
  }

  setLink(config: NetemConfig | undefined): void {
    if (config === undefined) this.wire.link = undefined;
    else if (this.wire.link !== undefined) this.wire.link.configure(config);
    else {
      const name = `network/${this.from.name}->${this.to.name}/link`;
      this.wire.link = new Netem(config, { name, streams: this.simulator.streams, packetBytes: this.packetBytes });
    }
    this.refresh();
  }

  /** Must be called after any change of a host's power or discipline. */
  refresh(): void {
    const { from, to, loopback } = this;
    const { link, zones } = this.wire;
    const { egress, line } = from;
    this.passable = !this.isBlocked && from.powered && to.powered;
    this.clean =
      this.passable &&
      (loopback || [egress, link, zones].every((queue) => !queue || (queue.lossless && !queue.isShort)));
    this.idle = loopback || (egress.idle && line === undefined && (link?.idle ?? true) && zones === undefined);
    this.hasNetemRate = !loopback && (egress.hasRate || (link?.hasRate ?? false));
    this.hasRate = this.hasNetemRate || (!loopback && line !== undefined);
    this.smallQueues = !loopback && line !== undefined && egress.keepsOwners;
    this.packetwise = this.smallQueues || (!loopback && this.autosizes);
    const netemUs = loopback ? 0 : egress.typicalDelayUs + (link?.typicalDelayUs ?? 0) + (zones?.typicalDelayUs ?? 0);
    this.typicalUs = Math.round(this.baseMeanUs + this.zoneUs + netemUs);
  }

  /**
   * Sends a message over a clean path as one group of packets.
   *
   * @param flow what its connection has waiting at the interface
   * @returns its arrival, whole µs; LOST if a queue cannot take it in one piece (then nothing was sent)
   */
  group(nowUs: number, sizeBytes: number, flow?: Flow): number {
    let leavesUs = nowUs;
    if (!this.idle) {
      leavesUs = this.from.egress.enterGroup(nowUs, sizeBytes, flow);
      if (leavesUs !== LOST && this.wire.link !== undefined) leavesUs = this.wire.link.enterGroup(leavesUs, sizeBytes);
      if (leavesUs === LOST) return LOST;
      if (this.wire.zones !== undefined) leavesUs = this.wire.zones.enterGroup(leavesUs, sizeBytes);
    }
    this.notifyTap();
    return this.addLatency(leavesUs);
  }

  /** As `group`, for a part of a message that will be sent at some later time. */
  groupLater(timeUs: number, sizeBytes: number): number {
    let leavesUs = timeUs;
    if (!this.idle) {
      leavesUs = this.from.egress.enterLater(leavesUs, sizeBytes);
      if (this.wire.link !== undefined) leavesUs = this.wire.link.enterLater(leavesUs, sizeBytes);
      if (this.wire.zones !== undefined) leavesUs = this.wire.zones.enterLater(leavesUs, sizeBytes);
    }
    this.notifyTap();
    return this.addLatency(leavesUs);
  }

  /**
   * Sends one packet, even if the path is not clean.
   *
   * @returns its arrival, whole µs, or LOST; `copyUs` has the arrival of its copy
   */
  packet(nowUs: number, payloadBytes: number, flow?: Flow): number {
    const { egress } = this.from;
    this.copyUs = LOST;
    this.notifyTap();
    if (!this.passable) return LOST;
    if (this.loopback) return this.addLatency(nowUs);
    const originalLeavesUs = egress.enter(nowUs, payloadBytes, flow);
    const copyLeavesUs = egress.copyUs;
    if (copyLeavesUs !== LOST) this.copyUs = this.arrivalAfterEgressUs(copyLeavesUs, payloadBytes);
    if (originalLeavesUs === LOST) return LOST;
    const arrivalUs = this.arrivalAfterEgressUs(originalLeavesUs, payloadBytes, flow);
    if (this.wire.link !== undefined && this.copyUs === LOST && this.wire.link.copyUs !== LOST) {
      this.copyUs = this.arrivalAfterLinkUs(this.wire.link.copyUs, payloadBytes);
    }
    return arrivalUs;
  }

  private notifyTap(): void {
    const { tap } = this.from;
    if (tap === undefined || this.loopback) return;
    const { nowUs } = this.simulator;
    // Everything that is written at the same time travels as one large packet (segmentation offload).
    if (nowUs !== this.wire.tappedUs) tap(this.from.name);
    this.wire.tappedUs = nowUs;
  }

  private arrivalAfterEgressUs(timeUs: number, payloadBytes: number, flow?: Flow): number {
    const leavesUs = this.wire.link === undefined ? timeUs : this.wire.link.enter(timeUs, payloadBytes);
    return leavesUs === LOST ? LOST : this.arrivalAfterLinkUs(leavesUs, payloadBytes, flow);
  }

  private arrivalAfterLinkUs(timeUs: number, payloadBytes: number, flow?: Flow): number {
    const leavesUs = this.wire.zones === undefined ? timeUs : this.wire.zones.enter(timeUs, payloadBytes);
    if (leavesUs === LOST) return LOST;
    if (flow === undefined || this.drawBaseUs === undefined || leavesUs < flow.pathEnteredUs)
      return this.addLatency(leavesUs);
    // The base latency reorders nothing, and packets that leave together arrive together, as in a group.
    if (leavesUs > flow.pathEnteredUs) flow.pathLeftUs = Math.max(this.addLatency(leavesUs), flow.pathLeftUs);
    flow.pathEnteredUs = leavesUs;
    return flow.pathLeftUs;
  }

  private addLatency(timeUs: number): number {
    const arrivalUs = Math.round(timeUs) + this.baseUs + this.zoneUs;
    return this.drawBaseUs === undefined ? arrivalUs : arrivalUs + this.drawBaseUs();
  }
}
