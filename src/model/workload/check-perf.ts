import { Fifo, type Process, sleep, spawn, wait } from '../../engine/index.ts';
import { type Outcome, prefixRangeEnd } from '../api/index.ts';
import { ToolReport, type ToolStatistics } from './benchmark/tool-report.ts';
import { LatencyRecord } from './latency-record.ts';
import { dialAll } from './load.ts';
import { workload } from './workload.ts';

/** The write rate and the number of clients for each value of `--load`. */
const LOADS = {
  s: { perSec: 150, clients: 50 },
  m: { perSec: 1000, clients: 200 },
  l: { perSec: 8000, clients: 500 },
  xl: { perSec: 15_000, clients: 1000 },
} as const;

const DURATION_US = 60_000_000;
const PREFIX = '/etcdctl-check-perf/';
const KEY_BYTES = 256;
const VALUE_BYTES = 1024;

/**
 * `etcdctl check perf`: new keys at a fixed rate for a minute, and a verdict.
 *
 * One loop makes the writes and hands them to clients with one request in flight each. Its queue holds one write per client,
 * and the loop blocks while that queue is full. Source: etcd etcdctl/ctlv3/command/check.go.
 *
 * Model: the `check-perf` workload reaches its target rate exactly if the cluster is fast enough. The real `etcdctl check perf` can
 * fail on a healthy cluster. In etcd issue 13455, `--load=l` reached only 6643 of 8000 writes per second, although `--load=xl`
 * reached 14,230. The cause is unknown.
 */
export const checkPerf = workload({
  kind: 'check-perf',
  summary: '`etcdctl check perf`: writes for a minute, and says PASS or FAIL as the tool does',
  phrase: 'etcdctl [checks] the performance with its {load} load',
  options: {
    load: {
      type: 'one-of',
      words: ['s', 'm', 'l', 'xl'],
      default: 's',
      inWords: { s: 'small', m: 'medium', l: 'large', xl: 'extra large' },
      help: '150, 1000, 8000 or 15000 writes per second from 50, 200, 500 or 1000 clients (--load)',
    },
  },
  ignoresRequestTimeout: true,
  usesOneClientHost: () => true,
  isClosedLoop: () => true,
  start(env, { load }) {
    const { simulator } = env;
    const { perSec, clients: clientCount } = LOADS[load];
    const clients = Array.from({ length: clientCount }, (_, i) => env.programs[0]!.newClient(`check-perf/${i + 1}`));

    // The producer, and the queue through which it passes write numbers to the clients, like a buffered Go channel.
    const queuedWrites = new Fifo<number>();
    const idleClients = new Fifo<(write: number | undefined) => void>();
    let isProducerDone = false;
    /** Set while the producer waits for room in the queue. */
    let resumeProducer: (() => void) | undefined;

    /** Gives a client the number of its next write, as soon as there is one; undefined when no more will come. */
    const takeWrite = (done: (write: number | undefined) => void): void => {
      const write = queuedWrites.shift();
      if (write === undefined && !isProducerDone) {
        idleClients.push(done);
        return;
      }
      resumeProducer?.();
      done(write);
    };
    const produce = function* (): Process {
      const endUs = simulator.nowUs + DURATION_US;
      let nextUs = simulator.nowUs;
      for (let number = 0; Math.round(nextUs) < endUs; number++) {
        yield* sleep(simulator, Math.max(Math.round(nextUs) - simulator.nowUs, 0));
        if (queuedWrites.length === clientCount) {
          yield* wait<void>((done) => {
            resumeProducer = done;
          });
          resumeProducer = undefined;
        }
        const idleClient = idleClients.shift();
        if (idleClient === undefined) queuedWrites.push(number);
        else idleClient(number);
        // A rate limiter with a burst of 1: after a stall, the producer does not catch up.
        nextUs = Math.max(nextUs + 1e6 / perSec, simulator.nowUs);
      }
      isProducerDone = true;
      for (const done of idleClients.drain()) done(undefined);
    };

    // The consumers: once connected, each client sends one write at a time.
    dialAll(clients, () => {
      const record = new LatencyRecord(env);
      const report = new ToolReport(env);
      let activeClients = clientCount;
      for (const client of clients) {
        const work = function* (): Process {
          for (;;) {
            const number = yield* wait<number | undefined>(takeWrite);
            if (number === undefined) return;
            const startUs = simulator.nowUs;
            const key = PREFIX + String(number).padStart(KEY_BYTES, '0');
            const value = { text: `check-perf-${number}`, sizeBytes: VALUE_BYTES };
            const put = { name: 'put', request: { kind: 'put', key, value } } as const;
            const outcome = yield* wait<Outcome>((done) => record.send(client, put, { done, timeoutUs: 0 }));
            report.add(startUs, outcome.kind === 'put');
          }
        };
        spawn(work(), () => {
          if (--activeClients > 0) return;
          record.stop();
          // The last client to finish reports the verdict, and deletes the keys.
          const { passed, lines } = verdictOf(report.finish(), perSec);
          env.report('check_passed', 'ratio', passed ? 1 : 0);
          for (const line of lines) env.note(line);
          const deleteAll = { kind: 'delete-range', key: PREFIX, rangeEnd: prefixRangeEnd(PREFIX) } as const;
          clients[0]!.request(deleteAll, () => env.done(), 30_000_000);
        });
      }
      spawn(produce());
    });
  },
});

/** PASS or FAIL by etcdctl's thresholds, and the lines to print. @param perSec the target write rate */
function verdictOf({ requestsPerSec, slowestMs, stddevMs, errors }: ToolStatistics, perSec: number) {
  const checks = [
    { passed: errors === 0, text: errors === 0 ? 'no errors' : `too many errors: ${errors}` },
    { passed: requestsPerSec / perSec > 0.9, text: `throughput is ${Math.floor(requestsPerSec) + 1} writes/s` },
    { passed: slowestMs <= 500, text: `slowest request took ${(slowestMs / 1000).toFixed(3)} s` },
    { passed: stddevMs <= 100, text: `standard deviation is ${(stddevMs / 1000).toFixed(3)} s` },
  ];
  const word = (passed: boolean): string => (passed ? 'PASS' : 'FAIL');
  const passed = checks.every((check) => check.passed);
  const lines = [
    ...checks.map((check) => `${word(check.passed)}: ${check.text}`),
    `etcdctl check perf: ${word(passed)}`,
  ];
  return { passed, lines };
}
