import { fault } from './fault.ts';

/** The load generator also reads these options, since it has to write the value before the run. */
export const OVERLOAD_OPTIONS = {
  clients: { type: 'whole-number', min: 1, max: 100_000, default: 100, help: 'number of readers' },
  connections: {
    type: 'whole-number',
    min: 1,
    max: 100_000,
    optional: 'one per client',
    atMost: 'clients',
    help: 'how many connections the clients share',
  },
  'in-flight': { type: 'whole-number', min: 1, max: 1000, default: 1, help: 'reads in flight per client' },
  'value-size': {
    type: 'size',
    min: '1B',
    max: '1MiB',
    default: '700kB',
    help: 'size of the value; if a scenario has several overloads, they all read the largest size',
  },
} as const;

/** The environment runs the load, since faults have no access to clients. */
export const overload = fault({
  name: 'overload',
  summary: "etcd's benchmark tool: many clients read one large value linearizably at the member",
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  // (a|b) is singular or plural, depending on the number before it.
  phrase: '{clients} (client|clients) [(overloads|overload)] {target}',
  explanation: 'they read a large value from it continuously',
  options: OVERLOAD_OPTIONS,
  effect: 'degraded',
  words: {
    noun: "{target}'s read overload",
    present: 'a flood of large reads reaches {target}',
    past: 'a flood of large reads reached {target}',
    lasted: '{target} was flooded with large reads',
    ends: 'the flood of reads at {target} is over',
    mark: 'overloaded',
    endMark: 'has time again',
  },
  inject: (env, target, { clients, connections = clients, inFlight, valueSizeBytes }) =>
    env.overload?.(target, { clients, connections, inFlight, valueBytes: valueSizeBytes }),
});
