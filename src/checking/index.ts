export * from './history/index.ts';
export * from './invariants/index.ts';
export { judgeLiveness } from './liveness.ts';
