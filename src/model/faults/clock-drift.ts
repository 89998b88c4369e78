import { fault } from './fault.ts';

/** The member's heartbeats, election timeouts and leases follow its clock. */
export const clockDrift = fault({
  name: 'clock-drift',
  summary:
    "a member's clock runs at `rate` times the true speed, and so do its election timer, its heartbeats and, while it leads, the leases",
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  phrase: "{target}'s [clock runs] {rate} times as fast",
  explanation: 'clock drift: its timers fire too early or too late',
  options: {
    rate: { type: 'number', above: 0, max: 1000, default: 1.1, help: 'seconds that the clock counts per real second' },
  },
  effect: 'indirect',
  endedBy: 'replacement',
  words: {
    noun: "{target}'s clock drift",
    present: "{target}'s clock begins to run at the wrong speed",
    past: "{target}'s clock began to run at the wrong speed",
    lasted: "{target}'s clock ran at the wrong speed",
    ends: "{target}'s clock runs at the right speed again",
    mark: 'has a wrong clock',
    endMark: 'has a right clock',
  },
  inject: (_env, target, { rate }) => target.disturb({ clockRate: rate }),
});
