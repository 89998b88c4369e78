/*
 * `etcdsim forecast evaluate`: scores classifiers of the leader's state (idle, delayed, overloaded or both).
 *
 * A *window* is one sample: the rates of the leader's counters over a few seconds. A *setting* is a named recipe for
 * training episodes. A *verdict* is the predicted state of a window beside its true state.
 * The baseline `persistence` predicts the true state of the previous window.
 */

import { statSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { OptionsOf } from '../../cli/command.ts';
import { UsageError } from '../../cli/failure.ts';
import { manifestJson } from '../../cli/output/manifest.ts';
import { printStderr } from '../../cli/output/output.ts';
import { Destination } from '../../cli/output/results.ts';
import { PACKAGE_ROOT, version } from '../../cli/package-info.ts';
import type { Session } from '../../cli/session.ts';
import { Streams } from '../../engine/index.ts';
import { loadModel } from '../../host/files/models.ts';
import { readTextFile, UnreadableFile } from '../../host/files/text-file.ts';
import type { Classifier } from '../../model/forecast/classifier.ts';
import { nearestNeighbour } from '../../model/forecast/nearest-neighbour.ts';
import { readModel } from '../../model/forecast/read-model.ts';
import { thresholdRule } from '../../model/forecast/threshold-rule.ts';
import type { Colors } from '../../report/table.ts';
import { TRAINING_SETTINGS } from '../../run/forecast/training-episode.ts';
import { listed } from '../../words/list.ts';
import type { evaluateCommand } from './command-evaluate.ts';
import { MODEL_KINDS } from './command-train.ts';
import { confusionSvg } from './confusion-figure.ts';
import { makeDataSet } from './data-set.ts';
import {
  type Classification,
  type Evaluation,
  evaluate,
  evaluationOf,
  permutationImportance,
  persistenceVerdicts,
  score,
  splitByEpisode,
  verdictsOf,
} from './evaluation.ts';
import { confusionText, importanceText, scoresCsv, scoresText } from './evaluation-text.ts';
import { sha256Of } from './file-hash.ts';
import { chosenWindows, type LabelledWindow, samplesOf, usableWindows } from './samples.ts';
import { fitThresholds } from './training/thresholds.ts';
import { train } from './training/train.ts';

/** @param models names of built-in models, or paths of model files */
export default async function evaluateModels(
  _session: Session,
  models: readonly string[],
  options: OptionsOf<typeof evaluateCommand>,
): Promise<void> {
  const destination = await Destination.of(options, { owner: 'forecast-evaluate' });
  const { data, train: trainingFile, retrain, repeats, windows, seed } = options;
  if (data !== undefined && (options.episodes !== undefined || options.jobs !== undefined)) {
    const flag = options.episodes === undefined ? '--jobs' : '--episodes';
    throw new UsageError(`${flag} applies to new episodes, and cannot be combined with --data`);
  }

  // Load the models.
  const setting = TRAINING_SETTINGS.find(({ name }) => name === options.setting)!;
  const episodes = options.episodes ?? setting.episodes;
  // There are no models for the setting `regimes`, whose clusters are those of `recorded`.
  const trainedOn = setting.name === 'regimes' ? 'recorded' : setting.name;
  const names = models.length > 0 ? models : MODEL_KINDS.map((kind) => `${trainedOn}-${kind}`);
  checkNames(names.map((name) => basename(name, '.json')));
  const classifiers = names.map((name) => {
    const model = loadModel(name);
    return { ...model, kind: model.name, name: basename(name, '.json') };
  });
  const baselines = trainingFile === undefined ? [] : trainedBaselines(usableWindows(trainingFile, 'training'));

  // Simulate or read the windows to score them on.
  let samples: readonly LabelledWindow[];
  if (data === undefined) {
    const { windowsCsv } = await makeDataSet({ setting, episodes, seed, jobs: options.jobs });
    samples = chosenWindows(samplesOf(windowsCsv, 'new episodes'), windows);
  } else {
    samples = usableWindows(data, retrain ? 'training' : 'judging', windows);
  }

  // Score the models and baselines, and measure the importance of each feature.
  const streams = new Streams(`${seed}/forecast/evaluate`);
  const evaluated = (name: string, verdicts: readonly Classification[]): Evaluation =>
    evaluate(name, verdicts, repeats, streams.stream('repeats'));
  const results = [
    ...classifiers.map((each) => ({ ...evaluated(each.name, verdictsOf(each, samples)), kind: each.kind })),
    evaluated('persistence', persistenceVerdicts(samples)),
    ...baselines.map((each) => evaluated(each.name, verdictsOf(each, samples))),
    ...(retrain ? await retrainAndScore(samples, repeats, streams) : []),
  ];
  const importance = classifiers.map((classifier) => ({
    name: classifier.name,
    gain: classifier.importance,
    fall: permutationImportance(classifier, samples, streams.stream(`importance/${classifier.name}`)),
  }));

  const fileEntry = (path: string) => ({ file: basename(path), sha256: sha256Of(path) });
  const text = (color?: Colors): string =>
    [
      scoresText(results, color),
      ...results.map((result) => confusionText(result, color)),
      importanceText(importance, color),
    ].join('\n');
  await destination.deliver({
    files: () => ({
      'scores.csv': scoresCsv(results),
      'report.txt': text(),
      ...Object.fromEntries(results.map((each) => [`confusion-${each.name}.svg`, confusionSvg(each)])),
      'manifest.json': manifestJson('evaluation', {
        version: version(),
        models: names,
        data: data === undefined ? { setting: setting.name, episodes } : fileEntry(data),
        ...(trainingFile === undefined ? {} : { train: fileEntry(trainingFile) }),
        retrain: retrain === true,
        windows,
        repeats,
        seed,
      }),
    }),
    data: { results, importance },
    csv: () => scoresCsv(results),
    text,
  });
  if (data !== undefined) warnOfTrainingData(data, names, trainingFile);
}

/** Warns of scores that are not held out. The card beside a model has the hash of the data set that the model was trained on. */
function warnOfTrainingData(data: string, models: readonly string[], trainingFile: string | undefined): void {
  // A pipe cannot be read a second time.
  if (![data, trainingFile ?? data].every((file) => statSync(file).isFile())) return;
  const hash = sha256Of(data);
  const trained = models.filter((model) => cardOf(model).includes(hash));
  if (trainingFile !== undefined && sha256Of(trainingFile) === hash) trained.push('the models of --train');
  if (trained.length === 0) return;
  printStderr(`warning: ${data} is the training data of ${listed(trained)}, so those scores are not held out`);
  printStderr('hint: leave out --data to score on new episodes');
}

/** The text of a model's card; empty if there is none. */
function cardOf(model: string): string {
  const file = model.endsWith('.json') ? model.replace(/json$/, 'md') : join(PACKAGE_ROOT, 'models', `${model}.md`);
  try {
    return readTextFile(file, { expected: 'a model card' });
  } catch (error) {
    if (error instanceof UnreadableFile) return '';
    throw error;
  }
}

/** @throws UsageError if two models would have the same name in the report */
function checkNames(names: readonly string[]): void {
  const taken = names.find((name, i) => names.indexOf(name) < i || name === 'persistence');
  if (taken !== undefined) {
    throw new UsageError(`model ${taken}: that name is taken in the report; rename the file`);
  }
}

/** Simple classifiers to compare the others with. */
function trainedBaselines(training: readonly LabelledWindow[]): Classifier[] {
  return [nearestNeighbour(training), { ...thresholdRule(fitThresholds(training)), name: 'fitted-thresholds' }];
}

/** Splits the episodes `repeats` times; trains on one side and scores on the other. */
async function retrainAndScore(
  samples: readonly LabelledWindow[],
  repeats: number,
  streams: Streams,
): Promise<Evaluation[]> {
  const splits = Array.from({ length: repeats }, (_, i) => splitByEpisode(samples, 0.34, streams.stream(`split${i}`)));
  const evaluations: Evaluation[] = [];
  for (const kind of ['xgboost', 'threshold-rule'] as const) {
    const name = `retrained-${kind}`;
    const verdicts: Classification[][] = [];
    for (const { training, unseen } of splits) {
      const { text } = await train(kind, training, '');
      verdicts.push(verdictsOf(readModel(text, name), unseen));
    }
    evaluations.push({ ...evaluationOf(name, verdicts.flat(), verdicts.map(score)), kind });
  }
  return evaluations;
}
