// How soon each built-in forecaster notices a delayed leader, and how often it raises a false alarm, under workloads that none was
// trained on. With `move: always`, each false alarm is a transfer. `npm run results -- detection` runs it.
//
// All models classify the same scrapes from the same runs, in which leadership is never transferred. Up to a model's first alarm,
// these runs are identical to runs with only that model.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'csv-stringify/sync';
import { version } from '../src/cli/package-info.ts';
import { loadModel, shippedModels } from '../src/host/files/models.ts';
import { type Classifier, classify } from '../src/model/forecast/classifier.ts';
import { type Features, isDelayed } from '../src/model/forecast/features.ts';
import { runScenario } from '../src/run/run.ts';
import { InvalidScenario, parseScenario } from '../src/scenario/index.ts';
import { recordPerLine } from './record-per-line.ts';

const METHOD = {
  workloads: {
    'start of 1.20': { delay: '5ms', workload: { kind: 'kube-apiserver-init', version: '1.20' } },
    'start of 1.34': { delay: '5ms', workload: { kind: 'kube-apiserver-init', version: '1.34' } },
    '100 nodes': { delay: '5ms', workload: { kind: 'kubernetes', version: '1.34', nodes: 100 } },
    'idle control plane': { delay: '5ms', workload: { kind: 'kubernetes', version: '1.34', nodes: 0 } },
    'no clients': { delay: '5ms', workload: { kind: 'idle' } },
    'start of 1.34 at 45 ms': { delay: '45ms', workload: { kind: 'kube-apiserver-init', version: '1.34' } },
  },
  // The models were trained on 100 to 400 ms.
  delaysMs: [80, 300, 600],
  // One run per onset, so that the delay begins at different points in the scrape interval.
  onsetsSec: [1.5, 3.5, 5.5, 7.5, 9.5],
  scrapeSec: 5,
  patienceSec: 30,
  healthy: { totalSec: 3600, runSec: 600 },
};

/** A workload, and the one-way delay between members. */
interface WorkloadSetting {
  readonly delay: string;
  readonly workload: object;
}

interface RunPlan {
  readonly seed: number;
  readonly faults?: readonly object[];
  readonly stopSec: number;
}

/** @returns the leader's rates at each scrape but the first */
function windowsOf({ delay, workload }: WorkloadSetting, { seed, faults = [], stopSec }: RunPlan): Features[] {
  const document = {
    name: 'detection',
    seed,
    cluster: { members: 3, leader: 'm1' },
    network: { members: { egress: { delay } } },
    client: { balancer: { name: 'pick-leader-forecast', move: 'always', 'scrape-interval': `${METHOD.scrapeSec}s` } },
    workload,
    faults,
    stop: { after: `${stopSec}s` },
  };
  const parsed = parseScenario(JSON.stringify(document), document.name);
  if (!parsed.ok) throw new InvalidScenario(parsed.errors);
  // A run with faults may be followed by a baseline run without faults. Each run loads the model once.
  const runs: Features[][] = [];
  const modelNamed = (): Classifier => {
    const windows: Features[] = [];
    runs.push(windows);
    const probabilities = (features: Features): number[] => {
      windows.push(features);
      return [1, 0, 0, 0];
    };
    return { name: 'recorder', probabilities };
  };
  const { metrics } = runScenario(parsed.scenario, { replication: 0, document, version: version(), modelNamed }).result;
  if (metrics.forecast_scrapes_failed!.value + metrics.leader_changes!.value > 0) {
    throw new Error(`a window is missing, so the times of the others are unknown: ${JSON.stringify(document)}`);
  }
  return runs[0]!;
}

const isAlarm = (model: Classifier, features: Features): boolean => isDelayed(classify(model, features));

function healthyWindows(setting: WorkloadSetting): Features[] {
  const { totalSec, runSec } = METHOD.healthy;
  const wanted = totalSec / METHOD.scrapeSec;
  const windows: Features[] = [];
  for (let seed = 1; windows.length < wanted; seed++) {
    windows.push(...windowsOf(setting, { seed, stopSec: runSec + 1 }));
  }
  return windows.slice(0, wanted);
}

/** @returns for each onset, the scrapes that follow it */
function delayedScrapes(setting: WorkloadSetting, delayMs: number): { features: Features; afterSec: number }[][] {
  return METHOD.onsetsSec.map((onsetSec, i) => {
    const faults = [{ at: `${onsetSec}s`, action: 'egress-delay', target: 'm1', delay: `${delayMs}ms` }];
    return windowsOf(setting, { seed: i + 1, faults, stopSec: onsetSec + METHOD.patienceSec })
      .map((features, k) => ({ features, afterSec: (k + 1) * METHOD.scrapeSec - onsetSec }))
      .filter(({ afterSec }) => afterSec > 0);
  });
}

function rowsOf([workload, setting]: [string, WorkloadSetting]): Record<string, string | number>[] {
  console.error(workload);
  const healthy = healthyWindows(setting);
  const delayed = METHOD.delaysMs.map((delayMs) => [delayMs, delayedScrapes(setting, delayMs)] as const);
  return shippedModels().flatMap((name) => {
    const model = loadModel(name);
    const falseAlarms = healthy.filter((features) => isAlarm(model, features)).length;
    return delayed.map(([delayMs, runs]) => {
      const timesSec = runs.flatMap((run) => run.find(({ features }) => isAlarm(model, features))?.afterSec ?? []);
      return {
        workload,
        model: name,
        delay_ms: delayMs,
        runs: runs.length,
        detected: timesSec.length,
        longest_detection_s: timesSec.length === runs.length ? Math.max(...timesSec) : '',
        false_transfers_per_hour: (falseAlarms * 3600) / METHOD.healthy.totalSec,
      };
    });
  });
}

export function recordDetection(folder: string): void {
  const rows = Object.entries(METHOD.workloads).flatMap(rowsOf);
  const manifest = { version: version(), command: 'npm run results -- detection', ...METHOD };
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'detection.csv'), stringify(rows, { header: true }));
  writeFileSync(join(folder, 'manifest.json'), recordPerLine(manifest));
}
