import { Cpu, Program, Simulator } from '../../../src/engine/index.ts';
import type { MemberConfig, RaftSettings } from '../../../src/model/etcd/config.ts';
import type { ProcessContext } from '../../../src/model/etcd/context.ts';
import { etcdDecisions } from '../../../src/model/etcd/decisions.ts';
import { Disk } from '../../../src/model/etcd/disk.ts';
import { MemberMetrics } from '../../../src/model/etcd/metrics.ts';
import { MemoryStorage } from '../../../src/model/raft/memory-storage.ts';
import type { MemberId } from '../../../src/model/raft/types.ts';
import { CPU_COSTS } from '../../../src/scenario/cluster.ts';
import { DISK_PROFILES } from '../../../src/scenario/disks.ts';
import { resolveRaft } from '../../../src/scenario/resolve.ts';

/** The member IDs of a three-member cluster. */
export const IDS = [1, 2, 3] as unknown as readonly MemberId[];

export interface ProcessSetting {
  readonly version?: MemberConfig['version'];
  readonly patch?: number | undefined;
  readonly raft?: Partial<RaftSettings>;
  readonly fsyncUs?: number;
}

/** Creates the shared context of a member's process, for testing one component in isolation. CPU work takes almost no time. */
export function processContext({ version = '3.6', patch, raft = {}, fsyncUs = 0 }: ProcessSetting = {}) {
  const simulator = new Simulator('process');
  const cpu = new Cpu(simulator, 1, 1000);
  const config: MemberConfig = {
    name: 'm1',
    version,
    patch,
    raft: { ...resolveRaft(version), ...raft },
    disk: { ...DISK_PROFILES.memory, syncUs: 0, fsync: { kind: 'constant', valueUs: fsyncUs } },
    cpu: CPU_COSTS,
  };
  return {
    simulator,
    config,
    decisions: etcdDecisions,
    publish: {},
    firstNumber: 0,
    messageLog: undefined,
    program: new Program(cpu),
    metrics: new MemberMetrics(),
    disk: new Disk({ simulator, cpu, config: config.disk, owner: 'm1' }),
    storage: new MemoryStorage(IDS),
    self: { id: IDS[0]!, name: 'm1', host: 'm1' },
  } satisfies Partial<ProcessContext>;
}
