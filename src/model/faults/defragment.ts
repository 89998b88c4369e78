import { fault } from './fault.js';

export const defragment = fault({
  name: 'defragment',
  summary:
    'rewrites the database of a member without its free pages (`etcdctl defrag`); the member serves no requests until it is done',
  explanation: 'it rewrites its database file to free space, and blocks requests meanwhile',
  phrase: "[defragments] {target}'s database",
  isOperation: true,
  isMomentary: true,
  effect: 'interrupted',
  words: {
    noun: "{target}'s defragmentation",
    present: '{target} begins to defragment its database',
    past: '{target} defragmented its database',
    ends: '{target} has defragmented its database',
    mark: 'defragments',
    endMark: 'answers again',
  },
  inject({ finished = () => {}, refused }, target) {
    if (target.maintenance === undefined) refused?.('connection refused');
    else target.maintenance.defragment(finished);
    return undefined;
  },
});
