import {
  type DurationDistribution,
  type Process,
  type Program,
  type Sampler,
  type Simulator,
  sampler,
  wait,
} from '../../../engine/index.js';
import type { Release } from './release.js';
import type { CPU } from './timing.js';

const STREAM_PREFIX = 'workload/kube-apiserver-init';

interface ProcessCpuParts {
  /** Unique in the run; names the random streams. */
  readonly name: string;
  readonly program: Program;
  readonly cpuScale: number;
  readonly release: Release;
}

/** One program of the control plane: its CPU work and its random numbers. */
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

  /** Parallel work that nothing waits for. */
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
