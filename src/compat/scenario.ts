import type { Choices } from '../scenario/choices.js';

type Data = Readonly<Record<string, unknown>>;

/**
 * Scenarios as earlier releases had them, in today's form. Whoever reads the meaning of a scenario's data gets it from here.
 *
 * 123462c4 named the workload of a plug-in `{ kind: plug-in, name: burst, options: { size: 20 } }`. Today, that is
 * `{ kind: burst, size: 20 }`.
 *
 * @param workloads of plug-ins, which say what options they take; without them, options are left out
 */
export function inCurrentForm(data: unknown, workloads: Choices['workloads'] = []): unknown {
  const workload = Object(Object(data).workload) as Data;
  if (workload['kind'] !== 'plug-in') return data;
  const { name, options = {}, ...others } = workload;
  const declared = workloads.find((each) => each.name === name)?.options ?? {};
  const written = 'options' in declared ? { options } : Object.keys(declared).length > 0 ? (options as Data) : {};
  return { ...(data as Data), workload: { ...others, kind: name, ...written } };
}
