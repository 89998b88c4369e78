// Reads under a lease that needs no promise from the voters, after the design of LeaseGuard.
//
// The log is the lease: a leader answers reads by itself while its newest committed entry is younger than `lease`. Anyone may be
// elected meanwhile, but a new leader commits nothing until the entries that it has inherited are older than that.

import { variant } from 'etcdsim';

export default variant({
  name: 'lease-guard',
  summary: 'the newest committed entry is the lease, and a new leader defers its commits until that lease has ended',
  options: {
    lease: { type: 'duration', default: '2s', help: 'how long a committed entry lets its leader answer reads' },
  },
  // A restarted member does not know how old its entries are, so it counts them as received at its start.
  remember: () => ({ receivedUs: 0, lastSeenUs: new Map() }),
  decisions: {
    onMessage({ memory, role, clockUs, lastIndex, commitIndex }, { type }) {
      if (type === 'MsgApp' || type === 'MsgSnap') memory.receivedUs = clockUs;
      // By index: the last time at which the leader's log was seen to end there. All later entries are younger.
      const { lastSeenUs } = memory;
      if (role === 'leader') lastSeenUs.set(lastIndex, clockUs);
      else lastSeenUs.clear();
      for (const index of lastSeenUs.keys()) if (index < commitIndex - 1) lastSeenUs.delete(index);
    },
    holdsLease: ({ memory, commitIndex, clockUs, options }) =>
      clockUs < (memory.lastSeenUs.get(commitIndex - 1) ?? -Infinity) + options.leaseUs,
    mayCommit: ({ memory, clockUs, options }) => clockUs >= memory.receivedUs + options.leaseUs,
  },
});
