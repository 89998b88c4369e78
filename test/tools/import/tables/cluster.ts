import { imported } from '../imported.js';

/** The output of `etcdctl member list` for members with these names. Their addresses are 192.0.2.1, 192.0.2.2 and so on. */
export function memberList(names: readonly string[]): string {
  const line = (name: string, i: number): string =>
    `1a2b3c4d5e6f000${i + 1}, started, ${name}, http://192.0.2.${i + 1}:2380, http://192.0.2.${i + 1}:2379, false\n`;
  return names.map(line).join('');
}

/** Imports a table. `rttsMs` has the twin's RTT for each pair of members, in the order 1-2, 1-3, 2-3. */
export function importTable(table: string, names: readonly string[] = ['m1', 'm2', 'm3']) {
  const { scenario, warnings, accounts } = imported({ 'members.txt': memberList(names), 'rtt.csv': table });
  const delayUs = (from: string, to: string): number => scenario.network.config.links[`${from}->${to}`]?.delayUs ?? 0;
  const rttsMs = names.flatMap((a, i) => names.slice(i + 1).map((b) => (delayUs(a, b) + delayUs(b, a)) / 1000));
  return { rttsMs, warnings, reading: accounts.find(({ source }) => source === 'rtt.csv')!.told.join(', ') };
}
