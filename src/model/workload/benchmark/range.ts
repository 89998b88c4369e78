import { workload } from '../workload.ts';
import { COMMON_FLAGS, CONSISTENCY, RATE, TOTAL } from './flags.ts';
import { BenchmarkTool, TOOL_TRAITS } from './tool.ts';

export const benchmarkRange = workload({
  kind: 'benchmark-range',
  summary: "etcd's `benchmark range`, with the same flags and metrics",
  phrase: "etcd's benchmark [reads] {total} (time|times) with {clients} (client|clients)",
  options: {
    ...COMMON_FLAGS,
    total: TOTAL,
    rate: RATE,
    key: { type: 'text', default: 'foo', help: 'the key to read, the first argument of the command' },
    'end-range': { type: 'text', optional: 'only that key', help: 'end of the range to read, the second argument' },
    consistency: CONSISTENCY,
  },
  ...TOOL_TRAITS,
  isClosedLoop: () => true,
  start(env, flags) {
    const { key, endRange, consistency } = flags;
    const serializable = consistency === 's';
    const request = { kind: 'range', key, serializable, ...(endRange && { rangeEnd: endRange }) } as const;
    // The request's name in metrics: a serializable or linearizable get of one key, or a list.
    const single = serializable ? 'sget' : 'lget';
    const name = endRange === undefined ? single : 'list';
    new BenchmarkTool(env, flags).run({ ...flags, next: () => ({ name, request }) });
  },
});
