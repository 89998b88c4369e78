import { fault } from './fault.ts';

export const messageReordering = fault({
  name: 'message-reordering',
  summary: 'delays a fraction of the Raft messages that a member sends, so that later ones overtake them',
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  phrase: '{ratio} of the messages from {target} [are reordered]',
  explanation: 'its peers receive some messages out of order',
  options: {
    ratio: { type: 'ratio', default: 0.3, help: 'fraction of messages that are delayed' },
    delay: { type: 'duration', default: '300ms', help: 'maximum delay of a message' },
  },
  effect: 'degraded',
  words: {
    noun: "{target}'s message reordering",
    present: "some of {target}'s messages begin to arrive late",
    past: "some of {target}'s messages began to arrive late",
    lasted: "some of {target}'s messages arrived late",
    ends: "{target}'s messages arrive in order again",
    mark: 'is out of order',
    endMark: 'is in order',
  },
  inject: (_env, target, { ratio, delayUs }) =>
    target.disturb({ messageLateRatio: ratio, messageLateDelayUs: delayUs }),
});
