import { fault } from './fault.ts';

export const crash = fault({
  name: 'crash',
  summary:
    'kills a member (kill -9): its memory is lost, and so are writes that have not reached the kernel; with `for`, it restarts from its disk',
  phrase: '{target} crashes',
  explanation: 'kill -9: it keeps only what is on its disk',
  effect: 'down',
  endedBy: 'restart',
  words: {
    noun: "{target}'s crash",
    present: '{target} is killed',
    past: '{target} was killed',
    lasted: '{target} was down',
    ends: '{target} is started again',
    mark: 'killed',
    endMark: 'is back',
  },
  inject: (_env, target) => target.disturb({ isDown: true }),
});
