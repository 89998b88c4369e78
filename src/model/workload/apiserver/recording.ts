import type { ERROR_HANDLING } from './error-handling.js';

/*
 * What the programs of a control plane do by themselves, as it was recorded: which request follows which, and what is done in
 * between. `recorded/` has one file per release that was measured, and its README explains the steps. `Chain` carries them out.
 */

/** A command, such as `get clusterroles/admin`, or steps that belong together. */
export type RecordedStep = string | Group;

export interface Group {
  readonly steps: readonly RecordedStep[];
  /** Runs the steps as a chain of this name, with its own random streams. `thinks` and `onError` apply to that chain. */
  readonly as?: string;
  readonly thinks?: string;
  readonly onError?: keyof typeof ERROR_HANDLING;
  /** The steps run only if the chain has found the object `given`, and has not found the object `unless`. */
  readonly given?: string;
  readonly unless?: string;
  /** Only where this holds. */
  readonly where?: Condition;
  /** `forever`: the steps begin again when they have ended; otherwise a timer, which counts from one start to the next. */
  readonly repeat?: string;
  /** The steps are repeated until this milestone is reached. The timer goes on meanwhile, and ticks that pass are skipped. */
  readonly until?: string;
  /** The steps come in an order that differs from start to start, as that of a Go map does. */
  readonly order?: 'random';
  /** The number of parallel workers that share the steps. */
  readonly workers?: number;
}

/** `elected`: components take a lease first. `published`: others can reach the apiserver. */
export type Condition = 'elected' | 'published';

/** What one part of a program does, one step after another. */
export interface ChainSteps {
  /** The work before each request but the first: CPU work of this kind, or `call`: a call of the API by another program. */
  readonly thinks?: string;
  /** Further CPU work before each object that is created. */
  readonly creates?: string;
  /** The metric for the latency of each read. */
  readonly observes?: string;
  /** The timer that it waits for first. */
  readonly waits?: string;
  /** Without it, every failed request is retried. */
  readonly onError?: keyof typeof ERROR_HANDLING;
  readonly steps: readonly RecordedStep[];
}

/** What a component holds while it leads. */
export interface Lease {
  /** `kube-system/kube-scheduler` */
  readonly name: string;
  readonly sizeBytes: number;
}

/** The lease that a step `elect` names. */
export function leaseOf(step: string): Lease {
  const [, key = '', bytes] = step.split(' ');
  return { name: key.slice('leases/'.length), sizeBytes: Number(bytes) };
}

/** The commands among these steps, those of groups included. */
export function commandsOf(steps: readonly RecordedStep[]): readonly string[] {
  return steps.flatMap((step) => (typeof step === 'string' ? [step] : commandsOf(step.steps)));
}

/** A controller that does the same for every new object of a resource. */
export interface Reaction {
  readonly on: string;
  readonly workers: number;
  /** `{object}` stands for the object's name, and another word in braces for one of its sizes. */
  readonly steps: readonly RecordedStep[];
  readonly sizes: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

/** The steps of a reaction to one object, with the placeholders filled in. */
export function stepsFor({ steps, sizes }: Reaction, object: string): readonly RecordedStep[] {
  const words: Readonly<Record<string, string | number>> = { ...sizes[object], object };
  const filled = JSON.stringify(steps).replace(/\{(\w+)\}/g, (_, word: string) => String(words[word]));
  return JSON.parse(filled) as readonly RecordedStep[];
}

/** A controller that writes objects again when others have changed. */
export interface ReactingController {
  readonly thinks: string;
  readonly workers: number;
  /** Whether it begins with the objects that exist already. */
  readonly includesOld?: boolean;
  readonly resource: string;
  /** The resource of the others. */
  readonly follows: string;
  /** By name: the other object, and the size for each of its versions. Version 0: the other does not exist. */
  readonly objects: Readonly<Record<string, { readonly other?: string; readonly bytes: readonly number[] }>>;
}

export interface ProgramSteps {
  readonly chains: Readonly<Record<string, ChainSteps>>;
  readonly reactions?: Readonly<Record<string, Reaction>>;
  readonly followers?: Readonly<Record<string, ReactingController>>;
}

/** The programs of a control plane. */
export type ProgramName = 'apiserver' | 'controller-manager' | 'scheduler';

export interface RecordedStart {
  /** The apiserver's etcd clients, one per resource and API version, in the order in which they are opened. */
  readonly clients: readonly string[];
  /** CPU time before some of them, in which the apiserver builds an API group, µs. */
  readonly builds: Readonly<Record<string, number>>;
  readonly programs: Readonly<Record<ProgramName, ProgramSteps>>;
}

/** What a release has that the recorded one before it had not. */
export interface Additions {
  readonly clients: readonly string[];
  /** Further steps of chains. */
  readonly steps: Readonly<Partial<Record<ProgramName, Readonly<Record<string, readonly RecordedStep[]>>>>>;
  /** New chains, and those that replace the chain of their name. */
  readonly chains: Readonly<Partial<Record<ProgramName, ProgramSteps['chains']>>>;
}

/** The recording of a later release: an older one, with what has changed since. */
export function extended(recording: RecordedStart, { clients, steps, chains }: Additions): RecordedStart {
  const programOf = (name: ProgramName): ProgramSteps => {
    const program = recording.programs[name];
    const longer = Object.entries(steps[name] ?? {}).map(([chain, more]): [string, ChainSteps] => {
      const known = program.chains[chain]!;
      const [first, ...rest] = known.steps;
      // A chain that is one group gets them within the group.
      const isGroup = typeof first === 'object' && rest.length === 0;
      return [
        chain,
        { ...known, steps: isGroup ? [{ ...first, steps: [...first.steps, ...more] }] : [...known.steps, ...more] },
      ];
    });
    return { ...program, chains: { ...program.chains, ...Object.fromEntries(longer), ...chains[name] } };
  };
  return {
    ...recording,
    clients: [...recording.clients, ...clients],
    programs: {
      apiserver: programOf('apiserver'),
      'controller-manager': programOf('controller-manager'),
      scheduler: programOf('scheduler'),
    },
  };
}
