import { fault } from './fault.js';

export const failingDisk = fault({
  name: 'failing-disk',
  summary:
    "writes to a member's disk fail, which ends its process; with `for`, it starts again from what the disk holds",
  phrase: "{target}'s [disk fails]",
  explanation: 'writes to its disk fail, so its process exits',
  disablesMember: () => true,
  strike: (_env, target) => target.disturb({ diskFails: true }),
});
