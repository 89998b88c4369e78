/*
 * Traces the critical path of a simulated process (a generator): the sequence of waits that decided when it ended.
 *
 * Each process carries the path that led to it in its *context*, a value that it inherits from whichever process spawns or
 * wakes it. So a process that waits for several others continues the path of the last one to finish. Outside `tracePath`,
 * nothing is recorded. A *frozen* watch is open but delivers nothing.
 */

import {
  currentContext,
  inContext,
  type Process,
  replaceContext,
  type Simulator,
  spawn,
  wait,
} from '../../engine/index.ts';
import type { Request, WatchEvent } from '../api/index.ts';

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

/** The state that all paths of one `tracePath` call share. */
interface Trace {
  readonly simulator: Simulator;
  /** For each written value, by its text: a function that returns the writer's path up to now. */
  readonly writers: Map<string, () => Path>;
  isOver: boolean;
}

/** A linked list of waits, newest first. Paths share their common beginning. */
interface Path {
  readonly trace: Trace;
  readonly last?: Wait;
  readonly previous?: Path;
}

function currentPath(): Path | undefined {
  const path = currentContext() as Path | undefined;
  return path?.trace.isOver ? undefined : path;
}

function appendWait(previous: Path, awaited: Awaited, fromUs: number): Path {
  return { trace: previous.trace, last: { awaited, fromUs, toUs: previous.trace.simulator.nowUs }, previous };
}

/** Runs a process to its end, and returns its critical path. */
export function tracePath(simulator: Simulator, process: Process): Process<CriticalPath> {
  return wait((done) => {
    const fromUs = simulator.nowUs;
    const trace: Trace = { simulator, writers: new Map(), isOver: false };
    const finish = (): void => {
      const waits: Wait[] = [];
      for (let path = currentPath(); path?.last !== undefined; path = path.previous) waits.push(path.last);
      trace.isOver = true;
      inContext(undefined, () => done({ fromUs, toUs: simulator.nowUs, waits: waits.reverse() }));
    };
    inContext({ trace }, () => spawn(process, finish));
  });
}

/** Wraps `waiting` so that its duration is added to the running process's path, as a wait for `awaited`. */
export function onPath<Result>(awaited: Awaited, waiting: Process<Result>): Process<Result> {
  const path = currentPath();
  return path === undefined ? waiting : recordWait(path, awaited, waiting);
}

function* recordWait<Result>(path: Path, awaited: Awaited, waiting: Process<Result>): Process<Result> {
  const fromUs = path.trace.simulator.nowUs;
  const untilNow = (): Path => appendWait(path, awaited, fromUs);
  const write = typeof awaited === 'object' && awaited.kind === 'txn' ? awaited.success[0] : undefined;
  if (write?.kind === 'put') path.trace.writers.set(write.value.text, untilNow);
  const result = yield* waiting;
  replaceContext(untilNow());
  return result;
}

/** A wait for a watch cache normally takes a progress interval and an RTT. A longer wait than this indicates a frozen watch. */
const FROZEN_US = 1_000_000;

/** Adds a wait for a watch cache to the path, if etcd is to blame for its length. */
export function* onPathIfFrozen<Result>(waiting: Process<Result>): Process<Result> {
  const path = currentPath();
  if (path === undefined) return yield* waiting;
  const { simulator } = path.trace;
  const fromUs = simulator.nowUs;
  const result = yield* waiting;
  if (simulator.nowUs - fromUs > FROZEN_US) replaceContext(appendWait(path, 'back-off', fromUs));
  return result;
}

/** Lets the listener of a watch continue the path of whoever wrote the object. */
export function withWriterPath(listener: (event: WatchEvent) => void): (event: WatchEvent) => void {
  const path = currentPath();
  if (path === undefined) return listener;
  return (event) => inContext(path.trace.writers.get(event.kv.value.text)?.() ?? path, () => listener(event));
}
