import type { Study, StudyCase } from '../../host/jobs/study.ts';
import type { ProbeName, ProbeSamples } from '../../run/index.ts';
import type { ProbedRun } from '../../run/measuring/probes/index.ts';
import type { Document } from '../../scenario/change.ts';

/** One run of a scenario. Its probe is an observer that collects samples, such as latencies. */
export interface ProbeRun {
  /** The scenario's parsed YAML. */
  readonly document: Document;
  readonly probe: ProbeName;
  readonly replication: number;
}

export type ProbeResult = Required<Pick<ProbedRun, 'metrics' | 'samples'>>;

/** Runs changed copies of one scenario file. The `Study` executes and counts the runs. */
export class Runner {
  private readonly study: Study;
  private readonly origin: Pick<StudyCase, 'fileName' | 'folder' | 'plugIns'>;

  constructor(study: Study, origin: Runner['origin']) {
    this.study = study;
    this.origin = origin;
  }

  /** The number of runs so far. */
  get runs(): number {
    return this.study.runs;
  }

  /** @returns what each run's probe observed, in the order of the runs */
  async run(runs: readonly ProbeRun[]): Promise<readonly ProbeSamples[]> {
    return (await this.results(runs)).map(({ samples }) => samples);
  }

  /** Like `run`, but returns each run's metrics beside its samples. */
  async results(runs: readonly ProbeRun[]): Promise<readonly ProbeResult[]> {
    const jobs = runs.map(({ document, ...run }) => ({
      ...this.origin,
      ...run,
      text: JSON.stringify(document),
      set: [],
    }));
    return (await this.study.ask('metrics', jobs)).map(({ metrics, samples = {} }) => ({ metrics, samples }));
  }
}
