import {
  type DurationDistribution,
  Fifo,
  type Process,
  type Program,
  type Sampler,
  type Simulator,
  sampler,
  wait,
} from '../../../engine/index.ts';
import type { Release } from './release.ts';
import type { CPU } from './timing.ts';

const STREAM_PREFIX = 'workload/kube-apiserver-init';

interface ProcessCpuParts {
  /** Unique in the run; names the random streams. */
  readonly name: string;
  /** The engine's handle for running work on the host's cores. */
  readonly program: Program;
  /** Multiplies all CPU times. */
  readonly cpuScale: number;
  /** The Kubernetes version, which has the measured CPU time of each kind of work. */
  readonly release: Release;
}

/** One OS process of the control plane, such as an apiserver: spends its simulated CPU time, and draws its random numbers. */
export class ProcessCpu {
  readonly name: string;
  readonly simulator: Simulator;
  private readonly program: Program;
  private readonly cpuScale: number;
  private readonly cpu: typeof CPU;

  constructor({ name, program, cpuScale, release }: ProcessCpuParts, simulator: Simulator) {
    this.name = name;
    this.simulator = simulator;
    this.program = program;
    this.cpuScale = cpuScale;
    this.cpu = release.cpu;
  }

  get isUp(): boolean {
    return this.program.alive;
  }

  /** Ends the program. Whatever waits for its CPU work is never resumed. */
  stop(): void {
    this.program.kill();
  }

  work(costUs: number): Process {
    return wait<void>((done) => this.program.run(costUs * this.cpuScale, done, undefined));
  }

  /** Like `work`, with a callback instead of a generator. */
  workThen(costUs: number, run: () => void): void {
    this.program.run(costUs * this.cpuScale, run, undefined);
  }

  /**
   * Returns a function that does `costUs` of work for each item, and then passes the items to `take` in the order of their arrival.
   * On several cores, separate calls of `workThen` could overtake each other.
   */
  orderedWorker<Item>(costUs: number, take: (item: Item) => void): (item: Item) => void {
    const waiting = new Fifo<Item>();
    const takeOldest = (): void => take(waiting.shift()!);
    return (item) => {
      waiting.push(item);
      this.workThen(costUs, takeOldest);
    };
  }

  /** Starts `pieces` parallel background tasks of `pieceUs` CPU time each. Nothing waits for them. */
  burst({ pieces, pieceUs }: { readonly pieces: number; readonly pieceUs: number }): void {
    for (let i = 0; i < pieces; i++) this.workThen(pieceUs, () => {});
  }

  /** Returns a function that does CPU work of one kind. Each call draws its duration from the owner's random stream. */
  worker(kind: keyof typeof CPU, owner: string): () => Process {
    const draw = this.sampler(this.cpu[kind], `${owner}/${kind}`);
    return () => this.work(draw());
  }

  sampler(of: DurationDistribution, purpose: string): Sampler {
    return sampler(of, this.simulator.streams.stream(`${STREAM_PREFIX}/${this.name}/${purpose}`));
  }

  shuffled<T>(items: readonly T[], purpose: string): T[] {
    return this.simulator.streams.stream(`${STREAM_PREFIX}/${this.name}/${purpose}`).shuffled(items);
  }
}
