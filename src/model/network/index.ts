export { Network, type NetworkApi } from './network.js';
export { INITIAL_WINDOW_BYTES, SEGMENT_BYTES } from './tcp.js';
export * from './types.js';
