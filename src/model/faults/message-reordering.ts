import { fault } from './fault.js';

export const messageReordering = fault({
  name: 'message-reordering',
  summary: 'a share of the raft messages that a member sends is delayed, so that later ones overtake them',
  phrase: '{ratio} of the messages from {target} [are reordered]',
  explanation: 'its peers receive some messages out of order',
  options: {
    ratio: { type: 'ratio', default: 0.3, help: 'share of the messages that are delayed' },
    delay: { type: 'duration', default: '300ms', help: 'how long they are delayed at most' },
  },
  strike: (_env, target, { ratio, delayUs }) =>
    target.disturb({ messageLateRatio: ratio, messageLateDelayUs: delayUs }),
});
