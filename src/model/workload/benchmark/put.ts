import { type Process, sleep, spawn } from '../../../engine/index.ts';
import { type WorkloadEnv, workload } from '../workload.ts';
import { COMMON_FLAGS, KEY_SIZE, KEY_SPACE_SIZE, RATE, TOTAL, VALUE_SIZE } from './flags.ts';
import { BenchmarkTool, TOOL_TRAITS, toolKey } from './tool.ts';

export const benchmarkPut = workload({
  kind: 'benchmark-put',
  summary: "etcd's `benchmark put`, with the same flags and metrics",
  phrase: "etcd's benchmark [writes] {total} (value|values) with {clients} (client|clients)",
  options: {
    ...COMMON_FLAGS,
    total: TOTAL,
    rate: RATE,
    'key-size': KEY_SIZE,
    'val-size': VALUE_SIZE,
    'key-space-size': KEY_SPACE_SIZE,
    'sequential-keys': {
      type: 'flag',
      default: false,
      help: 'whether keys are sequential instead of random (--sequential-keys)',
    },
    'compact-interval': {
      type: 'duration',
      default: '0s',
      help: 'time between compactions; 0s: never (--compact-interval)',
    },
    'compact-index-delta': {
      type: 'whole-number',
      min: 0,
      max: 1e9,
      default: 1000,
      help: 'how many revisions each compaction retains (--compact-index-delta)',
    },
  },
  ...TOOL_TRAITS,
  isClosedLoop: () => true,
  start(env, flags) {
    const tool = new BenchmarkTool(env, flags);
    const { keySize, valSize, keySpaceSize, sequentialKeys } = flags;
    if (flags.compactIntervalUs > 0) spawn(compact(env, tool, flags.compactIntervalUs, flags.compactIndexDelta));
    tool.run({
      ...flags,
      next(number) {
        const key = toolKey(sequentialKeys ? number % keySpaceSize : tool.draws.below(keySpaceSize), keySize);
        const value = { text: `benchmark-${number}`, sizeBytes: valSize };
        return { name: 'put', request: { kind: 'put', key, value } };
      },
    });
  },
});

/** Once per interval, reads the current revision, and compacts all but the last `delta` revisions. */
function* compact({ simulator }: WorkloadEnv, tool: BenchmarkTool, intervalUs: number, delta: number): Process {
  for (;;) {
    yield* sleep(simulator, intervalUs);
    const newest = yield* tool.call(tool.callers[0]!, 'lget', { kind: 'range', key: 'foo' });
    if (newest.kind !== 'range') continue;
    const revision = Math.max(newest.header.revision - delta, 0);
    yield* tool.call(tool.callers[0]!, 'compact', { kind: 'compact', revision });
  }
}
