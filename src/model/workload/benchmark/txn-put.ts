import type { PutRequest } from '../../api/index.ts';
import { workload } from '../workload.ts';
import { COMMON_FLAGS, KEY_SIZE, KEY_SPACE_SIZE, RATE, TOTAL, VALUE_SIZE } from './flags.ts';
import { BenchmarkTool, TOOL_TRAITS, toolKey } from './tool.ts';

export const benchmarkTxnPut = workload({
  kind: 'benchmark-txn-put',
  summary: "etcd's `benchmark txn-put`, with the same flags and metrics",
  phrase: "etcd's benchmark [sends] {total} (transaction|transactions) with {clients} (client|clients)",
  options: {
    ...COMMON_FLAGS,
    total: TOTAL,
    rate: RATE,
    'key-size': KEY_SIZE,
    'val-size': VALUE_SIZE,
    'key-space-size': KEY_SPACE_SIZE,
    // etcd refuses a transaction that writes a key twice.
    'txn-ops': {
      type: 'whole-number',
      min: 1,
      max: 128,
      default: 1,
      atMost: 'key-space-size',
      help: 'number of writes per transaction (--txn-ops)',
    },
  },
  ...TOOL_TRAITS,
  isClosedLoop: () => true,
  start(env, flags) {
    const { keySize, valSize, keySpaceSize, txnOps } = flags;
    new BenchmarkTool(env, flags).run({
      ...flags,
      next(number) {
        const success = Array.from({ length: txnOps }, (_, i): PutRequest => {
          const putNumber = number * txnOps + i;
          const value = { text: `benchmark-${putNumber}`, sizeBytes: valSize };
          return { kind: 'put', key: toolKey(putNumber % keySpaceSize, keySize), value };
        });
        return { name: 'txn', request: { kind: 'txn', compares: [], success, failure: [] } };
      },
    });
  },
});
