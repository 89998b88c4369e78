export { FlowControlPings } from './flow-control-pings.ts';
export { Network, type NetworkApi } from './network.ts';
export { INITIAL_WINDOW_BYTES, SEGMENT_BYTES } from './tcp.ts';
export * from './types.ts';
