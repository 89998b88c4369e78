import type { TimedOperation } from './sequential-model.ts';

/** The invocation or the return of an operation. */
interface Edge {
  /** The index of the operation in the history. */
  readonly operation: number;
  readonly time: number;
  readonly isReturn: boolean;
}

const NONE = -1;

/**
 * The operations in flight at a cursor, which the linearizability search moves back and forth over a history's edges.
 *
 * Open operations with a known end form a doubly linked list, so that each move takes constant time. Those without a known
 * end stay open for ever and are only counted by class; operations with equal input form a class.
 */
export class OpenOperations<Op> {
  /** The class of each operation without a known end; -1 for the others. */
  readonly classOf: Int32Array;
  /** How many operations of each class have been invoked. The first `activeClasses` elements are not 0. */
  readonly available: number[] = [];
  activeClasses = 0;
  /** The operations of each class in the order of their invocation. */
  readonly membersOf: number[][] = [];
  readonly classByInput = new Map<string, number>();
  private readonly edges: readonly Edge[];
  private readonly nextOpen: Int32Array;
  private readonly previousOpen: Int32Array;
  private last = NONE;
  private first = NONE;
  private position = 0;

  constructor(operations: readonly TimedOperation<Op>[], inputKey: (op: Op) => string) {
    const edges: Edge[] = [];
    operations.forEach(({ invoked, returned }, operation) => {
      edges.push({ operation, time: invoked, isReturn: false });
      if (returned !== Number.POSITIVE_INFINITY) edges.push({ operation, time: returned, isReturn: true });
    });
    // Invocations come before returns at the same time, which makes the two operations concurrent.
    edges.sort((a, b) => a.time - b.time || Number(a.isReturn) - Number(b.isReturn) || a.operation - b.operation);
    this.edges = edges;
    this.nextOpen = new Int32Array(operations.length).fill(NONE);
    this.previousOpen = new Int32Array(operations.length).fill(NONE);
    this.classOf = new Int32Array(operations.length).fill(NONE);
    const classes = this.classByInput;
    for (const { operation, isReturn } of edges) {
      const { op, returned } = operations[operation]!;
      if (isReturn || returned !== Number.POSITIVE_INFINITY) continue;
      const key = inputKey(op);
      let id = classes.get(key);
      if (id === undefined) {
        id = classes.size;
        classes.set(key, id);
        this.available.push(0);
        this.membersOf.push([]);
      }
      this.classOf[operation] = id;
      this.membersOf[id]!.push(operation);
    }
  }

  /** Edges are numbered from 0 to `edgeCount - 1`. */
  get edgeCount(): number {
    return this.edges.length;
  }

  /** The operation that returns at this edge, or -1 if one is invoked there. */
  returningAt(edge: number): number {
    const { operation, isReturn } = this.edges[edge]!;
    return isReturn ? operation : NONE;
  }

  timeAt(edge: number): number {
    return this.edges[edge]!.time;
  }

  /** Moves the cursor to just before this edge. */
  moveTo(edge: number): void {
    while (this.position < edge) this.stepForward(this.edges[this.position++]!);
    while (this.position > edge) this.stepBack(this.edges[--this.position]!);
  }

  /** The first open operation with a known end, or -1. */
  firstOpen(): number {
    return this.first;
  }

  /** The next open operation with a known end, or -1. */
  openAfter(operation: number): number {
    return this.nextOpen[operation]!;
  }

  private stepForward({ operation, isReturn }: Edge): void {
    if (isReturn) this.unlink(operation);
    else if (this.classOf[operation] !== NONE) this.addToClass(this.classOf[operation]!, 1);
    else this.append(operation);
  }

  private stepBack({ operation, isReturn }: Edge): void {
    if (isReturn) this.relink(operation);
    else if (this.classOf[operation] !== NONE) this.addToClass(this.classOf[operation]!, -1);
    else this.unlink(operation);
  }

  /** Classes are numbered by their first invocation, so those in use come first. */
  private addToClass(id: number, by: number): void {
    this.available[id]! += by;
    if (by > 0 && id === this.activeClasses) this.activeClasses++;
    if (by < 0 && this.available[id] === 0) this.activeClasses--;
  }

  private append(operation: number): void {
    this.previousOpen[operation] = this.last;
    this.nextOpen[operation] = NONE;
    if (this.last === NONE) this.first = operation;
    else this.nextOpen[this.last] = operation;
    this.last = operation;
  }

  private unlink(operation: number): void {
    const previous = this.previousOpen[operation]!;
    const next = this.nextOpen[operation]!;
    if (previous === NONE) this.first = next;
    else this.nextOpen[previous] = next;
    if (next === NONE) this.last = previous;
    else this.previousOpen[next] = previous;
  }

  /** Undoes `unlink`. Moves are undone in reverse order, so the neighbours are still the same. */
  private relink(operation: number): void {
    const previous = this.previousOpen[operation]!;
    const next = this.nextOpen[operation]!;
    if (previous === NONE) this.first = operation;
    else this.nextOpen[previous] = operation;
    if (next === NONE) this.last = operation;
    else this.previousOpen[next] = operation;
  }
}
