import { type Process, type Simulator, sleep, spawn } from '../../../engine/index.js';
import type { KeyValue } from '../../api/index.js';
import type { ApiClient } from '../apiserver/api-client.js';
import { Signal } from '../signal.js';
import type { ApiRecord } from './api-record.js';
import type { EventRecorder } from './event-recorder.js';
import { type PodState, SIZE_BYTES, stateOf } from './object-state.js';
import { PODS } from './pods.js';
import { KUBELET } from './timing.js';

/** What a pod needs of its kubelet. */
export interface PodHost {
  readonly client: ApiClient;
  readonly events: EventRecorder;
  readonly simulator: Simulator;
  readonly record: ApiRecord;
  readonly runtimeUs: number;
  /** Waits until the next tick of one of the kubelet's timers. */
  readonly nextTick: (periodUs: number) => Process;
}

/**
 * A pod's life on its node, from the binding to the deletion.
 *
 * The pauses are the kubelet's timers: it looks for volumes every 300 ms and for containers that started or stopped every second,
 * and in 1.20 it deletes ended pods every 10 s. Source: pkg/kubelet (kubelet.go, status/status_manager.go, pleg/generic.go).
 *
 * Model: starting or stopping a pod's containers always takes the same time (`container-runtime`). Real pods vary, and
 * may have to wait for images.
 */
export class PodWorker {
  private readonly key: string;
  private readonly host: PodHost;
  private readonly deleting = new Signal();
  private state: PodState | undefined;
  private isGone = false;

  constructor(key: string, host: PodHost) {
    this.key = key;
    this.host = host;
  }

  /** The first change starts the worker. */
  changed(pod: KeyValue): void {
    const state = stateOf<PodState>(pod);
    if (this.state === undefined) spawn(this.run(state));
    this.state = state;
    if (state.isDeleting && !this.deleting.fired) this.deleting.fire();
  }

  gone(): void {
    this.isGone = true;
    if (!this.deleting.fired) this.deleting.fire();
  }

  private *run(first: PodState): Process {
    if (first.phase !== 'running' && !first.isDeleting) yield* this.begin(first);
    yield* this.deleting.wait();
    yield* this.end();
  }

  private *begin({ createdUs, runsForUs }: PodState): Process {
    const { simulator, runtimeUs, record } = this.host;
    spawn(this.report({ phase: 'starting' }));
    yield* sleep(simulator, KUBELET.volumePollUs + runtimeUs);
    for (const reason of ['pulled', 'created', 'started'] as const) this.host.events.record(this.key, reason);
    yield* this.host.nextTick(KUBELET.relistUs);
    yield* this.report({ phase: 'running' });
    record.podStarted(simulator.nowUs - createdUs);
    if (runsForUs === undefined) return;
    yield* sleep(simulator, runsForUs);
    yield* this.host.nextTick(KUBELET.relistUs);
    yield* this.report({ phase: 'succeeded' });
  }

  private *end(): Process {
    if (this.isGone) return;
    this.host.events.record(this.key, 'killing');
    yield* this.get();
    yield* sleep(this.host.simulator, this.host.runtimeUs);
    yield* this.host.nextTick(KUBELET.relistUs);
    yield* this.report({ isStopped: true });
    let waits = !this.host.client.apiserver.release.deletesPodsAtOnce;
    if (waits) yield* this.get();
    for (; !this.isGone; waits = true) {
      if (waits) {
        yield* this.host.nextTick(KUBELET.statusSweepUs);
        if (!(yield* this.get())) return;
      }
      const answer = yield* this.host.client.call((call) =>
        call.delete<PodState>('pods', this.name, {
          change: (state) => state,
          sizeOf: SIZE_BYTES.pod,
          isLast: () => true,
        }),
      );
      if (answer.kind === 'ok') yield* this.get();
    }
  }

  /** Writes the pod's status. The status manager reads the pod before each write. */
  private *report(change: Partial<PodState>): Process {
    while (!this.isGone) {
      if (!(yield* this.get())) return;
      const answer = yield* this.host.client.call((call) =>
        call.update<PodState>('pods', this.name, {
          change: (state) => ({ ...state, ...change }),
          sizeOf: SIZE_BYTES.pod,
        }),
      );
      if (answer.kind !== 'failed') return;
      yield* this.host.nextTick(KUBELET.statusSweepUs);
    }
  }

  /** @returns false if the pod does not exist any more */
  private *get(): Process<boolean> {
    return (yield* this.host.client.call((call) => call.get('pods', this.name))).kind !== 'not-found';
  }

  private get name(): string {
    return this.key.slice(PODS.length);
  }
}
