import { fault } from './fault.ts';

/**
 * Sets `cpu.max` of the member's own cgroup, as a container's CPU limit does. Other programs on the member's cores are not throttled.
 *
 * Model: under `cpu-limit`, a member keeps one thread per core of its machine. A binary that was built for Go 1.25 or later lowers
 * GOMAXPROCS to the limit, but not below two. On a machine with many cores, it is then throttled later in each period.
 */
export const cpuLimit = fault({
  name: 'cpu-limit',
  summary: 'gives a member a CPU quota of `cores`, and throttles it for the rest of each period once that is used up',
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  // (a|b) is singular or plural, depending on the number before it.
  phrase: '{target} [gets a CPU limit] of {cores} (core|cores)',
  explanation: 'it is throttled, like a container that exceeds its limit',
  options: {
    // Linux accepts no quota below 1 ms, which is 0.01 cores in the default period.
    cores: { type: 'number', min: 0.01, max: 1024, default: 0.1, help: 'CPU time that the member may use per second' },
  },
  effect: 'degraded',
  endedBy: 'replacement',
  words: {
    noun: "{target}'s CPU limit",
    present: "{target}'s CPU time is limited",
    past: "{target}'s CPU time was limited",
    ends: '{target} has all its CPU time again',
    mark: 'has a CPU limit',
    endMark: 'has no CPU limit',
  },
  inject: (_env, target, { cores }) => target.disturb({ cpuLimitCores: cores }),
});
