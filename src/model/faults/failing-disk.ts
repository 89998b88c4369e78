import { fault } from './fault.ts';

export const failingDisk = fault({
  name: 'failing-disk',
  summary: "writes to a member's disk fail, which terminates its process; with `for`, it restarts from its disk",
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  phrase: "{target}'s [disk fails]",
  explanation: 'writes to its disk fail, so its process exits',
  effect: 'down',
  endedBy: 'replacement',
  words: {
    noun: "{target}'s disk failure",
    present: "{target}'s disk fails, so {target} stops",
    past: "{target}'s disk failed",
    lasted: '{target} was down',
    ends: "{target}'s disk works again",
    mark: 'has no disk',
    endMark: 'is back',
  },
  inject: (_env, target) => target.disturb({ diskFails: true }),
});
