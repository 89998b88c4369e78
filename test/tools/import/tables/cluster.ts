import { readFileSync } from 'node:fs';
import { imported } from '../imported.ts';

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
  const { told, unused } = accounts.find(({ source }) => source === 'rtt.csv')!;
  return { rttsMs, warnings, reading: told.join(', '), unused };
}

/** The members that the files in cases/ name, and the RTTs that their authors mean. */
export const CITIES = ['paris', 'milan', 'vienna'];
export const CITY_RTTS_MS = [16, 24, 20];

export const caseText = (name: string): string => readFileSync(new URL(`cases/${name}`, import.meta.url), 'utf8');

/** Imports a file in cases/. */
export const importCase = (name: string) => importTable(caseText(name), CITIES);

/** A pair list of m1, m2 and m3 below a heading. Each row's cells follow the names of its pair. */
export function pairList(heading: string, rows: readonly [string, string, string]): string {
  return [heading, ...['m1,m2', 'm1,m3', 'm2,m3'].map((ends, i) => `${ends},${rows[i]}`)].join('\n');
}
