export type { CpuCosts, DiskConfig, EtcdVersion } from './config.js';
export { initialStateOf } from './database/initial-state.js';
export { type Prefill, valueBytes } from './database/prefill.js';
export { etcdDecisions, type MemberDecisions, type MemberOverrides } from './decisions.js';
export { Disk } from './disk.js';
export { refusedChange, refusedTransfer, saveSnapshot, TRANSFER_TIMED_OUT } from './etcdctl.js';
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
} from './events.js';
export { Member } from './member.js';
export { MessageLog } from './message-log.js';
export type { MembershipChange } from './reconfig-check.js';
export { clusterVersionOf, ETCD_RELEASES, ETCD_VERSIONS, refusedRelease } from './release.js';
export { SharedHistory } from './storage/index.js';
