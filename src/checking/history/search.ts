/*
 * The linearizability search, for any sequential model. It walks through a history's *edges* (invocations and returns) in time
 * order. At each return, it tries the orders in which *open* (in-flight) operations can take effect, and backtracks if none fits.
 *
 * Operations without a response stay open for ever. Those with equal input form a *class*, and are only counted.
 */
import { OpenOperations } from './open-operations.ts';
import type { SequentialModel, TimedOperation } from './sequential-model.ts';

/** Operations are given by their position in the list that is searched; `steps` counts the configurations tried. */
export type SearchResult =
  | { readonly kind: 'linearizable'; readonly order: readonly number[]; readonly steps: number }
  /** No order reaches beyond the return of the operation `stuckAt`, which is at `time`. */
  | { readonly kind: 'not-linearizable'; readonly stuckAt: number; readonly time: number; readonly steps: number }
  | { readonly kind: 'undecided' };

/** The operations that have taken effect, as a linked list that starts with the last one. */
interface Trail {
  readonly operation: number;
  readonly before: Trail | undefined;
}

/** A node of the search (not a Raft configuration): a state of the model, and the operations that led to it. */
interface Configuration<State> {
  readonly state: State;
  /** The open operations with a known end that have taken effect, ascending. */
  readonly done: readonly number[];
  /** By class (unanswered operations with equal input): how many have taken effect. Missing elements are 0. */
  readonly used: readonly number[];
  readonly trail: Trail | undefined;
}

/** What is left to try before one operation returns. */
interface Frame<State> {
  /** The position of that return among the edges: all invocations and returns, in the order of time. */
  readonly edge: number;
  /** The configurations to expand, from `head` on. FIFO, so that short chains come first, unless the model is depth-first. */
  readonly queue: Configuration<State>[];
  head: number;
  /**
   * Configurations in which the returning operation has taken effect, so the search can pass the edge. Untried from `nextReady`
   * on.
   */
  readonly ready: Configuration<State>[];
  nextReady: number;
}

/** This many configurations take some seconds. */
export const DEFAULT_SEARCH_LIMIT = 2_000_000;

/** The cost of trying one operation, where trying a configuration costs 1. */
const OPERATION_COST = 0.1;
/** The cost of comparing a configuration with one that was tried. */
const COMPARISON_COST = 0.001;

/**
 * Looks for an order of the operations that agrees with real time and in which the model gives every response.
 *
 * This is just-in-time linearization: operations take effect only when one that returns needs them to. No configuration is
 * tried twice. Three rules keep the search short if many answers were lost:
 *
 * - A read that fits takes effect at once, since it changes nothing for the others.
 * - Operations without a response are counted by their input, not told apart.
 * - Of two configurations that differ only in these counts, the one that used fewer operations covers the other.
 *
 * Source: Wing & Gong 1993; Lowe, "Testing for linearizability", 2017.
 */
export function search<Op, State>(
  operations: readonly TimedOperation<Op>[],
  model: SequentialModel<Op, State>,
  limit = DEFAULT_SEARCH_LIMIT,
): SearchResult {
  // With the operations sorted by invocation, every list of open ones ascends.
  const sorted = operations.map((_, i) => i).sort((a, b) => operations[a]!.invoked - operations[b]!.invoked || a - b);
  const byInvocation = sorted.map((i) => operations[i]!);
  const result = new Search(byInvocation, model, limit).run();
  if (result.kind === 'linearizable') return { ...result, order: result.order.map((i) => sorted[i]!) };
  return result.kind === 'undecided' ? result : { ...result, stuckAt: sorted[result.stuckAt]! };
}

class Search<Op, State> {
  private readonly operations: readonly TimedOperation<Op>[];
  private readonly model: SequentialModel<Op, State>;
  private readonly open: OpenOperations<Op>;
  private readonly limit: number;
  private steps = 0;
  /** By edge, then by state and done operations: `used` of each configuration tried there. */
  private readonly visited = new Map<number, Map<string, ClassUsage[]>>();
  private readonly frames: Frame<State>[] = [];
  private deepestEdge = -1;

  constructor(operations: readonly TimedOperation<Op>[], model: SequentialModel<Op, State>, limit: number) {
    this.operations = operations;
    this.model = model;
    this.limit = limit;
    this.open = new OpenOperations(operations, (op) => model.inputKey(op));
  }

