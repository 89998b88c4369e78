import { fault } from './fault.ts';

/** Certificates of kubeadm are valid for a year from the day on which they are made. */
const DAY_US = 24 * 3600e6;
const YEAR_US = 365 * DAY_US;

/**
 * Steps a member's wall clock. The only effect is that certificates may seem invalid.
 *
 * Raft and leases count on the monotonic clock, which goes on as before. Source: etcd, lease/lessor.go (time.Now with its monotonic
 * reading); Go's package time.
 *
 * Model: a clock jump affects only etcd members, not Kubernetes nodes. In a real cluster, a node whose clock is set back is
 * considered lost until its kubelet reports its status, because its new lease renewals appear to be older than the previous one.
 */
export const clockJump = fault({
  name: 'clock-jump',
  summary:
    "steps a member's wall clock, but not its monotonic clock: elections and leases are unaffected, but with `cluster.tls`, which assumes client certificates, new connections fail if certificates seem invalid",
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  // The first phrase whose options are all set is used.
  phrase: ["{target}'s clock [jumps] {direction} by {by}", "{target}'s clock [jumps]"],
  explanation: 'its wall clock is wrong, which only affects certificates',
  options: {
    by: { type: 'duration', above: '0s', default: '1h', help: 'how far the clock jumps' },
    direction: {
      type: 'one-of',
      words: ['forward', 'back'],
      default: 'forward',
      help: 'the direction of the jump',
    },
    'certificates-valid': {
      type: 'duration',
      optional: 'a year forward, a day back',
      help: 'how far the clock can be off in this direction before peer certificates appear invalid',
    },
  },
  effect: 'indirect',
  endedBy: 'replacement',
  words: {
    noun: "{target}'s clock jump",
    present: "{target}'s wall clock jumps",
    past: "{target}'s wall clock jumped",
    lasted: "{target}'s wall clock was wrong",
    ends: "{target}'s wall clock is right again",
    mark: 'has a wrong date',
    endMark: 'has the right date',
  },
  inject(_env, target, { byUs, direction, certificatesValidUs }) {
    const validUs = certificatesValidUs ?? (direction === 'forward' ? YEAR_US : DAY_US);
    return target.disturb({ distrustsCertificates: byUs >= validUs });
  },
});
