export { SharedHistory } from './history.js';
export { keyRange } from './key-range.js';
export { Lessor } from './lessor.js';
export { MvccStore, type StoreSnapshot } from './mvcc-store.js';
export { type Applied, type RangeResult, withHeader } from './results.js';
export { checkRequest, checkTxn, compareHolds } from './txn.js';
export { WatchHub } from './watch-hub.js';
