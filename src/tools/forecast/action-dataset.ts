/*
 * `etcdsim forecast dataset`: simulates training data for classifiers of the leader's state (idle, delayed, overloaded or
 * both).
 *
 * A *setting* is a named recipe for training episodes. A *window* is one sample: the rates of the leader's Prometheus
 * counters over a few seconds.
 */

import type { OptionsOf } from '../../cli/command.ts';
import { endAtOnce } from '../../cli/failure.ts';
import { manifestJson } from '../../cli/output/manifest.ts';
import { print, printText } from '../../cli/output/output.ts';
import { OutFolder } from '../../cli/output/results.ts';
import { version } from '../../cli/package-info.ts';
import type { Session } from '../../cli/session.ts';
import { TRAINING_SETTINGS } from '../../run/forecast/training-episode.ts';
import { countedInDigits } from '../../words/number.ts';
import type { dataSetCommand } from './command-dataset.ts';
import { makeDataSet } from './data-set.ts';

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
