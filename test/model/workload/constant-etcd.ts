import {
  Cpu,
  type OptionDeclarations,
  optionValues,
  Program,
  Simulator,
  type WrittenOptions,
} from '../../../src/engine/index.ts';
import {
  ETCD_ERRORS,
  type KeyValue,
  type Outcome,
  type Request,
  type Response,
  type TxnOperation,
  type TxnOperationResponse,
  type WatchEvent,
} from '../../../src/model/api/index.ts';
import type { EtcdClient, RequestSender } from '../../../src/model/client/index.ts';
import { keyAt } from '../../../src/model/etcd/storage/population.ts';
import type { TraceRecord, Workload, WorkloadEnv } from '../../../src/model/workload/index.ts';

/** One call as the workload made it. */
export interface Call {
  readonly client: string;
  readonly request: Request;
  readonly startUs: number;
  endUs: number;
  outcome: Outcome | undefined;
}

export interface ConstantEtcdOptions {
  readonly recording?: readonly TraceRecord[];
  readonly seed?: number | string;
  readonly latencyUs: number;
  readonly apiservers?: number;
  readonly cores?: number;
  /** Returns false to suppress the watch events for a key. */
  readonly tells?: (key: string) => boolean;
  /** Returns true to drop a call's response. The call's writes are still applied. */
  readonly fails?: (call: Call, callNumber: number) => boolean;
  readonly untilUs?: number;
}

export interface WorkloadRun {
  readonly calls: readonly Call[];
  readonly dials: readonly { readonly client: string; readonly startUs: number }[];
  readonly watches: readonly string[];
  readonly figures: ReadonlyMap<string, number>;
  readonly samples: ReadonlyMap<string, readonly number[]>;
  readonly notes: readonly string[];
  readonly done: boolean;
}

/**
 * Runs a workload against a fake etcd with a constant latency, which sends a write's watch events together with its response.
 *
 * Programs and their CPU use the real model. The fake replaces the clients, the network and the members.
 *
 * @param written the workload's options as written in a scenario
 */
export function runOnConstantEtcd<Declared extends OptionDeclarations>(
  workload: Workload<Declared>,
  written: WrittenOptions,
  options: ConstantEtcdOptions,
): WorkloadRun {
  const simulator = new Simulator(options.seed ?? 1);
  const cpu = new Cpu(simulator, options.cores ?? 2);
  const etcd = new ConstantEtcd(simulator, options);
  const figures = new Map<string, number>();
  const samples = new Map<string, number[]>();
  const notes: string[] = [];
  const endings: (() => void)[] = [];
  let done = false;
  const newClientProgram = (i: number) =>
    ({
      name: `apiserver${i + 1}`,
      program: new Program(cpu),
      endpoints: ['m1', 'm2', 'm3'],
      config: {},
      newClient: (name: string) => etcd.newClient(`apiserver${i + 1}/${name}`),
    }) as unknown as WorkloadEnv['programs'][number];
  const env: WorkloadEnv = {
    simulator,
    programs: Array.from({ length: options.apiservers ?? 1 }, (_, i) => newClientProgram(i)) as never,
    newClientProgram,
    ...(options.recording && { recording: options.recording }),
    initialRevisionOf: () => 1,
    newProgram: () => new Program(cpu),
    openRequests: { sent: () => 0, called: () => 0, addQueue: () => {}, ended: () => {} },
    observe: (metric, _, value) => {
      if (!samples.has(metric)) samples.set(metric, []);
      samples.get(metric)!.push(value);
    },
    report: (metric, _, value) => void figures.set(metric, value),
    note: (text) => void notes.push(text),
    atEnd: (run) => void endings.push(run),
    done: () => {
      done = true;
      simulator.stop();
    },
  };
  const values = optionValues((workload.options ?? {}) as Declared, written);
  for (const group of workload.existingKeys?.(values) ?? []) {
    const version = {
      value: { text: '', sizeBytes: group.valueBytes },
      createRevision: 1,
      modRevision: 1,
      version: 1,
      leaseId: 0,
    };
    for (let i = 0; i < group.keys; i++) etcd.store.set(keyAt(group, i), { key: keyAt(group, i), ...version });
  }
  let begin: (() => void) | undefined = () => workload.start(env, values);
  if (workload.prepare !== undefined) {
    begin = undefined;
    workload.prepare(env, values, (ready) => {
      begin = ready;
      simulator.stop();
    });
    if (begin === undefined) simulator.run();
    etcd.forget();
  }
  begin!();
  if (!done) simulator.run(options.untilUs ?? 600_000_000);
  for (const end of endings) end();
  return { calls: etcd.calls, dials: etcd.dials, watches: etcd.watches, figures, samples, notes, done };
}

interface Listener {
  readonly key: string;
  readonly rangeEnd: string;
  readonly events: (events: readonly WatchEvent[], revision: number) => void;
  readonly progress?: ((revision: number) => void) | undefined;
  readonly client: string;
}

