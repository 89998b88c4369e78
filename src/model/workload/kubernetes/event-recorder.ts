import { Fifo, type Process, spawn } from '../../../engine/index.js';
import type { Answer, ApiCall } from '../apiserver/api-call.js';
import type { ApiClient } from '../apiserver/api-client.js';
import type { WrittenObject } from '../apiserver/apiserver.js';
import { EventCorrelator } from './event-correlator.js';
import { EVENT_BYTES, type EventReason } from './object-state.js';

interface RecordedEvent {
  /** Key of the object that the event is about. */
  readonly about: string;
  readonly reason: EventReason;
}

/** Further events are lost while so many wait. Source: client-go/tools/record/event.go (maxQueuedEvents). */
const MAX_WAITING = 1000;

/** A component's recorder of events. It writes them one after another, and the component does not wait for them. */
export class EventRecorder {
  private readonly client: ApiClient;
  private readonly resource: 'events' | 'events.v1';
  private readonly waiting = new Fifo<RecordedEvent>();
  private readonly correlator = new EventCorrelator();
  private isBusy = false;
  private recorded = 0;

  /** @param resource the version of the API that the component uses, which has an etcd client of its own */
  constructor(client: ApiClient, resource: 'events' | 'events.v1' = 'events') {
    this.client = client;
    this.resource = resource;
  }

  record(about: string, reason: EventReason): void {
    if (this.waiting.length === MAX_WAITING) return;
    this.waiting.push({ about, reason });
    if (this.isBusy) return;
    this.isBusy = true;
    spawn(this.write(), () => {
      this.isBusy = false;
    });
  }

  private *write(): Process {
    for (let event = this.waiting.shift(); event !== undefined; event = this.waiting.shift()) {
      const { about, reason } = event;
      const [, , , namespace = '', object = ''] = about.split('/');
      // An event's name ends with the time in hexadecimal digits.
      const number = (++this.recorded).toString(16).padStart(16, '0');
      const name = `${namespace}/${object}.${number}`;
      const correlated = this.correlator.correlate({ about, reason, name }, this.client.simulator.nowUs);
      if (correlated.kind === 'drop') continue;
      const valueBytes = EVENT_BYTES[reason];
      yield* this.client.call((call) =>
        correlated.kind === 'repeat'
          ? this.send(call, { name: correlated.name, valueBytes }, true)
          : this.send(call, { name, namespace, valueBytes }, false),
      );
    }
  }

  private *send({ apiserver }: ApiCall, event: WrittenObject, isRepeated: boolean): Process<Answer> {
    yield* apiserver.recordEvent(event, this.resource, isRepeated);
    return { kind: 'exists' };
  }
}
