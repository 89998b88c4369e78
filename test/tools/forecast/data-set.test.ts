// @module-tag long
import { beforeAll, describe, expect, test } from 'vitest';
import { Streams } from '../../../src/engine/index.ts';
import { loadModel } from '../../../src/host/files/models.ts';
import { planSessions } from '../../../src/run/forecast/plan.ts';
import { TRAINING_SETTINGS, type TrainingSetting } from '../../../src/run/forecast/training-episode.ts';
import { type DataSet, makeDataSet } from '../../../src/tools/forecast/data-set.ts';
import { evaluate, verdictsOf } from '../../../src/tools/forecast/evaluation.ts';
import { chosenWindows, readDataSet, samplesOf } from '../../../src/tools/forecast/samples.ts';
import { measured } from '../../measurements.ts';
import { LAST_SEED } from '../../seeds.ts';

function setting(name: string): TrainingSetting {
  return TRAINING_SETTINGS.find((each) => each.name === name)!;
}

function make(name: string, options: { episodes: number; seed?: string; jobs?: number }): Promise<DataSet> {
  return makeDataSet({ setting: setting(name), seed: '1', jobs: 1, ...options });
}

/** The CSV header of the real recording. */
const RECORDED_COLUMNS =
  't_s,episode,member,leader_member,is_leader,target_member,state,delay_ms,clients,inflight_per_client,bg_puts_per_s,bg_gets_per_s,t_since_change_s,' +
  'etcd_disk_wal_write_bytes_rate_per_s_5s,etcd_network_client_grpc_sent_bytes_rate_per_s_5s,etcd_network_peer_sent_bytes_rate_per_s_5s,' +
  'etcd_server_heartbeat_send_failures_rate_per_s_5s,etcd_server_slow_apply_rate_per_s_5s,window_clean,window_nonoverlap';

describe('planning a data set', () => {
  test.each(['1', String(LAST_SEED)])(
    'uses every state equally often and keeps delay and load within their ranges (seed %s)',
    (seed) => {
      for (const { name, delayMs, clients, episodesPerSession } of TRAINING_SETTINGS.filter(
        (each) => each.regimes.length === 0,
      )) {
        const episodes = planSessions(setting(name), 8 * episodesPerSession, seed).flatMap(
          (session) => session.episodes,
        );
        for (const state of [0, 1, 2, 3]) {
          expect(episodes.filter((episode) => episode.state === state)).toHaveLength(2 * episodesPerSession);
        }
        for (const episode of episodes) {
          const isDelayed = episode.state === 1 || episode.state === 3;
          const isLoaded = episode.state >= 2;
          expect(episode.delayMs === 0).toBe(!isDelayed);
          expect(episode.clients === 0).toBe(!isLoaded);
          if (isDelayed) expect(episode.delayMs >= delayMs.min && episode.delayMs <= delayMs.max).toBe(true);
          if (isLoaded) expect(episode.clients >= clients.min && episode.clients <= clients.max).toBe(true);
        }
      }
    },
  );

  test('the thesis setting uses 5-minute episodes, 1000 clients with 100 reads each, and 5 s scrapes', () => {
    expect(setting('thesis')).toMatchObject({
      durationS: { min: 300, max: 300 },
      clients: { min: 1000, max: 1000 },
      readsPerClient: 100,
      valueBytes: 700_000,
      scrapeIntervalS: 5,
    });
  });

  test('the regimes setting covers slow disks, lossy links, follower faults and leader changes', () => {
    const found = planSessions(setting('regimes'), 10, '1').flatMap(({ episodes }) =>
      episodes.map(({ regime }) => regime),
    );
    expect([...new Set(found)].sort()).toEqual([
      'follower-delay',
      'follower-overload',
      'lossy-link',
      'moving-leader',
      'slow-disk',
    ]);
  });
});

