/*
 * Derives the objects that a control plane's start-up leaves in etcd from a recording of that start-up (recording.ts), so that
 * a simulation can begin with an existing cluster. A recorded write is a string `VERB KEY BYTES`. Writes come from *chains*
 * (sequences of steps), *reactions* (steps run for each new object) and *followers* (controllers that rewrite dependent
 * objects).
 */

import { commandsOf, type ReactingController, type RecordedStart, stepsFor } from './recording.ts';
import type { StoredObject } from './store-objects.ts';

/** Ephemeral objects, which expire with the process that wrote them. */
const EPHEMERAL = /^(?:events|masterleases|peerserverleases)\//;

/** The size in bytes of each object after its last write, by its key without `/registry/`. */
export function objectSizesOf({ programs }: RecordedStart): ReadonlyMap<string, number> {
  const objects = new Map<string, number>();
  const visit = (step: string): void => {
    const [verb, key = '', bytes] = step.split(' ');
    const isWrite = ['create', 'elect', 'ensure', 'keep', 'reconcile', 'update', 'write'].includes(verb!);
    // `{id}` stands for an apiserver's 26-character identity; this is the first apiserver's.
    if (isWrite && !EPHEMERAL.test(key)) objects.set(key.replace('{id}', '1'.padStart(26, 'a')), Number(bytes));
  };
  for (const { chains, reactions = {}, followers = {} } of Object.values(programs)) {
    for (const { steps } of Object.values(chains)) for (const step of commandsOf(steps)) visit(step);
    for (const reaction of Object.values(reactions)) {
      for (const object of Object.keys(reaction.sizes))
        for (const step of commandsOf(stepsFor(reaction, object))) visit(step);
    }
    for (const { resource, objects: sizes } of Object.values<ReactingController>(followers)) {
      for (const [name, { bytes }] of Object.entries(sizes)) objects.set(`${resource}/${name}`, bytes.at(-1)!);
    }
  }
  return objects;
}

/** The start-up's objects as etcd keys and values. @param except matches the names to leave out */
export function objectsAfterStartup(recording: RecordedStart, except?: RegExp): readonly StoredObject[] {
  return [...objectSizesOf(recording)]
    .filter(([name]) => except?.test(name) !== true)
    .map(([name, sizeBytes]) => ({ key: `/registry/${name}`, value: { text: `/registry/${name}`, sizeBytes } }));
}
