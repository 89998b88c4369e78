// The tables of docs/internals/performance.md, from what `npm run bench -- --store` has measured.

import { readFileSync } from 'node:fs';
import { markdownTable } from './results.ts';

/** A row of bench/measured.json. */
interface Measured {
  readonly benchmark: string;
  readonly figure: string;
  readonly unit: string;
  readonly value: number;
  readonly rounds: number;
  readonly method: { readonly machine: string; readonly version: string; readonly node: string };
}

function rowsOf(...benchmarks: string[]): Measured[] {
  const all: Measured[] = JSON.parse(readFileSync(new URL('../../bench/measured.json', import.meta.url), 'utf8'));
  return benchmarks.flatMap((name) => all.filter(({ benchmark }) => benchmark === name));
}

const rounded = (value: number): string =>
  Number(value.toPrecision(2)).toLocaleString('en', { maximumFractionDigits: 4 });

/** Groups the rows whose metrics are named `SUBJECT: WHAT` by subject. */
function bySubject(rows: readonly Measured[]): [subject: string, rows: Measured[]][] {
  return [...Map.groupBy(rows, ({ figure }) => figure.slice(0, figure.lastIndexOf(': ')))];
}

const cells = (rows: readonly Measured[]): string[] => rows.map(({ value, unit }) => `${rounded(value)} ${unit}`);

function withMethod(table: string, rows: readonly Measured[]): string {
  const { method } = rows[0]!;
  const rounds = [...new Set(rows.map((row) => row.rounds))].join(' and ');
  const names = [...new Set(rows.map(({ benchmark }) => benchmark))].join(' ');
  const how = rounds === '1' ? 'One round' : `The median of ${rounds} rounds`;
  return `${table}\n\n${how} of \`npm run bench -- ${names}\` on ${method.machine}, with etcdsim ${method.version} and Node ${method.node}.`;
}

function commandsTable(): string {
  const rows = rowsOf('commands');
  const body = bySubject(rows).map(([command, own]) => [`\`${command}\``, ...cells(own)]);
  return withMethod(markdownTable(['command', 'wall time', 'CPU time', 'peak memory'], body), rows);
}

function sweepsTable(): string {
  const rows = rowsOf('delay-sweep', 'delay-sweep-large');
  const body = bySubject(rows).map(([work, own]) => [work, ...cells(own)]);
  return withMethod(markdownTable(['work', 'wall time', 'CPU time', 'peak memory'], body), rows);
}

function nodesTable(): string {
  const rows = rowsOf('nodes');
  const heading = ['cluster', 'CPU time, first second', 'per further second', 'peak memory', 'per further second'];
  const body = bySubject(rows).map(([nodes, own]) => [nodes, ...cells(own)]);
  return withMethod(markdownTable(heading, body), rows);
}

function writesTable(): string {
  const rows = rowsOf('e2e', 'clients');
  const body = Object.entries({ e2e: '1', clients: '1000' }).map(([benchmark, clients]) => [
    clients,
    ...rowsOf(benchmark).map(({ value }) => rounded(value)),
  ]);
  return withMethod(markdownTable(['clients', 'writes per CPU second', 'events per write'], body), rows);
}

export const performanceBlocks = {
  'speed-of-commands': commandsTable,
  'speed-of-sweeps': sweepsTable,
  'speed-by-nodes': nodesTable,
  'speed-of-writes': writesTable,
};
