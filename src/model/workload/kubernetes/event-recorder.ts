/*
 * client-go's recorder of Kubernetes Events, which controllers, the scheduler and kubelets use. It queues Events, combines
 * similar ones, drops spam, and writes the rest through the API.
 */

import { Fifo, type Process, spawn } from '../../../engine/index.ts';
import type { ApiClient } from '../apiserver/api-client.ts';
import { EVENT_BYTES, type EventReason } from './object-state.ts';

interface RecordedEvent {
  /** Key of the object that the event is about. */
  readonly about: string;
  readonly reason: EventReason;
}

/** Further events are lost while this many wait. Source: client-go/tools/record/event.go (maxQueuedEvents). */
const MAX_WAITING = 1000;

/** A component's recorder of events. It writes them one after another, and the component does not wait for them. */
export class EventRecorder {
  private readonly client: ApiClient;
  private readonly resource: 'events' | 'events.v1';
  private readonly waiting = new Fifo<RecordedEvent>();
  private readonly correlator = new EventCorrelator();
  private isBusy = false;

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
      // The key is /registry/RESOURCE/NAMESPACE/NAME.
      const [, , , namespace = '', object = ''] = about.split('/');
      // An event's name ends with a timestamp of 16 hexadecimal digits.
      const name = `${namespace}/${object}.${this.client.simulator.nowUs.toString(16).padStart(16, '0')}`;
      const correlated = this.correlator.correlate({ about, reason, name }, this.client.simulator.nowUs);
      if (correlated.kind === 'drop') continue;
      const valueBytes = EVENT_BYTES[reason];
      const isRepeated = correlated.kind === 'repeat';
      const written = isRepeated ? { name: correlated.name, valueBytes } : { name, namespace, valueBytes };
      // Model: a Kubernetes event is sent only once. If client-go cannot reach the API server, it retries every 10 s, up to 12
      // times.
      yield* this.client.call((call) => call.recordEvent(this.resource, written, isRepeated));
    }
  }
}

/** A recorder remembers this many objects. */
const REMEMBERED_OBJECTS = 4096;
/**
 * From the tenth event of one reason on, events are combined into one. After ten quiet minutes, counting begins again.
 * Source: events_cache.go (defaultAggregateMaxEvents, defaultAggregateIntervalInSeconds).
 */
const SIMILAR = { events: 10, quietUs: 600_000_000 } as const;
/**
 * A source may send this many events about an object at once, and then one more every five minutes.
 * Source: events_cache.go (defaultSpamBurst, defaultSpamQPS).
 */
const SPAM_LIMIT = { burst: 25, refillUs: 300_000_000 } as const;

interface SimilarEvents {
  readonly reason: string;
  count: number;
  lastUs: number;
  /** Name of the event that stands for all further ones. */
  combined: string | undefined;
}

interface ObjectHistory {
  /** The spam filter's token bucket, as of `refilledUs`. */
  tokens: number;
  refilledUs: number;
  /** One per reason, and there are only a few. */
  readonly similar: SimilarEvents[];
}

/** What becomes of an event. `repeat`: the event of that name is changed instead. */
type Correlated = { readonly kind: 'create' | 'drop' } | { readonly kind: 'repeat'; readonly name: string };

const CREATE: Correlated = { kind: 'create' };
const DROP: Correlated = { kind: 'drop' };

/**
 * Keeps a component from flooding the cluster with events about one object, such as a ReplicaSet with many pods.
 *
 * Source: client-go/tools/record/events_cache.go (EventCorrelator).
 *
 * client-go also merges events with identical messages. That is not needed here, where no two have the same message.
 */
export class EventCorrelator {
  private readonly objects = new Map<string, ObjectHistory>();

  /** @param name what the event will be called if it is created */
  correlate(
    event: { readonly about: string; readonly reason: string; readonly name: string },
    nowUs: number,
  ): Correlated {
    const { about, reason, name } = event;
    const object = this.touch(about, nowUs);

    // Aggregation: once there are enough similar events, one is created as the combined event, and later ones update it.
    let similar = object.similar.find((each) => each.reason === reason);
    if (similar === undefined) {
      similar = { reason, count: 0, lastUs: nowUs, combined: undefined };
      object.similar.push(similar);
    }
    if (nowUs - similar.lastUs > SIMILAR.quietUs) similar.count = 0;
    similar.lastUs = nowUs;
    const isCombined = ++similar.count >= SIMILAR.events;
    const combined = isCombined ? similar.combined : undefined;
    if (isCombined) similar.combined ??= name;

    // The spam filter.
    object.tokens = Math.min(object.tokens + (nowUs - object.refilledUs) / SPAM_LIMIT.refillUs, SPAM_LIMIT.burst);
    object.refilledUs = nowUs;
    if (object.tokens < 1) return DROP;
    object.tokens--;
    return combined === undefined ? CREATE : { kind: 'repeat', name: combined };
  }

  /** Looks an object up in the LRU cache. A new one evicts the oldest if the cache is full or that one no longer matters. */
  private touch(about: string, nowUs: number): ObjectHistory {
    const known = this.objects.get(about);
    if (known !== undefined) this.objects.delete(about);
    else {
      const [oldest] = this.objects;
      const isFull = this.objects.size === REMEMBERED_OBJECTS;
      if (oldest !== undefined && (isFull || canBeForgotten(oldest[1], nowUs))) this.objects.delete(oldest[0]);
    }
    const object = known ?? { tokens: SPAM_LIMIT.burst, refilledUs: nowUs, similar: [] };
    this.objects.set(about, object);
    return object;
  }
}

/** Whether an object's history has decayed so far that it is equivalent to a new one. */
function canBeForgotten({ tokens, refilledUs, similar }: ObjectHistory, nowUs: number): boolean {
  const quietUs = nowUs - refilledUs;
  if (quietUs <= SIMILAR.quietUs || tokens + quietUs / SPAM_LIMIT.refillUs < SPAM_LIMIT.burst) return false;
  return similar.every(({ combined }) => combined === undefined);
}
