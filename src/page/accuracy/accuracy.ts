/** How close the simulator comes to measurements. The build makes it from results/reproduce: see scripts/bundling/accuracy.ts. */
export interface Accuracy {
  /** Measured against simulated, as SVG, for wide and for narrow screens. */
  readonly chart: { readonly wide: string; readonly narrow: string };
  /** A table of runs on real clusters whose results were predicted before they were measured, grouped by question. */
  readonly byQuestion: { readonly head: readonly string[]; readonly rows: readonly (readonly string[])[] };
  /** The note below `byQuestion`. */
  readonly legend: string;
  /** How a measurement was used, such as for calibration or validation, and what each role means. */
  readonly roles: readonly { readonly role: string; readonly meaning: string }[];
  /** The heading of `bySuite` after its first column. */
  readonly head: readonly string[];
  /** One table row per suite (a group of measurements). The first cell says what the suite compares. */
  readonly bySuite: readonly (readonly string[])[];
  /** Whether round robin or pick leader starts a control plane sooner, in a sentence. */
  readonly conclusion: string;
  /** Measured and simulated start-up times of a control plane, by the members' one-way delay. */
  readonly startUp: readonly {
    readonly title: string;
    readonly rows: readonly { readonly delayMs: number; readonly cells: readonly string[]; readonly role: string }[];
  }[];
  /** Simulated values that are outside their tolerance, grouped by their known cause. */
  readonly knownMisses: readonly {
    readonly suite: string;
    readonly cause: string;
    /** Each has the row's name, its measured and its simulated value. */
    readonly rows: readonly (readonly string[])[];
  }[];
}
