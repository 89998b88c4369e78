/* The entry point of the Web Worker that runs the page's simulations. It posts one reply for each job. */
import { type EmbeddedPlugIn, loadEmbeddedPlugIn } from '../explain/plug-in-module.ts';
import { registerPlugIns } from '../explain/read-scenario.ts';
import { description, type PlugIn } from '../host/plug-ins/plug-in.ts';
import {
  type ExperimentsJob,
  type ExperimentsReply,
  experiment,
  type ReplayJob,
  type RunReply,
  replay,
  type ScenarioJob,
  simulate,
} from './simulate.ts';

/** A reply, or what went wrong inside the simulator. */
export type WorkerReply = RunReply | ExperimentsReply | { readonly kind: 'failed'; readonly message: string };

/** A request to the worker, with the plug-ins of the report. They are loaded once. */
export type WorkerJob = (Omit<ScenarioJob, 'plugIns'> | Omit<ExperimentsJob, 'plugIns'> | ReplayJob) & {
  readonly plugIns: readonly EmbeddedPlugIn[];
};

let plugIns: readonly PlugIn[] | undefined;

self.onmessage = async ({ data }: MessageEvent<WorkerJob>): Promise<void> => {
  let reply: WorkerReply;
  try {
    if (plugIns === undefined) {
      plugIns = await Promise.all(data.plugIns.map(loadEmbeddedPlugIn));
      registerPlugIns(plugIns.map(description));
    }
    if ('counterexample' in data) reply = replay(data);
    else reply = 'budget' in data ? experiment({ ...data, plugIns }) : simulate({ ...data, plugIns });
  } catch (error) {
    reply = { kind: 'failed', message: error instanceof Error ? error.message : String(error) };
  }
  self.postMessage(reply, { transfer: [...buffersIn(reply)] });
};

/** The buffers of all Float64Arrays in a value, which are transferred to the page instead of copied. */
function* buffersIn(value: unknown): Generator<ArrayBuffer> {
  if (value instanceof Float64Array) yield value.buffer as ArrayBuffer;
  else if (Array.isArray(value)) {
    // Skip long arrays: they are lists of events, which hold no Float64Arrays.
    if (typeof value[0] === 'object' && value.length < 100) for (const each of value) yield* buffersIn(each);
  } else if (typeof value === 'object' && value !== null) {
    for (const each of Object.values(value)) yield* buffersIn(each);
  }
}
