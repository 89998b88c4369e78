// The tables of docs/internals/performance.md, from what `npm run bench -- --store` has measured.

import { readFileSync } from 'node:fs';
import { markdownTable } from './results.ts';

function rowsOf(...benchmarks) {
  const all = JSON.parse(readFileSync(new URL('../../bench/measured.json', import.meta.url), 'utf8'));
  return benchmarks.flatMap((name) => all.filter(({ benchmark }) => benchmark === name));
}

const rounded = (value) => Number(value.toPrecision(2)).toLocaleString('en', { maximumFractionDigits: 4 });

/** Groups the rows whose metrics are named `SUBJECT: WHAT` by subject. */
function bySubject(rows) {
  const subjects = new Map();
  for (const row of rows) {
    const subject = row.figure.slice(0, row.figure.lastIndexOf(': '));
    subjects.set(subject, [...(subjects.get(subject) ?? []), row]);
  }
  return [...subjects];
}

const cells = (rows) => rows.map(({ value, unit }) => `${rounded(value)} ${unit}`);

function withMethod(table, rows) {
  const [{ method, rounds }] = rows;
  const names = [...new Set(rows.map(({ benchmark }) => benchmark))].join(' ');
  const how = rounds === 1 ? 'One round' : `The median of ${rounds} rounds`;
  return `${table}\n\n${how} of \`npm run bench -- ${names}\` on ${method.machine}, with etcdsim ${method.version} and Node ${method.node}.`;
}

function commandsTable() {
  const rows = rowsOf('commands');
  const body = bySubject(rows).map(([command, own]) => [`\`${command}\``, ...cells(own)]);
  return withMethod(markdownTable(['command', 'wall time', 'CPU time', 'peak memory'], body), rows);
}

function sweepsTable() {
  const rows = rowsOf('delay-sweep', 'delay-sweep-large');
  const body = bySubject(rows).map(([work, own]) => [work, ...cells(own)]);
  return withMethod(markdownTable(['work', 'wall time', 'CPU time', 'peak memory'], body), rows);
}

function nodesTable() {
  const rows = rowsOf('nodes');
  const heading = ['cluster', 'CPU time, first second', 'per further second', 'peak memory', 'per further second'];
  const body = bySubject(rows).map(([nodes, own]) => [nodes, ...cells(own)]);
  return withMethod(markdownTable(heading, body), rows);
}

function writesTable() {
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
