import { fault } from './fault.ts';

/** The stopped member's kernel still acknowledges packets. */
export const pause = fault({
  name: 'pause',
  summary:
    'stops a member (SIGSTOP): its connections stay open but it does not respond; with `for`, it resumes (SIGCONT), and a crash or power loss ends the hang too',
  phrase: '{target} hangs',
  explanation: 'its process is frozen: connections stay open, but it does not respond',
  effect: 'frozen',
  endedBy: 'kill',
  words: {
    noun: "{target}'s hang",
    present: '{target} hangs',
    past: '{target} hung',
    ends: '{target} no longer hangs',
    mark: 'hangs',
    endMark: 'goes on',
  },
  inject: ({ ended }, target) => target.hang(ended),
});
