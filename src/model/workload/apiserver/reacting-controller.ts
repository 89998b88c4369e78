import type { Process } from '../../../engine/index.ts';
import type { Apiserver } from './apiserver.ts';
import type { ProcessCpu } from './process-cpu.ts';
import type { ReactingController } from './recording.ts';
import { keyOf, prefixOf } from './resource-keys.ts';
import type { CPU } from './timing.ts';
import { WorkQueue } from './work-queue.ts';

/**
 * Starts a Kubernetes controller that rewrites objects of `resource` when the objects of the resource that it `follows` change.
 *
 * Example: a flow schema's status says whether its priority level exists.
 * `'system-nodes': { other: 'system', bytes: [1017, 1001] }` in `objects` writes that schema with 1017 bytes while the level
 * `system` is missing, and with 1001 bytes once it exists.
 *
 * @param machine the OS process that does the controller's CPU work
 */
export function follow(apiserver: Apiserver, machine: ProcessCpu, name: string, controller: ReactingController): void {
  const { resource, follows, objects, workers } = controller;
  const cpuWork = machine.worker(controller.thinks as keyof typeof CPU, name);
  const writtenBytes = new Map<string, number>();
  const queue = new WorkQueue(workers, (object) => rewrite(object, { apiserver, controller, cpuWork, writtenBytes }));
  queue.start();

  // Queue an object when it is created (or at once, with `includesOld`), and whenever the object that it depends on changes.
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

interface Rewriter {
  readonly apiserver: Apiserver;
  readonly controller: ReactingController;
  readonly cpuWork: () => Process;
  readonly writtenBytes: Map<string, number>;
}

function* rewrite(object: string, { apiserver, controller, cpuWork, writtenBytes }: Rewriter): Process {
  const { resource, follows, objects } = controller;
  yield* cpuWork();
  const { other, bytes } = objects[object]!;
  const otherVersion = other === undefined ? 0 : (apiserver.cache(follows).get(keyOf(follows, other))?.version ?? 0);
  // Content is not modelled: the object's size follows the other's version, and an equal size means no change.
  const valueBytes = bytes[Math.min(otherVersion, bytes.length - 1)]!;
  if (writtenBytes.get(object) === valueBytes) return;
  writtenBytes.set(object, valueBytes);
  const seen = apiserver.cache(resource).get(keyOf(resource, object));
  yield* apiserver.update(resource, { name: object, valueBytes }, seen);
}
