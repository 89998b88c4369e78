import { fault } from './fault.ts';

/** The messages are lost above TCP, as if a buffer were full. */
export const messageLoss = fault({
  name: 'message-loss',
  summary: 'drops a fraction of the Raft messages that a member sends, while its connections stay up',
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  phrase: '{ratio} of the messages from {target} [are dropped]',
  explanation: 'its connections stay up, but some messages never arrive',
  options: { ratio: { type: 'ratio', default: 0.2, help: 'fraction of messages that are dropped' } },
  effect: 'degraded',
  words: {
    noun: "{target}'s message loss",
    present: "some of {target}'s messages begin to get lost",
    past: "some of {target}'s messages began to get lost",
    lasted: "some of {target}'s messages were lost",
    ends: "{target}'s messages all arrive again",
    mark: 'loses messages',
    endMark: 'loses none',
  },
  inject: (_env, target, { ratio }) => target.disturb({ messageLossRatio: ratio }),
});
