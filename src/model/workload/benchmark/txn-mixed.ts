import { ALL_KEYS_END, type TxnOperation } from '../../api/index.ts';
import { workload } from '../workload.ts';
import { COMMON_FLAGS, CONSISTENCY, KEY_SIZE, KEY_SPACE_SIZE, RATE, TOTAL, VALUE_SIZE } from './flags.ts';
import { BenchmarkTool, TOOL_TRAITS, toolKey } from './tool.ts';

export const benchmarkTxnMixed = workload({
  kind: 'benchmark-txn-mixed',
  summary: "etcd's `benchmark txn-mixed`, with the same flags and metrics: reads of all keys, and writes",
  phrase: "etcd's benchmark [reads and writes] {total} (time|times) with {clients} (client|clients)",
  options: {
    ...COMMON_FLAGS,
    total: TOTAL,
    rate: RATE,
    'key-size': KEY_SIZE,
    'val-size': VALUE_SIZE,
    'key-space-size': KEY_SPACE_SIZE,
    consistency: CONSISTENCY,
    limit: { type: 'whole-number', min: 0, max: 1e7, default: 1000, help: 'maximum keys per read (--limit)' },
    'rw-ratio': { type: 'number', min: 0, max: 1e6, default: 1, help: 'reads per write (--rw-ratio)' },
  },
  ...TOOL_TRAITS,
  isClosedLoop: () => true,
  start(env, flags) {
    const { keySize, valSize, keySpaceSize, consistency, limit, rwRatio } = flags;
    const tool = new BenchmarkTool(env, flags);
    const serializable = consistency === 's';
    // The tool asks for the prefix '', which clientv3 turns into all keys.
    const range = { kind: 'range', key: '\0', rangeEnd: ALL_KEYS_END, serializable, limit } as const;
    const request = (operation: TxnOperation) =>
      ({ kind: 'txn', compares: [], success: [operation], failure: [] }) as const;
    tool.run({
      ...flags,
      parts: ['reads', 'writes'],
      next(number) {
        if (tool.draws.uniform() < rwRatio / (1 + rwRatio))
          return { name: 'list', part: 'reads', request: request(range) };
        const value = { text: `benchmark-${number}`, sizeBytes: valSize };
        const put = { kind: 'put', key: toolKey(number % keySpaceSize, keySize), value } as const;
        return { name: 'txn', part: 'writes', request: request(put) };
      },
    });
  },
});
