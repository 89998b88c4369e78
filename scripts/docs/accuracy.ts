// Tables that compare simulated and measured values, from results/reproduce/.

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { AGREEMENT_HEAD, agreementCells, ROLES, valueText } from '../../src/report/accuracy.ts';
import type { SuiteResult } from '../../src/run/result.ts';
import { suites } from '../../src/tools/reproduce/index.ts';
import { conclusion, methodText, startUpCells } from '../../src/tools/reproduce/start-up.ts';
import { reports } from '../../src/tools/reproduce/suites/published.ts';
import { accuracyFigure } from '../accuracy/figure.ts';
import * as predictions from '../accuracy/predictions.ts';
import { accuracyIn } from '../accuracy/tables.ts';
import { markdownTable, readJson } from './results.ts';

const FOLDER = fileURLToPath(new URL('../../results/reproduce/', import.meta.url));

export function accuracyChart(): string {
  return accuracyFigure(accuracyIn(FOLDER).rows);
}

/** The thesis's table 6.1 beside the simulation. */
export function thesisTable(): string {
  const { startUp } = accuracyIn(FOLDER);
  const compared = ['round robin', 'pick leader', 'speed-up'].flatMap((name) => [`${name}: thesis`, 'simulated']);
  const rows = startUp[0]!.times.map((each) => [`${each.delayMs} ms`, ...startUpCells(each)]);
  return markdownTable(['one-way delay', ...compared], rows);
}

/** Summarises which balancer starts a control plane faster, what was fitted, and who took the measurements. */
export function startUpConclusion(): string {
  const { startUp } = accuracyIn(FOLDER);
  const [thesis, own] = [startUp[0]!, startUp[1]!];
  const paragraphs = [`**${conclusion([thesis])}** ${methodText(thesis)}`, `${methodText(own)} ${conclusion([own])}`];
  return paragraphs.join('\n\n');
}

/** The README's summary of the table of predictions. */
export function predictionScore(): string {
  const { rows } = predictions.questionTable();
  const scores = rows
    .slice(0, 4)
    .map(
      ([question, trials, agreed, , , error]) =>
        `**${agreed} of ${trials}** trials for ${question} (median error ${error})`,
    );
  return `We compared the simulation with trials on real servers that were either predicted in advance or held out from calibration. Each prediction came from the model of its day. The predictions matched ${new Intl.ListFormat('en-GB').format(scores)}.`;
}

/** The start-up times of a control plane, measured and simulated. */
export function startUpTable(): string {
  const { startUp } = accuracyIn(FOLDER);
  const compared = ['round robin', 'pick leader', 'times as fast'].flatMap((name) => [
    `${name}, measured`,
    'simulated',
  ]);
  return markdownTable(
    ['release', 'one-way delay', ...compared, 'role'],
    startUp.flatMap(({ release, times }) =>
      times.map((each, i) => [
        i === 0 ? release : '',
        `${each.delayMs} ms`,
        ...startUpCells(each),
        each.pickLeader.role,
      ]),
    ),
  );
}

/** The trials that were predicted before they were measured. */
export function questionTable(): string {
  const { head, rows } = predictions.questionTable();
  return `${markdownTable(head, rows)}\n\n${predictions.QUESTION_LEGEND}`;
}

/** Of some trials, how many `verify` has rejected. */
interface Rejections {
  readonly trials: number;
  readonly verify: number;
}

/** How often `verify` rejects deliberately wrong simulations, and how often it rejects the correct simulation. */
export function wrongSimulationTable(): string {
  const file = new URL('../../measurements/verify/wrong-simulations.json', import.meta.url);
  const rows: ({ simulation: string } & Record<string, Rejections>)[] = JSON.parse(readFileSync(file, 'utf8'));
  const kinds = { standIns: 'simulated stand-ins', elections: 'real, repeated elections', others: 'other real trials' };
  const cell = (counts?: Rejections): string => (counts === undefined ? '-' : `${counts.verify} of ${counts.trials}`);
  return markdownTable(
    ['simulation', ...Object.values(kinds)],
    rows.map((row) => [row.simulation, ...Object.keys(kinds).map((kind) => cell(row[kind]))]),
  );
}

export function roleList(): string {
  return Object.entries(ROLES)
    .map(([role, meaning]) => `- **${role}.** ${meaning}`)
    .join('\n');
}

/** One line per suite and role, validation first. */
export function suiteTable(): string {
  const { bySuite } = accuracyIn(FOLDER);
  return markdownTable(
    ['suite', ...AGREEMENT_HEAD],
    bySuite.map(({ suite, agreement }) => [`\`${suite.name}\``, ...agreementCells(agreement)]),
  );
}

/** The sources of the published measurements. */
export function suiteReferences(): string {
  const published = suites.filter(({ reference }) => reference !== undefined);
  return published.map(({ name, reference }) => `- \`${name}\`: ${reference}`).join('\n');
}

/** Compares published reports about real clusters with the simulation. */
export function publishedTable(): string {
  const { rows } = readJson<Pick<SuiteResult, 'rows'>>('reproduce/published.json');
  return markdownTable(
    ['report', 'row', 'reported', 'simulated', 'what is known of the cluster'],
    reports.flatMap(({ name, source, machines }) =>
      rows
        .filter(({ cell }) => cell.report === name)
        .map((row, i) => {
          const link = source.startsWith('https:') ? `[${name}](${source})` : source;
          const { unit, measured, simulated, status } = row;
          const text = status !== 'ok' ? `**${valueText(simulated, unit)}**` : valueText(simulated, unit);
          return [i === 0 ? link : '', row.name, valueText(measured, unit), text, i === 0 ? machines : ''];
        }),
    ),
  );
}