describe('a generated data set', () => {
  let data: DataSet;
  beforeAll(async () => {
    data = await make('recorded', { episodes: 4 });
  });

  test('has the same columns as the real recording and one window per second', () => {
    const [header, ...rows] = data.windowsCsv.trim().split('\n');
    expect(header).toBe(RECORDED_COLUMNS);
    expect(rows.length).toBe(data.summary.windows);
    expect(rows.length).toBeGreaterThan(4 * 39);
    expect(new Set(rows.map((row) => row.split(',').length))).toEqual(new Set([20]));
  });

  test('is identical on one and two threads, but changes with the seed', { tags: 'slow' }, async () => {
    const again = await make('recorded', { episodes: 4, jobs: 2 });
    expect(again).toEqual(data);
    const other = await make('recorded', { episodes: 1, seed: '2' });
    expect(other.windowsCsv.split('\n')[10]).not.toBe(data.windowsCsv.split('\n')[10]);
  });

  test('has counter rates that resemble the real recording in each state', () => {
    const samples = chosenWindows(samplesOf(data.windowsCsv, 'data'), 'clean');
    const median = (state: number, feature: number): number => {
      const values = samples.filter((each) => each.state === state).map(({ features }) => features[feature]!);
      return values.sort((a, b) => a - b)[Math.floor(values.length / 2)]!;
    };
    const [clientBytes, slowApplies] = [1, 4];
    // forecast.md: 17 k, 14 k, 105..196 M, 24..134 M bytes/s; 0, 3.4..11, 15..290, 38..205 slow applies/s.
    for (const quiet of [0, 1]) expect(median(quiet, clientBytes)).toBeLessThan(100_000);
    expect(median(2, clientBytes)).toBeGreaterThan(50e6);
    expect(median(3, clientBytes)).toBeGreaterThan(10e6);
    expect(median(0, slowApplies)).toBeLessThan(1);
    expect(median(1, slowApplies)).toBeGreaterThan(2);
  });
});

describe('a data set from a spreadsheet', () => {
  const RATES = RECORDED_COLUMNS.split(',').filter((column) => column.includes('_rate_'));
  const PLAIN = `t_s,episode,state,window_clean,${RATES}\n11,0,3,1,30315.6,2,3,0,27.2\n12,0,3,0,4,5.5,6,0,8\n`;
  const semicolons = PLAIN.replaceAll(',', ';').replaceAll('.', ',');
  test.each([
    ['semicolons and decimal commas', semicolons],
    ['tabs', PLAIN.replaceAll(',', '\t')],
    ['a line with the separator', `sep=;\n${semicolons}`],
    ['a title and an empty line', `Rates of m1;;;\n;;;\n${semicolons}`],
    ['blanks after the separators', PLAIN.replaceAll(',', ', ')],
    ['headings as words', PLAIN.replace('t_s', 'T s').replace('window_clean', 'Window Clean')],
    ['states with a point', PLAIN.replaceAll(',3,1,', ',3.0,1.0,')],
  ])('can be read when it contains %s', (_, text) => {
    expect(samplesOf(text, 'data')).toEqual(samplesOf(PLAIN, 'data'));
    expect(samplesOf(text, 'data')[0]).toMatchObject({
      timeS: 11,
      state: 3,
      clean: true,
      features: [30315.6, 2, 3, 0, 27.2],
    });
  });

  test('is rejected if it mixes decimal points and decimal commas', () => {
    expect(() => samplesOf(semicolons.replace('27,2', '27.2'), 'data')).toThrow(
      'data:2: expected one decimal sign, found 30315,6 and 27.2',
    );
  });
});

describe('evaluation on the real recording', () => {
  test('XGBoost loses less than 0.10 of macro F1 when trained on simulated instead of real data', () => {
    const samples = chosenWindows(readDataSet(measured('forecast-windows.csv.gz')), 'clean');
    const verdicts = verdictsOf(loadModel('recorded-xgboost'), samples);
    const { scores, macroF1 } = evaluate('recorded-xgboost', verdicts, 10, new Streams('1').stream('repeats'));
    // forecast.md: the score of real XGBoost when trained on this recording, split by episode.
    const trainedOnIt = 0.931;
    expect(scores.macroF1).toBeGreaterThan(trainedOnIt - 0.1);
    expect(macroF1.mean).toBeGreaterThan(trainedOnIt - 0.1);
  });
});