  run(): SearchResult {
    let edge = 0;
    let current: Configuration<State> | undefined = { state: this.model.initial, done: [], used: [], trail: undefined };
    for (;;) {
      if (current !== undefined) {
        const reached = this.advance(edge, current);
        if (reached.edge === this.open.edgeCount)
          return { kind: 'linearizable', order: orderOf(reached.trail), steps: this.steps };
        this.pushFrame(reached.edge, reached);
      }
      if (this.steps > this.limit) return { kind: 'undecided' };
      const frame = this.frames.at(-1);
      if (frame === undefined) return this.stuck();
      current = this.nextReadyOf(frame);
      edge = frame.edge;
      // A frame with nothing left to try is not needed any more.
      if (isExhausted(frame)) this.frames.pop();
    }
  }

  /** Moves on to the next return of an operation that has not taken effect, or to the end. */
  private advance(edge: number, configuration: Configuration<State>): Configuration<State> & { readonly edge: number } {
    const { open } = this;
    let current = configuration;
    for (; edge < open.edgeCount; edge++) {
      const returning = open.returningAt(edge);
      if (returning < 0) continue;
      if (!current.done.includes(returning)) {
        open.moveTo(edge);
        current = this.applyReads(current);
        if (!current.done.includes(returning)) break;
      }
      current = { ...current, done: current.done.filter((operation) => operation !== returning) };
    }
    return { ...current, edge };
  }

  private pushFrame(edge: number, configuration: Configuration<State>): void {
    if (edge > this.deepestEdge) this.deepestEdge = edge;
    // Without other frames, the search cannot reach this configuration again.
    if (this.frames.length > 0 && this.checkVisited(edge, configuration)) return;
    this.frames.push({ edge, queue: [configuration], head: 0, ready: [], nextReady: 0 });
  }

  /** The next configuration in which the frame's operation has taken effect; undefined if there are no more. */
  private nextReadyOf(frame: Frame<State>): Configuration<State> | undefined {
    while (frame.nextReady === frame.ready.length && frame.head < frame.queue.length && this.steps <= this.limit) {
      this.open.moveTo(frame.edge);
      this.expand(frame, this.model.isDepthFirst ? frame.queue.pop()! : frame.queue[frame.head++]!);
    }
    return frame.ready[frame.nextReady++];
  }

  /** Tries each open operation as the next one to take effect. */
  private expand(frame: Frame<State>, configuration: Configuration<State>): void {
    const { open, model, operations } = this;
    const returning = open.returningAt(frame.edge);
    const next: Configuration<State>[] = [];
    this.steps++;

    // Try the returning operation, then the other open operations with a response, then one of each class.
    this.tryNext(next, configuration, returning);
    const { done } = configuration;
    let i = 0;
    for (let other = open.firstOpen(); other >= 0; other = open.openAfter(other)) {
      // Both lists ascend.
      while (i < done.length && done[i]! < other) i++;
      if (done[i] === other || other === returning) continue;
      // A read that fits this state has taken effect already.
      if (model.isReadOnly(operations[other]!.op)) this.tryAfterPrerequisites(next, configuration, other);
      else this.tryNext(next, configuration, other);
    }
    if (model.admitsUnknown?.(configuration.state) !== false) {
      for (let classId = 0; classId < open.activeClasses; classId++) {
        const used = configuration.used[classId] ?? 0;
        if (used < open.available[classId]!) this.tryNext(next, configuration, open.membersOf[classId]![used]!);
      }
    }
    // The only successor in the only frame cannot be reached again, so it need not be remembered as visited.
    const isOnlySuccessor = next.length === 1 && this.frames.length === 1 && isExhausted(frame);
    const queued: Configuration<State>[] = [];
    for (const successor of next) {
      if (successor.done.includes(returning)) frame.ready.push(successor);
      else if (isOnlySuccessor || !this.checkVisited(frame.edge, successor)) queued.push(successor);
    }
    // Whether depth-first or not, the operation that was invoked first is tried first.
    for (const successor of model.isDepthFirst ? queued.reverse() : queued) frame.queue.push(successor);
  }

  /** Adds to `into` the configurations in which `operation` takes effect next, if the model allows any. */
  private tryNext(into: Configuration<State>[], configuration: Configuration<State>, operation: number): void {
    this.steps += OPERATION_COST;
    const state = this.model.step(configuration.state, this.operations[operation]!.op);
    if (state === undefined) {
      this.tryAfterPrerequisites(into, configuration, operation);
      return;
    }
    if (this.leavesBehind(state, configuration.done, operation)) return;
    const classId = this.open.classOf[operation]!;
    into.push(
      this.applyReads({
        state,
        done: classId < 0 ? insert(configuration.done, operation) : configuration.done,
        used: classId < 0 ? configuration.used : increment(configuration.used, classId),
        trail: { operation, before: configuration.trail },
      }),
    );
  }

