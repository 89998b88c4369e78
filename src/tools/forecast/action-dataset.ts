/*
 * `etcdsim forecast dataset`: simulates training data for classifiers of the leader's state (idle, delayed, overloaded or
 * both).
 *
 * A *setting* is a named recipe for training episodes. A *window* is one sample: the rates of the leader's Prometheus
 * counters over a few seconds.
 */

import type { OptionsOf } from '../../cli/command.js';
import { endAtOnce } from '../../cli/failure.js';
import { manifestJson } from '../../cli/output/manifest.js';
import { print, printText } from '../../cli/output/output.js';
import { OutFolder } from '../../cli/output/results.js';
import { version } from '../../cli/package-info.js';
import type { Session } from '../../cli/session.js';
import { TRAINING_SETTINGS } from '../../run/forecast/training-episode.js';
import { countedInDigits } from '../../words/number.js';
import type { dataSetCommand } from './command-dataset.js';
import { makeDataSet } from './data-set.js';

export default async function makeDataSetFiles(
  session: Session,
  { seed, episodes, jobs, ...options }: OptionsOf<typeof dataSetCommand>,
): Promise<void> {
  const out = await OutFolder.at(options, { owner: 'forecast-dataset' });
  session.onInterrupt(endAtOnce);
  const setting = TRAINING_SETTINGS.find(({ name }) => name === options.setting)!;
  const { windowsCsv, episodesCsv, scenario, summary } = await makeDataSet({ setting, episodes, seed, jobs });
  if (out.folder === undefined) {
    await print(windowsCsv);
    return;
  }
  await out.write({
    'windows.csv': windowsCsv,
    'episodes.csv': episodesCsv,
    'manifest.json': manifestJson('data-set', {
      version: version(),
      setting,
      episodes: summary.episodes,
      seed,
      scenario,
      summary,
    }),
  });
  const { virtualSeconds, windows, leaderChanges, failedScrapes } = summary;
  await printText(
    `${countedInDigits(summary.episodes, 'episode')}, ${countedInDigits(windows, 'window')}, ${(virtualSeconds / 3600).toFixed(2)} h of virtual time; ` +
      `leader changes ${leaderChanges}, failed scrapes ${failedScrapes}\n`,
  );
}
