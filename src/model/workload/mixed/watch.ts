import { wait } from '../../../engine/index.js';
import { prefixRangeEnd } from '../../api/index.js';
import { dateOf } from './keys.js';
import { operation } from './operation.js';

/** A watch lasts until its time is over. When etcd cancels it, because its revisions were compacted, it begins again. */
export const watch = operation({
  name: 'watch',
  summary: 'watches all keys with the prefix, and measures the latency from write to event',
  lasts: true,
  options: {
    lifetime: {
      type: 'duration',
      above: '0s',
      optional: 'until the stream ends',
      help: 'minimum duration of each watch; the maximum is twice that, as in Kubernetes',
    },
    'previous-values': { type: 'flag', default: false, help: 'whether events include the previous value' },
    'progress-notify': {
      type: 'flag',
      default: false,
      help: 'whether etcd sends progress notifications while there are no events',
    },
  },
  begin({ simulator, name, prefix, endUs, observe, draws }, { lifetimeUs, previousValues, progressNotify }) {
    const lifetimes = draws('lifetimes');
    const metric = `watch_event_latency_${name}`;
    const range = { key: prefix, rangeEnd: prefixRangeEnd(prefix), previousKv: previousValues, progressNotify };
    return function* (client) {
      const open = () =>
        client.watch(range, {
          events(events) {
            for (const { kv } of events) {
              const writtenUs = dateOf(kv.value);
              if (writtenUs !== undefined) observe(metric, 'ms', (simulator.nowUs - writtenUs) / 1000);
            }
          },
          canceled: () => {
            opened = open();
          },
        });
      let opened = open();
      const { nowUs } = simulator;
      const ownUs = lifetimeUs === undefined ? endUs : nowUs + Math.round(lifetimeUs * (1 + lifetimes.uniform()));
      const untilUs = Math.min(ownUs, endUs);
      yield* wait<void>((done) => {
        if (untilUs < Number.POSITIVE_INFINITY) simulator.scheduleAt(untilUs, done, undefined);
      });
      opened.cancel();
      return true;
    };
  },
});
