import { invariant, type Process } from '../../../engine/index.ts';
import { Signal } from '../signal.ts';
import { Chain, type ChainOwner, type ProgramParts } from './chain.ts';
import { type Reaction, stepsFor } from './recording.ts';
import { WorkQueue } from './work-queue.ts';

/**
 * Replays what a real apiserver, controller manager or scheduler was recorded doing (see recorded/README.md).
 *
 * A *chain* is a named sequence of steps, such as `get KEY`. A *milestone* is a named point that one chain reaches and others
 * await. A *reaction* is a controller that runs the same steps for every new object of the resource `on`.
 */
export class RecordedProgram implements ChainOwner {
  readonly parts: ProgramParts;
  private readonly milestones = new Map<string, Signal>();
  private readonly reactions = new Map<string, WorkQueue>();

  constructor(parts: ProgramParts) {
    this.parts = parts;
    for (const [name, reaction] of Object.entries(parts.steps.reactions ?? {})) {
      this.reactions.set(name, this.newReaction(name, reaction));
    }
  }

  /** Fires when a chain has reached this milestone. */
  milestone(name: string): Signal {
    let signal = this.milestones.get(name);
    if (signal === undefined) {
      signal = new Signal();
      this.milestones.set(name, signal);
    }
    return signal;
  }

  /** Runs one chain to its last step. Chains that it starts may outlive it. */
  *run(name: string): Process {
    const chain = this.parts.steps.chains[name];
    invariant(chain !== undefined, 'a chain that was not recorded', { name });
    yield* new Chain(this, name, chain).run();
    this.ended(name).fire();
  }

  /** Fires when a chain has done its last step. */
  ended(chain: string): Signal {
    return this.milestone(`end of ${chain}`);
  }

  /** Starts a controller that handles each new object, including those created before this call. */
  react(name: string): void {
    this.reactions.get(name)!.start();
  }

  private newReaction(name: string, reaction: Reaction): WorkQueue {
    const { on, workers } = reaction;
    const prefix = `/registry/${on}/`;
    const queue = new WorkQueue(workers, (object) =>
      new Chain(this, name, { steps: stepsFor(reaction, object) }).run(),
    );
    this.parts.apiserver.listen(on, ({ type, kv }) => {
      if (type === 'put' && kv.version === 1) queue.add(kv.key.slice(prefix.length));
    });
    return queue;
  }
}
