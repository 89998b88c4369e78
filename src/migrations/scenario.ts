import type { Choices } from '../scenario/choices.ts';

type Data = Readonly<Record<string, unknown>>;

/**
 * Converts a scenario's data from the form of earlier releases to the current form. Call it before interpreting the data.
 *
 * The first release named the workload of a plug-in `{ kind: plug-in, name: burst, options: { size: 20 } }`. Today, that is
 * `{ kind: burst, size: 20 }`.
 *
 * @param workloads the known workloads with their declared options; the options of an unknown workload are dropped
 */
export function inCurrentForm(data: unknown, workloads: Choices['workloads'] = []): unknown {
  const workload = Object(Object(data).workload) as Data;
  if (workload['kind'] !== 'plug-in') return data;
  const { name, options = {}, ...others } = workload;
  const declared = workloads.find((each) => each.name === name)?.options ?? {};
  // A workload that declares `options` takes the map as a whole. For any other workload with options, the map is flattened.
  const written = 'options' in declared ? { options } : Object.keys(declared).length > 0 ? (options as Data) : {};
  return { ...(data as Data), workload: { ...others, kind: name, ...written } };
}
