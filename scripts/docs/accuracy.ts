// Tables that compare simulated and measured values, from results/reproduce/.

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { markdownTable, readJson } from './results.ts';

const FOLDER = fileURLToPath(new URL('../../results/reproduce/', import.meta.url));

/** Imports a TypeScript file of scripts/accuracy/, which uses the source code. */
async function load(name) {
  const { runnerImport } = await import('vite');
  return (await runnerImport(fileURLToPath(new URL(`../accuracy/${name}.ts`, import.meta.url)))).module;
}

const accuracy = async () => (await load('tables')).accuracyIn(FOLDER);
const texts = () => import('../../src/report/accuracy.ts');
const startUps = () => import('../../src/tools/reproduce/start-up.ts');

export async function accuracyChart() {
  const { accuracyFigure } = await load('figure');
  return accuracyFigure((await accuracy()).rows);
}

/** The thesis's table 6.1 beside the simulation. */
export async function thesisTable() {
  const [{ startUp }, { startUpCells }] = await Promise.all([accuracy(), startUps()]);
  const compared = ['round robin', 'pick leader', 'speed-up'].flatMap((name) => [`${name}: thesis`, 'simulated']);
  const rows = startUp[0].times.map((each) => [`${each.delayMs} ms`, ...startUpCells(each)]);
  return markdownTable(['one-way delay', ...compared], rows);
}

/** Summarises which balancer starts a control plane faster, what was fitted, and who took the measurements. */
export async function startUpConclusion() {
  const [{ startUp }, { conclusion, methodText }] = await Promise.all([accuracy(), startUps()]);
  const [thesis, own] = startUp;
  const paragraphs = [`**${conclusion([thesis])}** ${methodText(thesis)}`, `${methodText(own)} ${conclusion([own])}`];
  return paragraphs.join('\n\n');
}

/** The README's summary of the table of predictions. */
export async function predictionScore() {
  const { rows } = (await load('predictions')).questionTable();
  const scores = rows
    .slice(0, 4)
    .map(
      ([question, trials, agreed, , , error]) =>
        `**${agreed} of ${trials}** trials for ${question} (median error ${error})`,
    );
  return `We compared the simulation with trials on real servers that were either predicted in advance or held out from calibration. Each prediction came from the model of its day. The predictions matched ${new Intl.ListFormat('en-GB').format(scores)}.`;
}

/** The start-up times of a control plane, measured and simulated. */
export async function startUpTable() {
  const [{ startUp }, { startUpCells }] = await Promise.all([accuracy(), startUps()]);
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
export async function questionTable() {
  const predictions = await load('predictions');
  const { head, rows } = predictions.questionTable();
  return `${markdownTable(head, rows)}\n\n${predictions.QUESTION_LEGEND}`;
}

/** How often `verify` rejects deliberately wrong simulations, and how often it rejects the correct simulation. */
export function wrongSimulationTable() {
  const file = new URL('../../measurements/verify/wrong-simulations.json', import.meta.url);
  const kinds = { standIns: 'simulated stand-ins', elections: 'real, repeated elections', others: 'other real trials' };
  const cell = (counts) => (counts === undefined ? '-' : `${counts.verify} of ${counts.trials}`);
  return markdownTable(
    ['simulation', ...Object.values(kinds)],
    JSON.parse(readFileSync(file, 'utf8')).map((row) => [
      row.simulation,
      ...Object.keys(kinds).map((kind) => cell(row[kind])),
    ]),
  );
}

export async function roleList() {
  const { ROLES } = await texts();
  return Object.entries(ROLES)
    .map(([role, meaning]) => `- **${role}.** ${meaning}`)
    .join('\n');
}

/** One line per suite and role, validation first. */
export async function suiteTable() {
  const [{ bySuite }, { AGREEMENT_HEAD, agreementCells }] = await Promise.all([accuracy(), texts()]);
  return markdownTable(
    ['suite', ...AGREEMENT_HEAD],
    bySuite.map(({ suite, agreement }) => [`\`${suite.name}\``, ...agreementCells(agreement)]),
  );
}

/** The sources of the published measurements. */
export async function suiteReferences() {
  const { suites } = await import('../../src/tools/reproduce/index.ts');
  const published = suites.filter(({ reference }) => reference !== undefined);
  return published.map(({ name, reference }) => `- \`${name}\`: ${reference}`).join('\n');
}

/** Compares published reports about real clusters with the simulation. */
export async function publishedTable() {
  const { reports } = await import('../../src/tools/reproduce/suites/published.ts');
  const { valueText } = await texts();
  const { rows } = readJson('reproduce/published.json');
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
