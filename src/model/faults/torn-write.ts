import { fault } from './fault.ts';

/** The connections close as in a crash. Some of the write's records reach the disk, and the last of these is incomplete. */
export const tornWrite = fault({
  name: 'torn-write',
  summary:
    'a member crashes, and of any write in progress only a part reaches the disk; with `for`, it restarts from its disk',
  phrase: '{target} crashes and tears its write',
  explanation: 'a torn write: only part of it reaches the disk',
  effect: 'down',
  endedBy: 'restart',
  words: {
    noun: "{target}'s torn write",
    present: '{target} crashes, and tears any write in progress',
    past: '{target} crashed, and tore any write in progress',
    lasted: '{target} was down',
    ends: '{target} is started again',
    mark: 'crashes',
    endMark: 'is back',
  },
  inject(env, target) {
    const draws = env.simulator.streams.stream(`faults/torn-write/${target.name}`);
    // etcd removes an incomplete record when it opens its WAL, and keeps those before it.
    // So the callback draws how many of the unsynced records survive: from none to all.
    return target.tearWrite((records) => draws.below(records + 1));
  },
});
