import { DECISION_NAMES } from '../../model/etcd/variant.js';

const BALANCER_ACTIVITIES = [
  'shared',
  'isStarting',
  'remember',
  "the channel's start",
  'stateChanged',
  'newPicker',
  'pick',
  'ended',
  'a timer',
  'a status response',
  'a notice',
] as const;

/** What a plug-in can be doing. Threads send each other the index in this list. */
const ACTIVITIES = [
  ...BALANCER_ACTIVITIES,
  ...(['loading', 'start', 'a handler', 'CPU work', 'a dial', 'a response', 'a watch', 'the end'] as const),
  ...(['inject', 'undo', 'before', 'after'] as const),
  "a member's remember",
  ...DECISION_NAMES,
  // The name of `inject` in earlier releases.
  'strike',
] as const;

export type Doing = (typeof ACTIVITIES)[number];

export function isBalancerActivity(doing: Doing): boolean {
  return (BALANCER_ACTIVITIES as readonly Doing[]).includes(doing);
}

/** Index of the heartbeat counter. */
const BEATS = 0;
/** Index of a number that encodes the running plug-in's file and what it does, or 0 if no plug-in runs. */
const BUSY = 1;
/** Index of the virtual time, if the memory is read as doubles. It is the second one; the two numbers above fill the first. */
const NOW_US = 1;

/** Which plug-in runs, and what it does. */
interface Busy {
  /** Index of the plug-in's file in the thread's list. */
  readonly file: number;
  readonly doing: Doing;
}

/** Signs of life in shared memory. The thread that runs plug-ins writes them, and another thread reads them to notice if it hangs. */
export class Watchdog {
  readonly memory: SharedArrayBuffer;
  private readonly cells: Int32Array;
  private readonly times: Float64Array;

  constructor(memory = new SharedArrayBuffer(16)) {
    this.memory = memory;
    this.cells = new Int32Array(memory);
    this.times = new Float64Array(memory);
  }

  get beats(): number {
    return Atomics.load(this.cells, BEATS);
  }

  /** Undefined while no plug-in runs. */
  get busy(): Busy | undefined {
    const code = Atomics.load(this.cells, BUSY) - 1;
    return code < 0
      ? undefined
      : { file: Math.floor(code / ACTIVITIES.length), doing: ACTIVITIES[code % ACTIVITIES.length]! };
  }

  /** Virtual time of the last sign of life. */
  get nowUs(): number {
    return this.times[NOW_US]!;
  }

  beat(nowUs: number): void {
    this.times[NOW_US] = nowUs;
    Atomics.add(this.cells, BEATS, 1);
  }

  /** Records that a plug-in starts to run, possibly inside a call of another. @returns the argument for `end` */
  begin({ file, doing }: Busy, nowUs: number): number {
    this.beat(nowUs);
    return Atomics.exchange(this.cells, BUSY, 1 + file * ACTIVITIES.length + ACTIVITIES.indexOf(doing));
  }

  end(before: number): void {
    Atomics.store(this.cells, BUSY, before);
    Atomics.add(this.cells, BEATS, 1);
  }
}
