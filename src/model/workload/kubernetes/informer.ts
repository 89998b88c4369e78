import type { KeyValue, WatchEvent } from '../../api/index.js';
import { ApiWatch, type WatchObserver } from '../apiserver/api-watch.js';
import type { Apiserver } from '../apiserver/apiserver.js';
import type { ProcessCpu } from '../apiserver/process-cpu.js';
import { Signal } from '../signal.js';
import { isUntouchedPod, stateOf } from './object-state.js';
import { INFORMER_EVENT_US } from './timing.js';

interface Owned {
  readonly owner?: string | undefined;
}

export interface InformerParts {
  /** The OS process that owns the informer, and spends CPU time on each event. */
  readonly machine: ProcessCpu;
  readonly apiserver: () => Apiserver;
  readonly recordWatch: WatchObserver;
}

/** @param last the object's last version, even if the event is its deletion */
type Handler = (event: WatchEvent, last: KeyValue) => void;

/**
 * client-go's informer: a controller's local copy of a resource, which a watch at the apiserver keeps up to date.
 *
 * It lags behind etcd, and so controllers sometimes act on old versions: that is where conflicts come from.
 */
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

  constructor(parts: InformerParts, resource: string) {
    const { machine, apiserver, recordWatch: record } = parts;
    this.machine = machine;
    this.resource = resource;
    const isOn = (): boolean => machine.isUp;
    const opened = (at: Apiserver): void => this.catchUp(at);
    this.watch = new ApiWatch({ simulator: machine.simulator, resource, apiserver, record, isOn, opened });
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
  onEvent(handler: Handler): void {
    this.handlers.push(handler);
  }

  /**
   * Called whenever the watch opens. Copies the apiserver's cache the first time, and later turns the differences into events.
   * *Untouched* pods, which only fill the initial database, are skipped.
   */
  private catchUp(apiserver: Apiserver): void {
    const cache = apiserver.cache(this.resource);
    if (this.source !== apiserver) cache.listen((event) => this.watch.at === apiserver && this.receive(event));
    this.source = apiserver;
    if (!this.synced.fired) {
      for (const kv of cache.all()) if (!isUntouchedPod(kv)) this.put(kv);
      this.synced.fire();
      return;
    }
    for (const kv of this.objects.values()) if (cache.get(kv.key) === undefined) this.receive({ type: 'delete', kv });
    for (const kv of cache.all()) {
      if (isUntouchedPod(kv)) continue;
      if (this.objects.get(kv.key)?.modRevision !== kv.modRevision) this.receive({ type: 'put', kv });
    }
  }

  private receive(event: WatchEvent): void {
    this.machine.workThen(INFORMER_EVENT_US, () => this.apply(event));
  }

  private apply(event: WatchEvent): void {
    const { type, kv } = event;
    const known = this.objects.get(kv.key);
    if (type === 'put') this.put(kv);
    else this.remove(known);
    const last = type === 'put' ? kv : known;
    if (last !== undefined) for (const handler of this.handlers) handler(event, last);
  }

  private put(kv: KeyValue): void {
    this.objects.set(kv.key, kv);
    const owner = ownerOf(kv);
    if (owner === undefined) return;
    const owned = this.byOwner.get(owner);
    if (owned === undefined) this.byOwner.set(owner, new Set([kv.key]));
    else owned.add(kv.key);
  }

  private remove(known: KeyValue | undefined): void {
    if (known === undefined) return;
    this.objects.delete(known.key);
    const owner = ownerOf(known);
    const owned = owner === undefined ? undefined : this.byOwner.get(owner);
    owned?.delete(known.key);
    if (owned?.size === 0) this.byOwner.delete(owner!);
  }
}

/** Objects that the apiserver itself writes have no fields here, and no owner. */
function ownerOf(kv: KeyValue): string | undefined {
  return stateOf<Owned | undefined>(kv)?.owner;
}
