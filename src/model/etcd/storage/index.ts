export { SharedHistory } from './history.ts';
export { keyRange } from './key-range.ts';
export { Lessor } from './lessor.ts';
export { MvccStore, type StoreSnapshot } from './mvcc-store.ts';
export { type Applied, type RangeResult, withHeader } from './results.ts';
export { checkRequest, checkTxn, compareHolds } from './txn.ts';
export { WatchHub } from './watch-hub.ts';
