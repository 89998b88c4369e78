/* The CPU time, in µs, that a member spends on a message from a client, or to or from a peer. response-writer.ts charges for responses. */

import { type ClientFrame, isMutation } from '../api/index.ts';
import type { Message } from '../raft/types.ts';
import type { CpuCosts } from './config.ts';
import type { PeerFrame } from './peer-link.ts';

/** The fixed costs of a write were calibrated with a key and a value of 256 B, so they include this many bytes. */
const SMALL_WRITE_BYTES = 400;

const extraBytes = (bytes: number): number => Math.max(bytes - SMALL_WRITE_BYTES, 0);

/** Receiving a client's frame. For a call, that includes answering or proposing it, but not the read itself. */
export function clientFrameCostUs(frame: ClientFrame, bytes: number, costs: CpuCosts): number {
  if (frame.kind === 'lease-send') return costs.renewalUs;
  if (frame.kind !== 'call') return frame.kind === 'ping' ? 0 : costs.watchEventUs;
  if (frame.request.kind === 'lease-keep-alive') return costs.callUs + costs.renewalUs;
  if (!isMutation(frame.request)) return costs.callUs;
  return costs.callUs + costs.proposalUs + costs.proposalByteUs * bytes + costs.receiveByteUs * extraBytes(bytes);
}

/** Sending a frame to a peer, without waking a writer. */
export function sendingCostUs(frame: PeerFrame, { sendUs, entryUs, sendByteUs }: CpuCosts): number {
  return sendUs + (frame.kind === 'raft' ? entriesCostUs(frame.message, entryUs, sendByteUs) : 0);
}

export function receivingCostUs(message: Message, { receiveUs, entryUs, receiveByteUs }: CpuCosts): number {
  return receiveUs + entriesCostUs(message, entryUs, receiveByteUs);
}

function entriesCostUs({ entries }: Message, entryUs: number, byteUs: number): number {
  let bytes = 0;
  for (let i = 0; i < entries.length; i++) bytes += extraBytes(entries[i]!.dataBytes);
  return entryUs * entries.length + byteUs * bytes;
}
