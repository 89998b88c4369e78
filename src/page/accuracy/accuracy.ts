/** How close the simulator comes to measurements. The build makes it from results/reproduce: see scripts/bundling/accuracy.ts. */
export interface Accuracy {
  /** Measured against simulated, as SVG, for wide and for narrow screens. */
  readonly chart: { readonly wide: string; readonly narrow: string };
  /** The trials that were predicted first. */
  readonly byQuestion: { readonly head: readonly string[]; readonly rows: readonly (readonly string[])[] };
  readonly legend: string;
  readonly roles: readonly { readonly role: string; readonly meaning: string }[];
  /** The heading of `bySuite` after its first column. */
  readonly head: readonly string[];
  /** Each begins with what the suite compares. */
  readonly bySuite: readonly (readonly string[])[];
  /** Whether round robin or pick leader starts a control plane sooner, in a sentence. */
  readonly conclusion: string;
  readonly startUp: readonly {
    readonly title: string;
    readonly rows: readonly { readonly delayMs: number; readonly cells: readonly string[]; readonly role: string }[];
  }[];
  readonly knownMisses: readonly {
    readonly suite: string;
    readonly cause: string;
    /** Each has the row's name, its measured and its simulated value. */
    readonly rows: readonly (readonly string[])[];
  }[];
}
