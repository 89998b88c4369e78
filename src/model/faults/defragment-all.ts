import { type Process, spawn, wait } from '../../engine/index.js';
import { fault } from './fault.js';

export const defragmentAll = fault({
  name: 'defragment-all',
  summary: 'defragments all members one at a time (`etcdctl defrag --cluster`), starting with the target',
  explanation: 'one member at a time rewrites its database file, and blocks requests meanwhile',
  phrase: "[defragments all databases] one by one, {target}'s first",
  isOperation: true,
  isMomentary: true,
  effect: 'interrupted',
  isClusterWide: true,
  words: {
    noun: 'the defragmentation of all members',
    present: 'all members defragment their databases one by one, beginning with {target}',
    past: 'the databases were defragmented one by one',
    ends: 'all databases have been defragmented',
    mark: 'defragmentation',
    endMark: 'defragmented',
  },
  inject({ members, finished }, target) {
    const first = members.indexOf(target);
    const defragmentEach = function* (): Process {
      for (const { maintenance } of [...members.slice(first), ...members.slice(0, first)]) {
        if (maintenance !== undefined) yield* wait<void>((done) => maintenance.defragment(done));
      }
    };
    spawn(defragmentEach(), finished);
    return undefined;
  },
});
