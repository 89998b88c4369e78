/**
 * Constants of Linux's TCP.
 *
 * Model: each 1448-byte TCP segment is a separate packet, unless `network.segment-offload` combines several segments. Without
 * offload, queue limits count more packets than `tc` would, and both window growth and losses happen one packet at a time. The
 * value `auto` sizes packets as Linux 5.15 does. Later kernels use larger packets on paths with a short RTT.
 */

/** Payload of a full segment on Ethernet: 1500 - 20 (IP) - 32 (TCP with timestamps). */
export const SEGMENT_BYTES = 1448;
/** Ethernet, IP and TCP headers, which netem's rate counts in addition to the payload. */
export const HEADER_BYTES = 66;
/** What a segment takes on an Ethernet wire in addition to its payload: headers, checksum, preamble and gap. */
export const WIRE_OVERHEAD_BYTES = HEADER_BYTES + 24;
/** The smallest packet that Linux makes if more data is waiting (tcp_min_tso_segs). */
export const MIN_OFFLOAD_SEGMENTS = 2;
/** The largest packet before segmentation offload cuts it up: 64 KiB, in whole segments. */
export const MAX_OFFLOAD_SEGMENTS = 44;
/** RFC 6928. */
export const INITIAL_WINDOW_BYTES = 10 * SEGMENT_BYTES;
/**
 * Model: the TCP receive window is fixed at 3 MiB. This corresponds to the default `tcp_rmem` maximum of 6 MiB, half of which is
 * available for payload. Connections with a larger bandwidth-delay product are slower than in reality.
 */
export const MAX_WINDOW_BYTES = 3 * 1024 * 1024;
/** A new socket's send buffer, and what each packet takes of it besides its payload. Measured on Linux with `ss -m`. */
const SEND_BUFFER = { bytes: 69_120, packetOverheadBytes: 832 } as const;
/** Linux fills a packet up to half of the peer's initial window of 64 KiB (tcp_bound_to_half_wnd). */
const MAX_QUEUED_SEGMENTS = 22;
export const MIN_RTO_US = 200_000;
export const MAX_RTO_US = 120_000_000;
/** How long tcp_retries2 = 15 lasts with an RTO of 200 ms: (2^10 - 1) * 0.2 s + 6 * 120 s. */
export const BREAK_AFTER_US = 924_600_000;
export const SYN_RTO_US = 1_000_000;
export const SYN_RETRIES = 6;
/** Added to the timeouts of tail loss probes and of RACK. Linux: TCP_TIMEOUT_MIN_US. */
export const TIMER_SLACK_US = 2000;
/** Unless there has been reordering, a segment counts as lost once this many later ones are acknowledged. */
export const DUPLICATE_THRESHOLD = 3;
/** One-way latency between processes on the same host. */
export const LOOPBACK_US = 15;

/** The number of packets that a message takes; at least one. */
export function packetsOf(sizeBytes: number, packetBytes = SEGMENT_BYTES): number {
  return sizeBytes <= packetBytes ? 1 : Math.ceil(sizeBytes / packetBytes);
}

/**
 * The payload that a new socket accepts before a write blocks. The last packet may exceed the buffer.
 * Measured with an MTU of 1500: 44 kB without segmentation offload, and 96 kB with it.
 */
export function sendBufferBytes(packetBytes: number): number {
  const payloadBytes = Math.min(packetBytes, MAX_QUEUED_SEGMENTS * SEGMENT_BYTES);
  return payloadBytes * Math.ceil(SEND_BUFFER.bytes / (payloadBytes + SEND_BUFFER.packetOverheadBytes));
}

/** Payload of a full packet, or of the largest possible one for `auto`. */
export function packetBytesOf(segmentsPerPacket: number | 'auto'): number {
  return SEGMENT_BYTES * (segmentsPerPacket === 'auto' ? MAX_OFFLOAD_SEGMENTS : segmentsPerPacket);
}

/**
 * Payload of a new packet if the kernel chooses its size: what the connection sends in 1/1024 s, but at least 2 segments.
 *
 * Source: Linux 5.15, tcp_update_pacing_rate (2 windows per round trip in slow start, 1.2 after it), tcp_tso_autosize,
 * and tcp_tso_win_divisor, which keeps a packet below a third of the window.
 */
export function autosizedBytes(cwndBytes: number, ssthreshBytes: number, srttUs: number): number {
  const ratio = cwndBytes < ssthreshBytes / 2 ? 2 : 1.2;
  const bytes = Math.min((ratio * cwndBytes * 1e6) / 1024 / srttUs, cwndBytes / 3);
  const segments = Math.min(Math.max(Math.floor(bytes / SEGMENT_BYTES), MIN_OFFLOAD_SEGMENTS), MAX_OFFLOAD_SEGMENTS);
  return segments * SEGMENT_BYTES;
}

/** Linux's retransmission timeout, µs: srtt + max(200 ms, 4 * mean deviation). Unlike in RFC 6298, the sum has no minimum. */
export function rtoUs(srttUs: number, deviationUs: number): number {
  const spread = 4 * deviationUs;
  const rto = srttUs + Math.max(spread, MIN_RTO_US);
  return rto > MAX_RTO_US ? MAX_RTO_US : Math.round(rto);
}

/** The kernel's clock tick, and the slots in each level of its timer wheel. Each level is eight times as coarse as the one before. */
const JIFFY_US = 4000;
const WHEEL_SLOTS = 63;

/**
 * When a timer of TCP expires, µs. Linux counts it in whole ticks, and rounds long timers up by as
 * much as an eighth. Measured on loopback: retransmissions after 13.4, 26.7 and 53.8 s, where exact timers give 12.8, 25.6 and 51.2 s.
 * Source: Linux, kernel/time/timer.c (calc_wheel_index).
 *
 * Model: the kernel's timer ticks 250 times per second. On a kernel with a different tick rate, retransmissions after a long
 * silence happen a few percent earlier or later. At 1000 ticks per second, a lost packet that is followed by only a few others is
 * retransmitted about 4 ms sooner.
 */
export function kernelExpiryUs(
  nowUs: number,
  { timeoutUs, backoff = 1 }: { readonly timeoutUs: number; readonly backoff?: number },
): number {
  const waitUs = Math.min(Math.ceil(timeoutUs / JIFFY_US) * JIFFY_US * backoff, MAX_RTO_US);
  let slotUs = JIFFY_US;
  while (waitUs >= WHEEL_SLOTS * slotUs) slotUs *= 8;
  return (Math.floor((nowUs + waitUs) / slotUs) + 1) * slotUs;
}
