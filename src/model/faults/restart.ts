import { spawn } from '../../engine/index.js';
import { fault } from './fault.js';
import { FLAGS, restart } from './operator.js';

export const restartMember = fault({
  name: 'restart',
  summary:
    'stops a member (SIGTERM) and starts it again, with another release or other flags if you name some; a leader hands over first',
  explanation: 'it shuts down gracefully, loads its database and rejoins',
  phrase: ['[upgrades] {target} to {version}', '[restarts] {target}'],
  isOperation: true,
  isMomentary: true,
  options: FLAGS,
  strike(env, target, flags) {
    spawn(restart(env, target, flags), env.finished);
    return undefined;
  },
});
