import { spawn } from '../../engine/index.js';
import { fault } from './fault.js';
import { replace } from './operator.js';

export const replaceMember = fault({
  name: 'replace-member',
  summary: 'removes a member and adds an empty one in its place, which gets the whole database from the leader',
  explanation: 'it loses its data and gets a snapshot from the leader',
  phrase: '[replaces] {target} with an empty member',
  isOperation: true,
  isMomentary: true,
  effect: 'interrupted',
  words: {
    noun: "{target}'s replacement",
    present: '{target} is replaced by an empty member',
    past: '{target} was replaced by an empty member',
    ends: 'the new {target} has all data',
    mark: 'is replaced',
    endMark: 'has all data',
  },
  inject(env, target) {
    spawn(replace(env, target), env.finished);
    return undefined;
  },
});
