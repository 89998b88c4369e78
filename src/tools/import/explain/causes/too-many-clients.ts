import { countedInDigits } from '../../../../words/number.ts';
import { sumOf } from '../indicators.ts';
import { type CandidateCause, FAILED_MS } from './cause.ts';
import { fullQuota } from './database.ts';

/**
 * A cause for `import --explain`: members refuse requests because applying lags behind. Each counts as a latency of
 * `FAILED_MS`.
 */
export const tooManyClients: CandidateCause = {
  name: 'too-many-clients',
  find(cluster) {
    const { members } = cluster;
    const refused = sumOf(members, (member) => member.refused);
    // A full database and a member that stalls refuse requests with the same code.
    const isOther = fullQuota.find(cluster, 0) !== undefined || members.some((each) => each.defragmentation.count > 0);
    if (refused === 0 || isOther) return undefined;
    const requests = Math.max(
      sumOf(members, (member) => member.requests),
      1,
    );
    const pending = sumOf(members, (member) => member.pending);
    return {
      waitMs: (refused / requests) * FAILED_MS,
      what: 'Clients write more than the members can apply.',
      evidence: [
        `Members refused ${refused} of ${requests} requests (ResourceExhausted), and their databases have room.`,
        `${countedInDigits(Math.round(pending), 'write was', 'writes were')} waiting when the metrics were read (etcd_server_proposals_pending).`,
      ],
      helps: 'Find the client that writes so much, and limit it.',
    };
  },
};
