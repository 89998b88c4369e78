/*
 * The flags of etcd's `benchmark` tool, declared as scenario options for the workloads that simulate its commands.
 */

/** A number of bytes as etcd's `benchmark` tool takes it, or a size with its unit. */
const BYTES = {
  type: 'any-of',
  of: [
    { type: 'whole-number', min: 1, max: 1e9 },
    { type: 'size', min: '1B', max: '1GiB' },
  ],
} as const;

/** A number per second as the tool takes it, or a rate with its unit. */
const PER_SECOND = { type: 'any-of', of: [{ type: 'whole-number', min: 0, max: 1e9 }, { type: 'rate' }] } as const;

/** Flags of all commands. */
export const COMMON_FLAGS = {
  conns: { type: 'whole-number', min: 1, max: 100_000, default: 1, help: 'number of connections (--conns)' },
  clients: {
    type: 'whole-number',
    min: 1,
    max: 100_000,
    default: 1,
    help: 'callers with one request in flight each, which share the connections (--clients)',
  },
  endpoints: {
    type: 'list',
    of: { type: 'member' },
    minLength: 1,
    optional: 'all members',
    help: 'members to connect to, assigned round robin (--endpoints)',
  },
  'target-leader': {
    type: 'flag',
    default: false,
    help: 'whether all connections go to the member that leads at the start (--target-leader)',
  },
} as const;

export const TOTAL = {
  type: 'whole-number',
  min: 1,
  max: 1e9,
  default: 10_000,
  help: 'number of requests (--total)',
} as const;

export const RATE = { ...PER_SECOND, default: 0, help: 'maximum requests per second; 0: no limit (--rate)' } as const;

export const KEY_SIZE = { ...BYTES, default: 8, help: 'size of each key in bytes (--key-size)' } as const;
export const VALUE_SIZE = { ...BYTES, default: 8, help: 'size of each value in bytes (--val-size)' } as const;

export const KEY_SPACE_SIZE = {
  type: 'whole-number',
  min: 1,
  max: 1e9,
  default: 1,
  help: 'number of distinct keys (--key-space-size)',
} as const;

export const CONSISTENCY = {
  type: 'one-of',
  words: ['l', 's'],
  default: 'l',
  help: 'linearizable (l) or serializable (s) reads (--consistency)',
} as const;

/** `watch-latency` has larger keys and values, and a rate of its own. */
export const WATCHED_KEY_SIZE = { ...KEY_SIZE, default: 32 } as const;
export const WATCHED_VALUE_SIZE = { ...VALUE_SIZE, default: 32 } as const;
export const PUT_RATE = {
  ...PER_SECOND,
  default: 100,
  help: 'maximum writes per second; 0: no limit (--put-rate)',
} as const;
