import { expect, test } from 'vitest';
import { type Process, Simulator, sleep, spawn } from '../../../../src/engine/index.ts';
import { EventLeases } from '../../../../src/model/workload/apiserver/event-leases.ts';

test('events share a lease for up to one minute or 1,000 events', () => {
  const simulator = new Simulator(1);
  let granted = 0;
  const leases = new EventLeases(simulator, function* (): Process<number> {
    yield* sleep(simulator, 1000);
    return ++granted;
  });
  const eventsOf = new Map<number, number>();
  for (const [atSec, events] of [
    [0, 500],
    [30, 2000],
    [59, 1],
    [95, 1],
  ] as const) {
    simulator.run(atSec * 1e6);
    for (let i = 0; i < events; i++)
      spawn(leases.next('events'), (id) => eventsOf.set(id, (eventsOf.get(id) ?? 0) + 1));
  }
  simulator.run();
  expect([...eventsOf]).toEqual([
    [1, 1000],
    [2, 1000],
    [3, 501],
    [4, 1],
  ]);
});
