export type { CpuCosts, DiskConfig, EtcdVersion } from './config.ts';
export { initialStateOf } from './database/initial-state.ts';
export { type Prefill, valueBytes } from './database/prefill.ts';
export { etcdDecisions, type MemberDecisions, type MemberOverrides } from './decisions.ts';
export { Disk } from './disk.ts';
export { refusedChange, refusedTransfer, saveSnapshot, TRANSFER_TIMED_OUT } from './etcdctl.ts';
export type {
  ChangeCause,
  DiskEvent,
  DropReason,
  MemberEvent,
  MessageEvent,
  RaftEvent,
  RoleChange,
  RoleEvent,
  SafetyChange,
  SafetyEvent,
  TimerEvent,
  UsageEvent,
  VoterSet,
} from './events.ts';
export { Member } from './member.ts';
export { MessageLog } from './message-log.ts';
export type { MembershipChange } from './reconfig-check.ts';
export { clusterVersionOf, ETCD_RELEASES, ETCD_VERSIONS, refusedRelease } from './release.ts';
export { SharedHistory } from './storage/index.ts';
