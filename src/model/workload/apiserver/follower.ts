import type { Apiserver } from './apiserver.js';
import type { ProcessCpu } from './process-cpu.js';
import type { ReactingController } from './recording.js';
import { keyOf, prefixOf } from './resource-keys.js';
import type { CPU } from './timing.js';
import { WorkQueue } from './work-queue.js';

/**
 * Starts a controller that writes objects again when others have changed: a flow schema's status says whether its priority level
 * exists, and an aggregated role has the rules of other roles.
 */
export function follow(apiserver: Apiserver, machine: ProcessCpu, name: string, controller: ReactingController): void {
  const { resource, follows, objects, workers } = controller;
  const think = machine.worker(controller.thinks as keyof typeof CPU, name);
  const writtenBytes = new Map<string, number>();
  const queue = new WorkQueue(workers, function* (object) {
    yield* think();
    const { other, bytes } = objects[object]!;
    const otherVersion = other === undefined ? 0 : (apiserver.cache(follows).get(keyOf(follows, other))?.version ?? 0);
    // Content is not modelled: the object's size follows the other's version, and an equal size means no change.
    const valueBytes = bytes[Math.min(otherVersion, bytes.length - 1)]!;
    if (writtenBytes.get(object) === valueBytes) return;
    writtenBytes.set(object, valueBytes);
    yield* apiserver.update(
      resource,
      { name: object, valueBytes },
      apiserver.cache(resource).get(keyOf(resource, object)),
    );
  });
  queue.start();
  const known = new Set<string>(controller.includesOld ? Object.keys(objects) : []);
  for (const object of known) queue.add(object);
  apiserver.listen(resource, ({ kv }) => {
    const object = kv.key.slice(prefixOf(resource).length);
    if (!(object in objects)) return;
    known.add(object);
    if (kv.version === 1) queue.add(object);
  });
  apiserver.listen(follows, ({ kv }) => {
    const changed = kv.key.slice(prefixOf(follows).length);
    for (const object of known) if (objects[object]!.other === changed) queue.add(object);
  });
}
