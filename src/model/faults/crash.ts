import { fault } from './fault.js';

export const crash = fault({
  name: 'crash',
  summary: 'kills a member (kill -9): memory and unsynced writes are lost; with `for`, it restarts from its disk',
  phrase: '{target} crashes',
  explanation: 'kill -9: it keeps only what is on its disk',
  disablesMember: () => true,
  strike: (_env, target) => target.disturb({ isDown: true }),
});
