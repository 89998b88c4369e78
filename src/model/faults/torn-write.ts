import { fault } from './fault.js';

/** Like a power cut: some of the write's records reach the disk, and the last of these is incomplete. */
export const tornWrite = fault({
  name: 'torn-write',
  summary:
    'a member crashes in the middle of a write, part of which reaches the disk; with `for`, it restarts from its disk',
  phrase: '{target} crashes during a write',
  explanation: 'a torn write: only part of it reaches the disk',
  effect: 'down',
  endedBy: 'restart',
  words: {
    noun: "{target}'s torn write",
    present: '{target} loses power in the middle of a write',
    past: '{target} lost power in the middle of a write',
    lasted: '{target} was down',
    ends: '{target} is started again',
    mark: 'loses power',
    endMark: 'is back',
  },
  inject(env, target) {
    const draws = env.simulator.streams.stream(`faults/torn-write/${target.name}`);
    // etcd removes an incomplete record when it opens its WAL, and keeps those before it.
    // So the callback draws how many of the unsynced records survive: from none to all.
    return target.tearWrite((records) => draws.below(records + 1));
  },
});
