/*
 * Finds out in the background which fault caused what in the current run. An *experiment* repeats the run with only some
 * of its faults, and the *findings* are the conclusions. By default, the experiments have a budget of simulated events.
 */
import { LRUCache } from 'lru-cache';
import { shallowRef, watch } from 'vue';
import {
  type Budget,
  DEFAULT_BUDGET,
  type Findings,
  LARGE_BUDGET,
  NO_BUDGET,
} from '../../analysis/judging/experiments/findings.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';
import { keyOf } from '../known-runs.ts';
import { type PlayedRun, session } from '../session.ts';
import { SimulationThread } from '../simulation-thread.ts';

/** The delay before experiments start, so that none run while the user drags a number. */
const DEBOUNCE_MS = 300;

const thread = new SimulationThread();
const cache = new LRUCache<string, Findings>({ max: 100 });

/** What the experiments on the run that is shown have found; undefined until that is known. */
export const findings = shallowRef<Findings>();

function keyFor(settings: ResolvedScenario, replication: number): string {
  return keyOf({ scenario: { text: '', settings, data: undefined }, replication });
}

/** Caches the findings for a run, whether they were computed here or stored in a report. */
export function cacheFindings(settings: ResolvedScenario, replication: number, found: Findings): void {
  cache.set(keyFor(settings, replication), found);
}

watch(
  session.run,
  (run) => {
    thread.stop();
    findings.value = run && cache.get(keyFor(run.settings, run.result.manifest.replication));
  },
  { flush: 'sync' },
);

/** Runs the experiments for each new run that has faults, until the calling component is unmounted. */
export function useExperiments(): void {
  watch(
    session.run,
    (run, _, onCleanup) => {
      if (run === undefined || run.settings.faults.length === 0 || findings.value !== undefined) return;
      const timer = setTimeout(() => void investigate(run, budgetFor(run)), DEBOUNCE_MS);
      onCleanup(() => {
        clearTimeout(timer);
        thread.stop();
      });
    },
    { immediate: true },
  );
}

/** A single fault needs only a few experiments, each about as long as the run that the user has just waited for. */
function budgetFor({ settings }: PlayedRun): Budget {
  return settings.faults.length === 1 ? LARGE_BUDGET : DEFAULT_BUDGET;
}

/** Runs the experiments without a budget, as `etcdsim run --explain` does. */
export function explainFully(): Promise<void> {
  findings.value = undefined;
  return investigate(session.run.value!, NO_BUDGET);
}

async function investigate(run: PlayedRun, budget: Budget): Promise<void> {
  const { replication } = run.result.manifest;
  const reply = await thread.run({ text: run.text, replication, summary: run.summary, budget });
  if (reply?.kind === 'found') cacheFindings(run.settings, replication, reply.findings);
  if (session.run.value !== run) return;
  if (reply?.kind === 'found') findings.value = reply.findings;
  else if (reply?.kind === 'failed') findings.value = reply;
}
