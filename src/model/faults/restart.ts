import { spawn } from '../../engine/index.ts';
import { fault } from './fault.ts';
import { FLAGS, restart } from './operator.ts';

export const restartMember = fault({
  name: 'restart',
  summary:
    'restarts a member gracefully (SIGTERM), optionally with another release or other flags; it stops as with `stop`, and ends an earlier crash or stop that has no `for`',
  explanation: 'it shuts down gracefully, loads its database and rejoins',
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  // The first phrase whose options are all set is used.
  phrase: ['[upgrades] {target} to {version}', '[restarts] {target}'],
  isOperation: true,
  isMomentary: true,
  options: FLAGS,
  effect: 'interrupted',
  words: {
    noun: "{target}'s restart",
    present: '{target} is restarted',
    past: '{target} was restarted',
    ends: '{target} works again',
    mark: 'restarts',
    endMark: 'is back',
  },
  inject(env, target, flags) {
    spawn(restart(env, target, flags), env.finished);
    // Ending an earlier crash or stop starts the member. That comes after `spawn`, so that it starts with its new flags.
    env.endFaults?.(target, 'restart');
    return undefined;
  },
});
