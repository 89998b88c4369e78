/*
 * The format of the JSON files in recorded/, which describe the requests that a real control plane's programs make on their
 * own.
 *
 * A program consists of named *chains*: sequences of steps, which chain.ts executes. A *milestone* is a named point that one
 * chain reaches and others await. Timers and kinds of CPU work are names from timing.ts. For example, this chain waits for a
 * timer, reads one object, does CPU work, and creates another object of 300 bytes:
 *
 *     { "waits": "hookPoll", "thinks": "hook", "steps": ["get namespaces/default", "create configmaps/default/a 300"] }
 */

import type { ERROR_HANDLING } from './error-handling.ts';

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
  /** The steps run only if this condition holds. */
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

/** `elected`: leader election is enabled. `published`: the apiserver listens on more than the loopback address. */
export type Condition = 'elected' | 'published';

/** What one part of a program does, one step after another. */
export interface ChainSteps {
  /** The work before each request but the first: CPU work of this kind, or `call`: a call of the API by another program. */
  readonly thinks?: string;
  /** Further CPU work before each object that is created. */
  readonly creates?: string;
  /** The metric for the latency of each read. */
  readonly observes?: string;
  /** The timer that the chain waits for before its first step. */
  readonly waits?: string;
  /** How the chain handles a failed request. Default: it retries the request. */
  readonly onError?: keyof typeof ERROR_HANDLING;
  readonly steps: readonly RecordedStep[];
}

/** The leader election lease of the controller manager or the scheduler. */
export interface Lease {
  /** Namespace and name, such as `kube-system/kube-scheduler`. */
  readonly name: string;
  readonly sizeBytes: number;
}

/** Parses a step `elect leases/NAME BYTES`. */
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
  /** The resource to watch. */
  readonly on: string;
  readonly workers: number;
  /** `{object}` stands for the object's name, and another word in braces for one of its sizes. */
  readonly steps: readonly RecordedStep[];
  /** By object name: the size in bytes for each placeholder. */
  readonly sizes: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

/** The steps of a reaction to one object, with the placeholders filled in. */
export function stepsFor({ steps, sizes }: Reaction, object: string): readonly RecordedStep[] {
  const words: Readonly<Record<string, string | number>> = { ...sizes[object], object };
  const filled = JSON.stringify(steps).replace(/\{(\w+)\}/g, (_, word: string) => String(words[word]));
  return JSON.parse(filled) as readonly RecordedStep[];
}

/** A controller that rewrites objects of `resource` when the objects on which they depend change. */
export interface ReactingController {
  readonly thinks: string;
  readonly workers: number;
  /** Whether it begins with the objects that exist already. */
  readonly includesOld?: boolean;
  readonly resource: string;
  /** The resource of the objects depended on. */
  readonly follows: string;
  /** By object name: the object that it depends on (`other`), and its own size for each version of `other` (0: missing). */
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
  /** By client: the CPU time that the apiserver spends on building an API group before it opens that client, µs. */
  readonly builds: Readonly<Record<string, number>>;
  readonly programs: Readonly<Record<ProgramName, ProgramSteps>>;
}

/** What a Kubernetes release adds to the recording of the previous release. */
export interface Additions {
  readonly clients: readonly string[];
  /** Steps to append, by program and chain. */
  readonly steps: Readonly<Partial<Record<ProgramName, Readonly<Record<string, readonly RecordedStep[]>>>>>;
  /** New chains, and those that replace the chain of their name. */
  readonly chains: Readonly<Partial<Record<ProgramName, ProgramSteps['chains']>>>;
}

/** The recording of a later release: an older one, with what has changed since. */
export function extendRecording(recording: RecordedStart, { clients, steps, chains }: Additions): RecordedStart {
  const programOf = (name: ProgramName): ProgramSteps => {
    const program = recording.programs[name];
    const extendedChains = Object.entries(steps[name] ?? {}).map(([chain, addedSteps]): [string, ChainSteps] => {
      const known = program.chains[chain]!;
      const [first, ...rest] = known.steps;
      // If the chain consists of a single group, the new steps go inside that group.
      const isGroup = typeof first === 'object' && rest.length === 0;
      return [
        chain,
        {
          ...known,
          steps: isGroup ? [{ ...first, steps: [...first.steps, ...addedSteps] }] : [...known.steps, ...addedSteps],
        },
      ];
    });
    return { ...program, chains: { ...program.chains, ...Object.fromEntries(extendedChains), ...chains[name] } };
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
