/* The kinds of work in the table of costs. measurements/costs/README.md explains the fields, which are the table's first columns. */

export interface Work {
  readonly operation: string;
  readonly to: 'leader' | 'follower';
  readonly tls: 'off' | 'on';
  readonly valueBytes: number;
  readonly keys: number;
  readonly callers: number;
  readonly connections: number;
  readonly writesPerSec: number;
  readonly previousValues: 'no' | 'yes';
}

const SIZES = [256, 10_000, 100_000];
const MEMBERS = ['leader', 'follower'] as const;

/** This work is measured throughout each repetition, to tell how fast the machine is at that time. */
export const SMALL_READ: Work = {
  operation: 'serializable-get',
  to: 'leader',
  tls: 'off',
  valueBytes: 256,
  keys: 100,
  callers: 50,
  connections: 1,
  writesPerSec: 0,
  previousValues: 'no',
};

const work = (differences: Partial<Work>): Work => ({ ...SMALL_READ, ...differences });

function workWith(tls: Work['tls']): Work[] {
  const kinds = SIZES.map((valueBytes) => work({ tls, valueBytes }));
  for (const operation of ['get', 'put', 'txn']) {
    for (const to of MEMBERS) kinds.push(...SIZES.map((valueBytes) => work({ operation, to, tls, valueBytes })));
  }

  const list = { operation: 'list', to: 'follower', tls, callers: 4 } as const;
  kinds.push(
    work({ ...list, keys: 1000, valueBytes: 256 }),
    work({ ...list, keys: 200, valueBytes: 10_000 }),
    work({ ...list, keys: 1000, valueBytes: 10_000 }),
    work({ ...list, keys: 50, valueBytes: 100_000 }),
  );

  for (const previousValues of ['no', 'yes'] as const) {
    const watch = { operation: 'watch', to: 'follower', tls, keys: 10, callers: 100, connections: 10 } as const;
    kinds.push(
      work({ ...watch, previousValues, valueBytes: 256, writesPerSec: 150 }),
      work({ ...watch, previousValues, valueBytes: 10_000, writesPerSec: 60 }),
      work({ ...watch, previousValues, valueBytes: 100_000, writesPerSec: 10 }),
    );
  }

  for (const to of MEMBERS) {
    const lease = { to, tls, keys: 0, valueBytes: 0 };
    kinds.push(
      work({ ...lease, operation: 'renew', callers: 3000, connections: 30 }),
      work({ ...lease, operation: 'renew-once' }),
    );
  }
  return kinds;
}

/** The same small calls and events, spread over more and more connections. */
function workByConnections(): Work[] {
  const watch = { operation: 'watch', to: 'follower', keys: 10, callers: 100, writesPerSec: 30 } as const;
  return [
    ...['serializable-get', 'get', 'put'].flatMap((operation) => [
      work({ operation, connections: 10 }),
      work({ operation, connections: 50 }),
      work({ operation, connections: 50, tls: 'on' }),
    ]),
    ...[1, 30, 100].map((connections) => work({ ...watch, connections })),
    work({ ...watch, connections: 100, valueBytes: 10_000 }),
    work({ ...watch, connections: 100, tls: 'on' }),
  ];
}

/** A resumed watch gets one small response, so TLS makes no difference to it. */
const RESUMED = { operation: 'resume', to: 'follower', callers: 1 } as const;

export const KINDS_OF_WORK: readonly Work[] = [
  ...workWith('off'),
  ...workWith('on'),
  work({ ...RESUMED, keys: 10_000, valueBytes: 256 }),
  work({ ...RESUMED, keys: 3000, valueBytes: 10_000 }),
  work({ ...RESUMED, keys: 300, valueBytes: 100_000 }),
  ...workByConnections(),
];
