import { fault } from './fault.ts';

/** The packets are lost below TCP (tc netem loss), so connections stall until they are sent again. */
export const packetLoss = fault({
  name: 'packet-loss',
  summary: "drops a fraction of the packets that leave a member's host; TCP retransmits them, UDP does not",
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  phrase: '{ratio} of the packets from {target} [are lost]',
  explanation: 'they are retransmitted, so the data arrives late',
  options: { ratio: { type: 'ratio', default: 0.05, help: 'fraction of packets that are dropped' } },
  effect: 'degraded',
  stallUs: (_target, { ratio }) => retransmissionWaitUs(ratio),
  words: {
    noun: "{target}'s packet loss",
    present: "{target}'s network begins to lose packets",
    past: "{target}'s network began to lose packets",
    lasted: "{target}'s network lost packets",
    ends: "{target}'s network loses no more packets",
    mark: 'loses packets',
    endMark: 'loses none',
  },
  inject: ({ network }, target, { ratio }) => network.disturbEgress(target.address.host, { lossRatio: ratio }),
});

/** About how long one packet in a hundred waits, counting up to four retransmissions. TCP's timeout doubles from 200 ms. */
function retransmissionWaitUs(lossRatio: number): number {
  let waitUs = 0;
  for (let losses = 1, chance = lossRatio; losses <= 4 && chance >= 0.01; losses++, chance *= lossRatio)
    waitUs = 2 * waitUs + 200_000;
  return waitUs;
}
