export { balancers } from './balancers/index.ts';
export { Channel } from './channel.ts';
export { type ClientChanges, ClientProgram, type Endpoint } from './client-program.ts';
export type { BalancerConfig, ClientConfig, RetryConfig } from './config.ts';
export { EtcdClient } from './etcd-client.ts';
export {
  type CallEntry,
  type CallTracker,
  type ClientEvent,
  type ClientPublishers,
  type Operation,
  type RequestSender,
  RequestTrace,
} from './events.ts';
export type { KeepAliveHandlers } from './lease-stream.ts';
export type {
  CallEnd,
  ChannelControl,
  ChannelMemory,
  ConnectivityState,
  PickableSubconnection,
  Picker,
  PickerPolicy,
  PickInfo,
  PickResult,
  PolicyEnv,
  ReadySubconnections,
} from './policy.ts';
export type { WatchHandlers, WatchOptions } from './watch-stream.ts';
