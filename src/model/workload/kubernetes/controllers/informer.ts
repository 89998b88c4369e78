/*
 * client-go's informer: a controller's local copy of a resource, which a watch at the apiserver keeps up to date. It lags behind
 * etcd, and so controllers sometimes act on old versions: that is where conflicts come from.
 *
 * Controllers rely on its contract. Source: client-go/tools/cache/shared_informer.go.
 * 1. Changes reach the handlers in order, although a relist may skip some versions.
 * 2. An object is *added* if it is new to the informer, however often it has been written before.
 * 3. A new handler first gets every existing object as an addition.
 */

import type { KeyValue, WatchEvent } from '../../../api/index.ts';
import { ApiWatch, type WatchObserver } from '../../apiserver/api-watch.ts';
import type { Apiserver } from '../../apiserver/apiserver.ts';
import type { ProcessCpu } from '../../apiserver/process-cpu.ts';
import { Signal } from '../../signal.ts';
import { hasState, ownerOf } from '../object-state.ts';
import { INFORMER_EVENT_US } from '../timing.ts';

export interface InformerParts {
  /** The OS process that owns the informer, and spends CPU time on each event. */
  readonly machine: ProcessCpu;
  readonly apiserver: () => Apiserver;
  readonly recordWatch: WatchObserver;
  /** Whether the process has listed the resource already, while it waited for its lease. */
  readonly hasListed?: boolean;
}

/** @param object the last version that the informer has seen, even if the object was deleted */
type Handler = (object: KeyValue, change: 'added' | 'updated' | 'deleted') => void;

/** It leaves out objects without a state, such as prefilled pods, since no simulated controller manages them. */
export class Informer {
  /** Fires when it has all objects for the first time. */
  readonly synced = new Signal();
  private readonly machine: ProcessCpu;
  private readonly resource: string;
  private readonly watch: ApiWatch;
  /** The apiserver process to whose cache it subscribed last. */
  private source: Apiserver | undefined = undefined;
  private readonly objects = new Map<string, KeyValue>();
  private readonly byOwner = new Map<string, Set<string>>();
  private readonly handlers: Handler[] = [];
  private readonly enqueue: (event: WatchEvent) => void;
  /** For each key, the newest event that still waits for the CPU. */
  private readonly queued = new Map<string, WatchEvent>();

  constructor({ machine, apiserver, recordWatch: record, hasListed = false }: InformerParts, resource: string) {
    this.machine = machine;
    this.resource = resource;
    this.enqueue = machine.orderedWorker(INFORMER_EVENT_US, (event) => this.apply(event));
    const isOn = (): boolean => machine.isUp;
    const opened = (at: Apiserver): void => this.catchUp(at);
    const listBytes = (at: Apiserver) => (hasListed && !this.synced.fired ? undefined : at.cache(resource).sizeBytes);
    this.watch = new ApiWatch({ simulator: machine.simulator, resource, apiserver, record, isOn, opened, listBytes });
    this.watch.open();
  }

  get(key: string): KeyValue | undefined {
    return this.objects.get(key);
  }

  all(): Iterable<KeyValue> {
    return this.objects.values();
  }

  ownedBy(owner: string): readonly KeyValue[] {
    return [...(this.byOwner.get(owner) ?? [])].map((key) => this.objects.get(key)!);
  }

  /** Handlers run in the order in which they were added. */
  onChange(handler: Handler): void {
    this.handlers.push(handler);
    for (const object of this.all()) handler(object, 'added');
  }

  /** Called whenever the watch opens. Copies the apiserver's cache the first time, and later turns the differences into events. */
  private catchUp(apiserver: Apiserver): void {
    const cache = apiserver.cache(this.resource);
    const isListening = (): boolean => this.machine.isUp && this.watch.at === apiserver;
    if (this.source !== apiserver) cache.listen((event) => isListening() && this.receive(event));
    this.source = apiserver;
    if (!this.synced.fired) {
      for (const kv of cache.all()) if (hasState(kv)) this.apply({ type: 'put', kv });
      this.synced.fire();
      return;
    }

    // The cache is compared with what the informer will have once its queued events are applied.
    const known = new Map(this.objects);
    for (const [key, { type, kv }] of this.queued) {
      if (type === 'put') known.set(key, kv);
      else known.delete(key);
    }
    for (const kv of known.values()) if (cache.get(kv.key) === undefined) this.receive({ type: 'delete', kv });
    for (const kv of cache.all())
      if (hasState(kv) && known.get(kv.key)?.modRevision !== kv.modRevision) this.receive({ type: 'put', kv });
  }

  private receive(event: WatchEvent): void {
    this.queued.set(event.kv.key, event);
    this.enqueue(event);
  }

  private apply(event: WatchEvent): void {
    const { type, kv } = event;
    if (this.queued.get(kv.key) === event) this.queued.delete(kv.key);
    const known = this.objects.get(kv.key);
    if (type === 'put' && hasState(kv)) {
      this.put(kv);
      for (const handler of this.handlers) handler(kv, known === undefined ? 'added' : 'updated');
    } else if (type === 'delete' && known !== undefined) {
      this.remove(known);
      for (const handler of this.handlers) handler(known, 'deleted');
    }
  }

  private put(kv: KeyValue): void {
    this.objects.set(kv.key, kv);
    const owner = ownerOf(kv);
    if (owner === undefined) return;
    const owned = this.byOwner.get(owner);
    if (owned === undefined) this.byOwner.set(owner, new Set([kv.key]));
    else owned.add(kv.key);
  }

  private remove(known: KeyValue): void {
    this.objects.delete(known.key);
    const owner = ownerOf(known);
    const owned = owner === undefined ? undefined : this.byOwner.get(owner);
    owned?.delete(known.key);
    if (owned?.size === 0) this.byOwner.delete(owner!);
  }
}
