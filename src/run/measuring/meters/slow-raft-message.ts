import { max } from 'd3-array';
import { IO_TIMEOUT_US } from '../../../model/etcd/peer-link.ts';
import type { MeasuredRun, Meter } from './meter.ts';

/** Reports the longest transfer of one Raft message, if it was long enough for real etcd's write timeout to matter. */
export function slowRaftMessage(run: MeasuredRun): Meter {
  return {
    report({ record }) {
      const processes = run.cluster.members.flatMap(({ incarnations }) => incarnations);
      const longestUs = max(processes, ({ longestTransferUs }) => longestTransferUs) ?? 0;
      if (longestUs > IO_TIMEOUT_US) record('slow_raft_message', 's', longestUs / 1e6);
    },
  };
}
