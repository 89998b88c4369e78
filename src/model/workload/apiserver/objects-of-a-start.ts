import { commandsOf, type ReactingController, type RecordedStart, stepsFor } from './recording.js';
import type { StoredObject } from './store-objects.js';

/** Ephemeral objects, which expire with the process that wrote them. */
const EPHEMERAL = /^(?:events|masterleases|peerserverleases)\//;

/** The objects that a control plane's start-up leaves in etcd: their keys, and their sizes after the last write, bytes. */
export function objectsOf({ programs }: RecordedStart): ReadonlyMap<string, number> {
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

/** The same objects as keys and values to store. @param except matches the names to leave out */
export function leftObjects(recording: RecordedStart, except?: RegExp): readonly StoredObject[] {
  return [...objectsOf(recording)]
    .filter(([name]) => except?.test(name) !== true)
    .map(([name, sizeBytes]) => ({ key: `/registry/${name}`, value: { text: `/registry/${name}`, sizeBytes } }));
}
