/*
 * Trains gradient-boosted trees that classify the leader's state (idle, delayed, overloaded or both). Each sample is a
 * *window*: the rates of the leader's counters over a few seconds of a training episode.
 */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { COUNTERS, STATES } from '../../../model/forecast/features.ts';
import type { LabelledWindow } from '../samples.ts';

/** The program or library that trains a model is not installed, or has failed. */
export class NoTrainer extends Error {
  override readonly name = 'NoTrainer';
}

/** A few shallow trees are enough for four states, and larger ones would memorise the episodes. */
export const XGBOOST_SETTINGS = { rounds: 60, maxDepth: 3, eta: 0.15, minChildWeight: 5, subsample: 0.8, seed: 1 };

/**
 * Trains a multi:softprob with XGBoost's own command line (Debian package `xgboost`, 1.7.4), on one thread.
 *
 * @returns XGBoost's JSON model, with our feature names filled in
 * @throws NoTrainer
 */
export function trainXgboost(samples: readonly LabelledWindow[]): string {
  const rows = samples.map(({ state, features }) => [state, ...features].join(','));
  const settings = XGBOOST_SETTINGS;
  const options = [
    'booster=gbtree',
    'objective=multi:softprob',
    `num_class=${STATES.length}`,
    `num_round=${settings.rounds}`,
    `max_depth=${settings.maxDepth}`,
    `eta=${settings.eta}`,
    `min_child_weight=${settings.minChildWeight}`,
    `subsample=${settings.subsample}`,
    `seed=${settings.seed}`,
    'tree_method=exact',
    'data="train.csv?format=csv&label_column=0"',
    'model_out="model.json"',
  ];
  return withNames(runXgboost('train', options, { 'train.csv': `${rows.join('\n')}\n` }, 'model.json'));
}

/**
 * Inserts the feature names into the JSON text. Parsing and rewriting it would change numbers such as 1.0E0, which XGBoost
 * rejects.
 */
function withNames(model: string): string {
  const empty = { names: '"feature_names":[]', types: '"feature_types":[]' };
  if (!model.includes(empty.names) || !model.includes(empty.types)) {
    throw new NoTrainer('expected a model in the format of xgboost 1.7, found no empty feature_names');
  }
  return `${model
    .replace(empty.names, `"feature_names":${JSON.stringify(COUNTERS)}`)
    .replace(empty.types, `"feature_types":${JSON.stringify(COUNTERS.map(() => 'float'))}`)
    .trim()}\n`;
}

/** Runs a task on one thread in a temporary folder with these files. @returns the content of the file `result` */
export function runXgboost(
  task: 'train' | 'pred',
  options: readonly string[],
  files: Readonly<Record<string, string>>,
  result: string,
): string {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-xgboost-'));
  try {
    const config = `${['nthread=1', 'verbosity=0', ...options].join('\n')}\n`;
    for (const [name, text] of Object.entries({ ...files, 'run.conf': config }))
      writeFileSync(join(folder, name), text);
    const run = spawnSync('xgboost', ['run.conf', `task=${task}`], { cwd: folder, encoding: 'utf8' });
    if (run.error !== undefined) {
      throw new NoTrainer('xgboost is not installed: apt-get install xgboost (its command line, 1.7.4)');
    }
    if (run.status !== 0) {
      throw new NoTrainer(`xgboost ended with ${run.status}: ${`${run.stdout}${run.stderr}`.trim().slice(-500)}`);
    }
    return readFileSync(join(folder, result), 'utf8');
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
