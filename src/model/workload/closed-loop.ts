import { compactFromAll } from './compaction.ts';
import { existingKeySpace } from './existing-keys.ts';
import { Load } from './load.ts';
import { OPERATION_OPTIONS } from './operation-source.ts';
import { syntheticWorkload } from './synthetic.ts';

/** Like etcd's benchmark tool: callers with one request in flight each share connections. */
export const closedLoop = syntheticWorkload({
  kind: 'closed-loop',
  summary: 'callers with one request in flight each, on shared connections; measures the throughput',
  phrase: [
    '{clients} (client|clients) [(sends|send)] {operations} and (waits|wait) {think-time} after each',
    '{clients} (client|clients) [(keeps|keep) sending] {operations}',
  ],
  options: {
    ...OPERATION_OPTIONS,
    clients: { type: 'whole-number', min: 1, max: 100_000, help: 'callers with one request in flight each' },
    connections: {
      type: 'whole-number',
      min: 1,
      max: 100_000,
      optional: 'one per client',
      atMost: 'clients',
      help: 'how many connections the callers share',
    },
    'think-time': { type: 'duration', default: '0s', help: 'pause after each response' },
  },
  isEndless: ({ count }) => count === 0,
  isClosedLoop: () => true,
  callers: ({ clients }) => clients,
  existingKeys: existingKeySpace,
  newLoad(env, config) {
    const { programs } = env;
    const { clients: callers, connections = callers, thinkTimeUs } = config;
    const clients = Array.from({ length: connections }, (_, i) =>
      programs[i % programs.length]!.newClient(`closed-loop/${i + 1}`),
    );
    const begin = (): void => {
      compactFromAll(env, config.compactionIntervalUs);
      const load = new Load(env, 'closed-loop', config);
      let activeCallers = callers;
      const stopped = (): void => {
        if (--activeCallers > 0) return;
        load.record.stop();
        env.done();
      };
      for (let i = 0; i < callers; i++) load.sendSequentially(clients[i % clients.length]!, thinkTimeUs, stopped);
    };
    return { clients, begin };
  },
});
