import {
  currentContext,
  inContext,
  type Process,
  replaceContext,
  type Simulator,
  spawn,
  wait,
} from '../../engine/index.js';
import type { Request, WatchEvent } from '../api/index.js';

/*
 * The critical path of a process: the chain of waits that decided when it ended. Each process carries the path that led to it as its
 * context, so one that waits for several others continues the path of the last. Outside `tracePath`, these functions do nothing.
 */

/** A request to etcd, a new connection, or a back-off: the pause after an error, or the wait for a frozen watch. */
export type Awaited = Request | 'connection' | 'back-off';

export interface Wait {
  readonly awaited: Awaited;
  readonly fromUs: number;
  readonly toUs: number;
}

export interface CriticalPath {
  readonly fromUs: number;
  readonly toUs: number;
  /** In chronological order, without overlaps. Between them, the workload computes or sleeps. */
  readonly waits: readonly Wait[];
}

interface Trace {
  readonly simulator: Simulator;
  /** By the text of the value that was written: the writer's path up to the present. */
  readonly writers: Map<string, () => Path>;
  isOver: boolean;
}

/** A list from the latest wait backwards. Paths share their common beginning. */
interface Path {
  readonly trace: Trace;
  readonly last?: Wait;
  readonly before?: Path;
}

function currentPath(): Path | undefined {
  const path = currentContext() as Path | undefined;
  return path?.trace.isOver ? undefined : path;
}

function extended(before: Path, awaited: Awaited, fromUs: number): Path {
  return { trace: before.trace, last: { awaited, fromUs, toUs: before.trace.simulator.nowUs }, before };
}

/** Runs a process to its end. */
export function tracePath(simulator: Simulator, process: Process): Process<CriticalPath> {
  return wait((done) => {
    const fromUs = simulator.nowUs;
    const trace: Trace = { simulator, writers: new Map(), isOver: false };
    const finish = (): void => {
      const waits: Wait[] = [];
      for (let path = currentPath(); path?.last !== undefined; path = path.before) waits.push(path.last);
      trace.isOver = true;
      inContext(undefined, () => done({ fromUs, toUs: simulator.nowUs, waits: waits.reverse() }));
    };
    inContext({ trace }, () => spawn(process, finish));
  });
}

/** Adds a wait to the path of its process. */
export function onPath<Result>(awaited: Awaited, waiting: Process<Result>): Process<Result> {
  const path = currentPath();
  return path === undefined ? waiting : record(path, awaited, waiting);
}

function* record<Result>(path: Path, awaited: Awaited, waiting: Process<Result>): Process<Result> {
  const fromUs = path.trace.simulator.nowUs;
  const untilNow = (): Path => extended(path, awaited, fromUs);
  const write = typeof awaited === 'object' && awaited.kind === 'txn' ? awaited.success[0] : undefined;
  if (write?.kind === 'put') path.trace.writers.set(write.value.text, untilNow);
  const result = yield* waiting;
  replaceContext(untilNow());
  return result;
}

/** A wait for a watch cache takes a progress interval and an RTT. One that takes this long has met a frozen watch. */
const FROZEN_US = 1_000_000;

/** Adds a wait for a watch cache to the path, if etcd is to blame for its length. */
export function* onPathIfFrozen<Result>(waiting: Process<Result>): Process<Result> {
  const path = currentPath();
  if (path === undefined) return yield* waiting;
  const { simulator } = path.trace;
  const fromUs = simulator.nowUs;
  const result = yield* waiting;
  if (simulator.nowUs - fromUs > FROZEN_US) replaceContext(extended(path, 'back-off', fromUs));
  return result;
}

/** Lets the listener of a watch continue the path of whoever wrote the object. */
export function followingWriters(listener: (event: WatchEvent) => void): (event: WatchEvent) => void {
  const path = currentPath();
  if (path === undefined) return listener;
  return (event) => inContext(path.trace.writers.get(event.kv.value.text)?.() ?? path, () => listener(event));
}
