import type { CellPool, CellResult, CellTask, ProbeName, Samples } from '../../run/index.js';
import type { Document } from '../../scenario/change.js';

/** One run that answers a question. */
export interface Trial {
  readonly document: Document;
  readonly probe: ProbeName;
  readonly replication: number;
}

export type TrialResult = Required<Pick<CellResult, 'metrics' | 'samples'>>;

export interface LaboratoryParts extends Pick<CellTask, 'fileName' | 'folder' | 'plugIns'> {
  readonly pool: CellPool;
  /** Called after each run. `asked` grows as answers lead to new questions. */
  readonly onRun?: (done: number, asked: number) => void;
}

/** Runs trials on the pool's threads. */
export class Laboratory {
  private readonly parts: LaboratoryParts;
  private asked = 0;
  private done = 0;

  constructor(parts: LaboratoryParts) {
    this.parts = parts;
  }

  /** How many runs it has made. */
  get runs(): number {
    return this.done;
  }

  /** @returns what each trial's probe observed, in the order of the trials */
  async run(trials: readonly Trial[]): Promise<readonly Samples[]> {
    return (await this.results(trials)).map(({ samples }) => samples);
  }

  /** The same with the metrics of the runs. */
  async results(trials: readonly Trial[]): Promise<readonly TrialResult[]> {
    const { pool, onRun, ...parts } = this.parts;
    this.asked += trials.length;
    const answers: TrialResult[] = [];
    const tasks = trials.map(
      ({ document, probe, replication }, index): CellTask => ({
        ...{ index, cell: {}, set: [], ...parts },
        ...{ text: JSON.stringify(document), probe, replication },
      }),
    );
    await pool.runAll(tasks, ({ index, metrics, samples = {} }) => {
      answers[index] = { metrics, samples };
      this.done++;
      onRun?.(this.done, this.asked);
    });
    return answers;
  }
}
