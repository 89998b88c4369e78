/**
 * The specification of an object whose operations happen one at a time. A history is linearizable if some order of its operations
 * agrees with both real time and this model.
 *
 * Each operation carries its response, or says that the response is unknown.
 */
export interface SequentialModel<Op, State> {
  readonly initial: State;
  /** Whether to follow one chain of operations to its end before trying others. That pays if the responses tell how long it must be. */
  readonly isDepthFirst?: boolean;
  /** The next state; undefined if `op` cannot give its response in `state`, or if its response is unknown and it changes nothing. */
  step(state: State, op: Op): State | undefined;
  /** Equal for equal states, and different for different ones. */
  stateKey(state: State): string;
  /** Operations with unknown answers are interchangeable if their input keys are equal. */
  inputKey(op: Op): string;
  /** Whether the operation never changes the state. */
  isReadOnly(op: Op): boolean;
  /** Whether neither this state nor any later one can give the operation's response. It only prunes the search. */
  isTooLate?(state: State, op: Op): boolean;
  /** Whether an operation with an unknown answer may come next. If not, the search does not try any. */
  admitsUnknown?(state: State): boolean;
  /**
   * The operations with an unknown answer that would remove an obstacle to `op`, as the grant of a lease does for a put with it.
   *
   * This is for operations whose effect nothing else can notice. If `step` took them, the search would try every subset of them.
   *
   * @param isAvailable whether an operation with this input key has been invoked, and has not taken effect
   */
  prerequisites?(state: State, op: Op, isAvailable: (inputKey: string) => boolean): readonly Prerequisite<State>[];
}

/** An operation with an unknown answer, and the state after it. */
export interface Prerequisite<State> {
  readonly inputKey: string;
  readonly state: State;
}

/**
 * An operation with its place in time, in any unit.
 *
 * `returned` is Infinity if the response is unknown: the operation may have happened at any time since `invoked`, or never.
 * Two operations are ordered only if one returned strictly before the other was invoked.
 */
export interface TimedOperation<Op> {
  readonly op: Op;
  readonly invoked: number;
  readonly returned: number;
}
