import { fault } from './fault.ts';

/** Source: tc netem delay. */
export const egressDelay = fault({
  name: 'egress-delay',
  summary: "sets the one-way egress delay of a member's host to `delay`",
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  // The first phrase whose options are all set is used.
  phrase: ['{target} [gets a one-way delay] of {delay}', '{target} [gets another one-way delay]'],
  explanation: 'an egress delay on everything that it sends',
  example: { delay: '300ms' },
  options: {
    delay: { type: 'duration', optional: "the scenario's one-way delay", help: 'the new one-way delay' },
    jitter: { type: 'duration', default: '0ms', help: 'jitter of the one-way delay, as in tc-netem' },
  },
  effect: 'delayed',
  words: {
    noun: "{target}'s egress delay",
    present: 'everything that {target} sends takes longer',
    past: "{target}'s messages began to take longer",
    lasted: "{target}'s messages were delayed",
    ends: "{target}'s messages are as fast as before",
    mark: 'delayed',
    endMark: 'is fast again',
  },
  inject: ({ network }, target, options) => network.disturbEgress(target.address.host, options),
});
