import { fault } from './fault.js';

export const messageDuplication = fault({
  name: 'message-duplication',
  summary: 'a share of the raft messages that a member sends arrives twice',
  phrase: '{ratio} of the messages from {target} [are duplicated]',
  explanation: 'its peers receive some messages twice',
  options: {
    ratio: { type: 'ratio', default: 0.2, help: 'share of the messages that arrive twice' },
    delay: { type: 'duration', default: '100ms', help: 'how long the copies are delayed at most' },
  },
  strike: (_env, target, { ratio, delayUs }) =>
    target.disturb({ messageCopyRatio: ratio, messageCopyDelayUs: delayUs }),
});
