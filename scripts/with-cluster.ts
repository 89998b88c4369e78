/* Gives a script real etcd members on 127.0.0.1, and makes sure that none of them outlives the script. */

import type { RealCluster } from '../src/tools/verify/real/etcd-cluster.ts';
import { loopbackCluster } from '../src/tools/verify/real/loopback-cluster.ts';
import { type CommandLine, Processes } from '../src/tools/verify/real/processes.ts';
import { temporaryFolder } from '../src/tools/verify/real/start-trial.ts';

/** The `cluster` and `network` sections of a scenario. */
export type ClusterSections = Parameters<typeof loopbackCluster>[1];

/**
 * Starts a cluster and passes it to `use`. Afterwards, or on SIGINT or SIGTERM, it kills all of `cluster.parts.processes`, and deletes
 * their data. A signal also ends the script.
 *
 * @param command how a member is started
 */
export async function withCluster<Result>(
  sections: ClusterSections,
  command: CommandLine,
  use: (cluster: RealCluster) => Promise<Result>,
): Promise<Result> {
  const processes = new Processes(temporaryFolder());
  const interrupt = () => processes.stop().then(() => process.exit(130));
  process.on('SIGINT', interrupt).on('SIGTERM', interrupt);
  let cluster: RealCluster | undefined;
  try {
    cluster = await loopbackCluster(processes, sections, () => command);
    return await use(cluster);
  } finally {
    cluster?.parts.network.close();
    await processes.stop();
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
  }
}