class ConstantEtcd {
  readonly calls: Call[] = [];
  readonly dials: { client: string; startUs: number }[] = [];
  readonly watches: string[] = [];
  private readonly simulator: Simulator;
  private readonly options: ConstantEtcdOptions;
  readonly store = new Map<string, KeyValue>();
  private readonly listeners: Listener[] = [];
  private revision = 1;
  private leases = 0;

  constructor(simulator: Simulator, options: ConstantEtcdOptions) {
    this.simulator = simulator;
    this.options = options;
  }

  newClient(name: string): EtcdClient {
    const { simulator, options } = this;
    const client = {
      dial: (up: () => void) => {
        this.dials.push({ client: name, startUs: simulator.nowUs });
        simulator.schedule(options.latencyUs, up, undefined);
      },
      request: (request: Request, done: (outcome: Outcome) => void) => client.submit(request, { done }),
      submit: (request: Request, { done }: RequestSender): void => {
        const call: Call = { client: name, request, startUs: simulator.nowUs, endUs: -1, outcome: undefined };
        this.calls.push(call);
        const number = this.calls.length;
        simulator.schedule(options.latencyUs, () => this.answer(call, number, done), undefined);
      },
      watch: (
        { key, rangeEnd }: { key: string; rangeEnd?: string },
        { events, created, progress }: Pick<Listener, 'events' | 'progress'> & { created?: (revision: number) => void },
      ) => {
        this.watches.push(key);
        created?.(this.revision);
        this.listeners.push({ key, rangeEnd: rangeEnd ?? `${key}\0`, events, progress, client: name });
        return {
          cancel: () => {
            const place = this.listeners.findIndex((listener) => listener.events === events);
            if (place >= 0) this.listeners.splice(place, 1);
          },
        };
      },
      requestProgress: () => {
        const { revision } = this;
        simulator.schedule(
          options.latencyUs,
          () => {
            for (const listener of this.listeners) if (listener.client === name) listener.progress?.(revision);
          },
          undefined,
        );
      },
      close: () => {},
    };
    return client as unknown as EtcdClient;
  }

  /** Discards the calls, dials and watches recorded so far. */
  forget(): void {
    this.calls.length = 0;
    this.dials.length = 0;
    this.watches.length = 0;
  }

  private answer(call: Call, number: number, done: (outcome: Outcome) => void): void {
    const events: WatchEvent[] = [];
    const response = this.apply(call.request, events);
    call.endUs = this.simulator.nowUs;
    call.outcome = this.options.fails?.(call, number) ? ETCD_ERRORS.timeout : response;
    for (const event of events) {
      const { key } = event.kv;
      if (this.options.tells?.(key) === false) continue;
      for (const listener of this.listeners) {
        if (key >= listener.key && key < listener.rangeEnd) listener.events([event], this.revision);
      }
    }
    done(call.outcome);
  }

  private apply(request: Request, events: WatchEvent[]): Response {
    if (request.kind === 'txn') {
      const holds = request.compares.every(({ key, operand }) => (this.store.get(key)?.modRevision ?? 0) === operand);
      const operations = holds ? request.success : request.failure;
      if (operations.some(({ kind }) => kind === 'put')) this.revision++;
      const responses = operations.map((operation) => this.operate(operation, events));
      return { kind: 'txn', header: this.header(), succeeded: holds, responses };
    }
    if (request.kind === 'lease-grant') {
      return { kind: 'lease', header: this.header(), leaseId: ++this.leases, ttlSec: request.ttlSec };
    }
    if (request.kind === 'status') {
      return { kind: 'status', header: this.header(), leader: 'm1', raftIndex: 1, raftAppliedIndex: 1 };
    }
    if (request.kind === 'put' || request.kind === 'delete-range') this.revision++;
    if (request.kind === 'range' || request.kind === 'put' || request.kind === 'delete-range') {
      return this.operate(request, events) as Response;
    }
    throw new Error(`no answer for ${request.kind}`);
  }

  private operate(operation: TxnOperation, events: WatchEvent[]): TxnOperationResponse {
    const { key } = operation;
    if (operation.kind === 'put') {
      const old = this.store.get(key);
      const kv: KeyValue = {
        key,
        value: operation.value,
        createRevision: old?.createRevision ?? this.revision,
        modRevision: this.revision,
        version: (old?.version ?? 0) + 1,
        leaseId: operation.leaseId ?? 0,
      };
      this.store.set(key, kv);
      events.push({ type: 'put', kv });
      return { kind: 'put', header: this.header() };
    }
    if (operation.kind === 'delete-range') {
      const deleted = this.store.delete(key) ? 1 : 0;
      return { kind: 'delete-range', header: this.header(), deleted, previous: [] };
    }
    const end = operation.rangeEnd ?? `${key}\0`;
    const found = [...this.store.values()].filter((kv) => kv.key >= key && kv.key < end);
    const { limit = 0, countOnly } = operation;
    const more = limit > 0 && found.length > limit;
    const kvs = found.sort((a, b) => (a.key < b.key ? -1 : 1)).slice(0, more ? limit : undefined);
    return { kind: 'range', header: this.header(), kvs: countOnly ? [] : kvs, count: found.length, more };
  }

  private header() {
    return { member: 'm1', revision: this.revision, raftTerm: 2 };
  }
}
