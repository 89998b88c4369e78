import { fault } from './fault.ts';

export const stop = fault({
  name: 'stop',
  summary:
    'stops a member gracefully (SIGTERM); with `for`, it starts again that long after the signal, or as soon as it has exited',
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  phrase: '[stops] {target} gracefully',
  explanation: 'it waits up to 7 s for watches, hands over if it leads, and exits',
  isOperation: true,
  effect: 'down',
  endedBy: 'restart',
  words: {
    noun: "{target}'s shutdown",
    present: '{target} is told to shut down',
    past: '{target} was shut down',
    lasted: '{target} was stopped',
    ends: '{target} is started again',
    mark: 'shuts down',
    endMark: 'is back',
  },
  inject({ track }, target) {
    // Unlike other operations, a stop cannot be refused: it counts as done at once, whatever state the member is in.
    track?.({ isDone: () => true });
    return target.disturb({ isShutDown: true });
  },
});
