import { type EmbeddedPlugIn, loadEmbeddedPlugIn } from '../explain/plug-in-module.js';
import { knowPlugIns } from '../explain/read-scenario.js';
import { description, type PlugIn } from '../run/plug-ins/plug-in.js';
import {
  type ExperimentsAnswer,
  type ExperimentsOrder,
  experiment,
  type ReplayOrder,
  type RunAnswer,
  type RunJob,
  replay,
  simulate,
} from './simulate.js';

/** An answer, or what went wrong inside the simulator. */
export type WorkerAnswer = RunAnswer | ExperimentsAnswer | { readonly kind: 'failed'; readonly message: string };

/** A request to the worker, with the plug-ins of the report. They are loaded once. */
export type WorkerOrder = (Omit<RunJob, 'plugIns'> | Omit<ExperimentsOrder, 'plugIns'> | ReplayOrder) & {
  readonly plugIns: readonly EmbeddedPlugIn[];
};

let plugIns: readonly PlugIn[] | undefined;

self.onmessage = async ({ data }: MessageEvent<WorkerOrder>): Promise<void> => {
  let answer: WorkerAnswer;
  try {
    if (plugIns === undefined) {
      plugIns = await Promise.all(data.plugIns.map(loadEmbeddedPlugIn));
      knowPlugIns(plugIns.map(description));
    }
    if ('counterexample' in data) answer = replay(data);
    else answer = 'budget' in data ? experiment({ ...data, plugIns }) : simulate({ ...data, plugIns });
  } catch (error) {
    answer = { kind: 'failed', message: error instanceof Error ? error.message : String(error) };
  }
  self.postMessage(answer, { transfer: [...buffersIn(answer)] });
};

/** Memory that is handed over instead of being copied. */
function* buffersIn(value: unknown): Generator<ArrayBuffer> {
  if (value instanceof Float64Array) yield value.buffer as ArrayBuffer;
  else if (Array.isArray(value)) {
    // Lists of events hold no columns.
    if (typeof value[0] === 'object' && value.length < 100) for (const each of value) yield* buffersIn(each);
  } else if (typeof value === 'object' && value !== null) {
    for (const each of Object.values(value)) yield* buffersIn(each);
  }
}
