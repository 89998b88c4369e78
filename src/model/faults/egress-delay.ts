import { fault } from './fault.js';

/** Source: tc netem delay. */
export const egressDelay = fault({
  name: 'egress-delay',
  summary: "packets that leave a member's host are delayed by `delay` instead of their usual egress delay",
  phrase: ['{target} [gets a one-way delay] of {delay}', '{target} [gets another one-way delay]'],
  explanation: 'an egress delay on everything that it sends',
  example: { delay: '300ms' },
  options: {
    delay: { type: 'duration', optional: 'the usual delay', help: 'the new egress delay' },
    jitter: { type: 'duration', default: '0ms', help: 'how much the delay varies' },
  },
  strike: ({ network }, target, options) => network.disturbEgress(target.address.host, options),
});
