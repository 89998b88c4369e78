import { type Process, sleep, spawn } from '../../engine/index.ts';
import type { Member } from '../etcd/index.ts';
import { isListed } from './cluster-state.ts';
import { fault } from './fault.ts';
import { FLAGS, restart, startingWith } from './operator.ts';

export const rollingRestart = fault({
  name: 'rolling-restart',
  summary:
    'restarts all members one at a time, starting with the target, even if another member is down; with `version`, this upgrades the cluster',
  explanation: 'a rolling restart: one member at a time shuts down gracefully and comes back',
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  // The first phrase whose options are all set is used.
  phrase: [
    '[upgrades all members] to {version}, one by one, {target} first',
    '[restarts all members] one by one, {target} first',
  ],
  isOperation: true,
  isMomentary: true,
  options: {
    pause: { type: 'duration', default: '5s', help: 'how long to wait before the next member' },
    ...FLAGS,
  },
  effect: 'interrupted',
  isClusterWide: true,
  words: {
    noun: 'the rolling restart',
    present: 'all members are restarted one by one, beginning with {target}',
    past: 'the members were restarted one by one',
    ends: 'all members have been restarted',
    mark: 'restarts',
    endMark: 'restarted',
  },
  inject(env, target, { pauseUs, ...flags }) {
    const { members, simulator } = env;
    // The member list is read again before each restart, since members may join or leave meanwhile.
    const remaining = new Set(startingWith(target, members));
    const next = (): Member | undefined => [...remaining].find((member) => isListed(member, members));
    const restartAll = function* (): Process {
      for (let member = next(); member !== undefined; member = next()) {
        remaining.delete(member);
        yield* restart(env, member, flags);
        if (next() !== undefined) yield* sleep(simulator, pauseUs);
      }
    };
    spawn(restartAll(), env.finished);
    return undefined;
  },
});
