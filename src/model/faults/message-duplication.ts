import { fault } from './fault.ts';

export const messageDuplication = fault({
  name: 'message-duplication',
  summary: 'duplicates a fraction of the Raft messages that a member sends',
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  phrase: '{ratio} of the messages from {target} [are duplicated]',
  explanation: 'its peers receive some messages twice',
  options: {
    ratio: { type: 'ratio', default: 0.2, help: 'fraction of messages that are duplicated' },
    delay: { type: 'duration', default: '100ms', help: 'maximum delay of a duplicate' },
  },
  effect: 'indirect',
  words: {
    noun: "{target}'s message duplication",
    present: "some of {target}'s messages begin to arrive twice",
    past: "some of {target}'s messages began to arrive twice",
    lasted: "some of {target}'s messages arrived twice",
    ends: "{target}'s messages no longer arrive twice",
    mark: 'repeats itself',
    endMark: 'is normal again',
  },
  inject: (_env, target, { ratio, delayUs }) =>
    target.disturb({ messageCopyRatio: ratio, messageCopyDelayUs: delayUs }),
});
