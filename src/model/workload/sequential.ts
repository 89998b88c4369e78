import { compactFromAll } from './compaction.ts';
import { EventLatency } from './event-latency.ts';
import { existingKeySpace } from './existing-keys.ts';
import { Load } from './load.ts';
import { OPERATION_OPTIONS } from './operation-source.ts';
import { syntheticWorkload } from './synthetic.ts';

/** How long the end of the run waits for the last writes' events, µs. */
const LAST_EVENT_TIMEOUT_US = 10_000_000;

/** A single client sends one request at a time. Optional watchers measure the latency of the resulting events. */
export const sequential = syntheticWorkload({
  kind: 'sequential',
  summary: 'one request in flight; optional watchers measure event latency',
  phrase: ['one client [sends] {count} {operations}(|, one after another)', 'one client [keeps sending] {operations}'],
  options: {
    ...OPERATION_OPTIONS,
    'think-time': { type: 'duration', default: '0s', help: 'pause after each response' },
    watchers: {
      type: 'list',
      of: {
        type: 'map',
        of: {
          name: { type: 'name', help: "the watcher's name, which is part of its metric names" },
          balancer: { type: 'balancer', help: 'the policy that chooses the member for the watch' },
        },
      },
      optional: 'none',
      help: 'clients that watch the written keys and measure event latency',
    },
  },
  isEndless: ({ count }) => count === 0,
  isClosedLoop: () => true,
  usesOneClientHost: ({ compactionIntervalUs }) => compactionIntervalUs === 0,
  existingKeys: existingKeySpace,
  newLoad(env, config) {
    const client = env.programs[0]!.newClient('sequential');
    const events = new EventLatency(env, config.watchers ?? []);
    const begin = (): void => {
      compactFromAll(env, config.compactionIntervalUs);
      const load = new Load(env, 'sequential', config, events);
      load.sendSequentially(client, config.thinkTimeUs, () => {
        load.record.stop();
        events.whenAllSeen(LAST_EVENT_TIMEOUT_US, () => env.done());
      });
    };
    return { clients: [client, ...events.clients], open: (opened) => events.open(opened), begin };
  },
});
