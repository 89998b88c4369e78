import type { OptionValues, Simulator } from '../../engine/index.ts';
import type { Outcome } from '../api/index.ts';
import type { EtcdClient } from '../client/index.ts';
import type { EventLatency } from './event-latency.ts';
import { LatencyRecord } from './latency-record.ts';
import { type OPERATION_OPTIONS, OperationSource } from './operation-source.ts';
import type { WorkloadEnv } from './workload.ts';

/**
 * Pause after a failed call, µs.
 *
 * Model: a synthetic client waits 1 ms after an error, whereas real load generators continue immediately. Without this pause, a
 * client whose connections are all down would loop forever, and simulated time would never advance.
 */
export const ERROR_PAUSE_US = 1000;

/** The operations of a synthetic workload: draws them, sends them and records what became of them. */
export class Load {
  private readonly simulator: Simulator;
  private readonly source: OperationSource;
  readonly record: LatencyRecord;
  private readonly events: EventLatency | undefined;
  private readonly timeoutUs: number | undefined;
  private left: number;

  /** @param owner unique in the run; names the random streams */
  constructor(env: WorkloadEnv, owner: string, config: OptionValues<typeof OPERATION_OPTIONS>, events?: EventLatency) {
    this.simulator = env.simulator;
    this.source = new OperationSource(env.simulator.streams, owner, config);
    this.record = new LatencyRecord(env);
    this.events = events;
    this.timeoutUs = config.timeoutUs > 0 ? config.timeoutUs : undefined;
    this.left = config.count > 0 ? config.count : Number.POSITIVE_INFINITY;
  }

  /** Sends the next operation. @returns false if all have been sent */
  send(client: EtcdClient, ended: (outcome: Outcome) => void): boolean {
    if (this.left === 0) return false;
    this.left--;
    const operation = this.source.next();
    const { events, timeoutUs } = this;
    events?.started(operation);
    const done = (outcome: Outcome): void => {
      events?.ended(operation, outcome);
      ended(outcome);
    };
    this.record.send(client, operation, { done, timeoutUs });
    return true;
  }

  /** Keeps one operation in flight: the next one starts `thinkUs` after each response. Calls `stopped` when all have been sent. */
  sendSequentially(client: EtcdClient, thinkUs: number, stopped: () => void): void {
    // Plain callbacks, not a process: this is the innermost loop of long runs.
    const next = (): void => {
      if (!this.send(client, ended)) stopped();
    };
    const ended = ({ kind }: Outcome): void => {
      const pauseUs = kind === 'error' ? Math.max(thinkUs, ERROR_PAUSE_US) : thinkUs;
      // Even without a pause, the next operation starts in an event of its own, since recursion would overflow the stack.
      this.simulator.schedule(pauseUs, next, undefined);
    };
    next();
  }
}

/** Connects all clients, then calls `up`. */
export function dialAll(clients: readonly EtcdClient[], up: () => void): void {
  let left = clients.length;
  if (left === 0) up();
  for (const client of clients) {
    client.dial(() => {
      if (--left === 0) up();
    });
  }
}
