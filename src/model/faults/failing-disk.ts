import { fault } from './fault.js';

export const failingDisk = fault({
  name: 'failing-disk',
  summary: "writes to a member's disk fail, which terminates its process; with `for`, it restarts from its disk",
  phrase: "{target}'s [disk fails]",
  explanation: 'writes to its disk fail, so its process exits',
  disablesMember: () => true,
  strike: (_env, target) => target.disturb({ diskFails: true }),
});