  /** Whether `state`, which `operation` has led to, is too late for another open operation that has not taken effect. */
  private leavesBehind(state: State, done: readonly number[], operation: number): boolean {
    const { open, model, operations } = this;
    if (model.isTooLate === undefined) return false;
    let i = 0;
    for (let other = open.firstOpen(); other >= 0; other = open.openAfter(other)) {
      while (i < done.length && done[i]! < other) i++;
      if (done[i] !== other && other !== operation && model.isTooLate(state, operations[other]!.op)) return true;
    }
    return false;
  }

  /** Tries `operation` after each unanswered operation that could enable it, as a lease grant enables a put with that lease. */
  private tryAfterPrerequisites(
    into: Configuration<State>[],
    configuration: Configuration<State>,
    operation: number,
  ): void {
    const { open, model, operations } = this;
    if (model.prerequisites === undefined) return;
    const { done, used } = configuration;
    const isAvailable = (inputKey: string): boolean => {
      const classId = open.classByInput.get(inputKey)!;
      return (used[classId] ?? 0) < open.available[classId]!;
    };
    for (const { inputKey, state } of model.prerequisites(
      configuration.state,
      operations[operation]!.op,
      isAvailable,
    )) {
      const classId = open.classByInput.get(inputKey)!;
      const trail = { operation: open.membersOf[classId]![used[classId] ?? 0]!, before: configuration.trail };
      this.tryNext(into, { state, done, used: increment(used, classId), trail }, operation);
    }
  }

  /** Lets every open read that fits take effect. */
  private applyReads(configuration: Configuration<State>): Configuration<State> {
    const { open, model, operations } = this;
    let { done, trail } = configuration;
    let i = 0;
    for (let operation = open.firstOpen(); operation >= 0; operation = open.openAfter(operation)) {
      while (i < done.length && done[i]! < operation) i++;
      const { op } = operations[operation]!;
      if (done[i] === operation || !model.isReadOnly(op)) continue;
      if (model.step(configuration.state, op) === undefined) continue;
      done = insert(done, operation);
      trail = { operation, before: trail };
    }
    return done === configuration.done ? configuration : { ...configuration, done, trail };
  }

  /** Whether a configuration that covers this one was tried at this edge. If not, this one is remembered. */
  private checkVisited(edge: number, { state, done, used }: Configuration<State>): boolean {
    const here = this.visited.get(edge) ?? new Map<string, ClassUsage[]>();
    this.visited.set(edge, here);
    const key = `${this.model.stateKey(state)}|${done.join(' ')}`;
    const earlierUses = here.get(key) ?? [];
    const use = classUsageOf(used);
    this.steps += earlierUses.length * COMPARISON_COST;
    if (earlierUses.some((other) => usesNoMoreThan(other, use))) return true;
    here.set(key, [...earlierUses.filter((other) => !usesNoMoreThan(use, other)), use]);
    return false;
  }

  private stuck(): SearchResult {
    const { open, deepestEdge, steps } = this;
    return { kind: 'not-linearizable', stuckAt: open.returningAt(deepestEdge), time: open.timeAt(deepestEdge), steps };
  }
}

function isExhausted(frame: Frame<unknown>): boolean {
  return frame.nextReady >= frame.ready.length && frame.head === frame.queue.length;
}

function orderOf(trail: Trail | undefined): number[] {
  const order: number[] = [];
  for (let step = trail; step !== undefined; step = step.before) order.push(step.operation);
  return order.reverse();
}

/** A configuration's `used`, with a bit mask that rejects most comparisons early. */
interface ClassUsage {
  readonly used: readonly number[];
  /** Each count in unary, capped at 3, in one of ten 3-bit slots. So a higher count has all the bits of a lower one. */
  readonly bits: number;
}

function classUsageOf(used: readonly number[]): ClassUsage {
  let bits = 0;
  for (let classId = 0; classId < used.length; classId++)
    bits |= ((1 << Math.min(used[classId]!, 3)) - 1) << (3 * (classId % 10));
  return { used, bits };
}

function usesNoMoreThan(small: ClassUsage, large: ClassUsage): boolean {
  if ((small.bits & ~large.bits) !== 0) return false;
  for (let classId = 0; classId < small.used.length; classId++)
    if (small.used[classId]! > (large.used[classId] ?? 0)) return false;
  return true;
}

function increment(used: readonly number[], classId: number): number[] {
  const next = used.slice();
  while (next.length <= classId) next.push(0);
  next[classId]!++;
  return next;
}

/** A copy of the sorted list with `operation` inserted. The list is short, since few operations are open at once. */
function insert(ascending: readonly number[], operation: number): number[] {
  const next = ascending.slice();
  let i = next.length;
  next.push(operation);
  for (; i > 0 && next[i - 1]! > operation; i--) next[i] = next[i - 1]!;
  next[i] = operation;
  return next;
}
