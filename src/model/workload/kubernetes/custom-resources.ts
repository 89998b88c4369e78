import { type Process, spawn } from '../../../engine/index.ts';
import type { ApiClient } from '../apiserver/api-client.ts';
import type { Apiserver } from '../apiserver/apiserver.ts';
import { Signal } from '../signal.ts';
import type { ApiserverPool } from './apiserver-pool.ts';
import { atRate, type RateTimer } from './at-rate.ts';
import { NAMESPACES, type ObjectToCreate } from './objects-at-start.ts';

/** An operator's resource. Like every resource, it has an etcd client of its own. */
const RESOURCE = 'example.com/widgets';

export interface CustomResourceOptions {
  readonly objects: number;
  readonly sizeBytes: number;
  readonly updatesPerSec: number | undefined;
}

const nameOf = (number: number): string => `${NAMESPACES.operator}/widget-${String(number + 1).padStart(4, '0')}`;

export function customResourceObjects({ objects, sizeBytes }: CustomResourceOptions): readonly ObjectToCreate[] {
  return Array.from({ length: objects }, (_, i) => ({ resource: RESOURCE, name: nameOf(i), state: {}, sizeBytes }));
}

/** Makes every current and future apiserver watch the resource, and waits until the current apiservers do. */
export function* openCustomResources(pool: ApiserverPool): Process {
  const opened: Signal[] = [];
  pool.forEvery((apiserver) => {
    const done = new Signal();
    opened.push(done);
    spawn(open(apiserver), done.fire);
  });
  for (const done of [...opened]) yield* done.wait();
}

function* open(apiserver: Apiserver): Process {
  yield* apiserver.listening.wait();
  yield* apiserver.dial(RESOURCE);
  apiserver.watch(RESOURCE, yield* apiserver.list(RESOURCE));
}

/** Starts an operator that updates the objects round robin, at a fixed rate. @returns its timer, if it has anything to do */
export function startOperator(client: ApiClient, options: CustomResourceOptions): RateTimer | undefined {
  const { objects, sizeBytes, updatesPerSec } = options;
  if (updatesPerSec === undefined || objects === 0) return undefined;
  // Returning the same state still writes the object.
  const update = { change: (state: object) => state, sizeOf: () => sizeBytes };
  return atRate(client.simulator, updatesPerSec, (count) =>
    spawn(client.call((call) => call.update(RESOURCE, nameOf(count % objects), update))),
  );
}
