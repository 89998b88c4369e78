import { LRUCache } from 'lru-cache';
import { shallowRef, watch } from 'vue';
import { BUDGET_EVENTS, type Findings } from '../../run/judging/experiments/findings.js';
import type { ResolvedScenario } from '../../scenario/config.js';
import { keyOf } from '../known-runs.js';
import { type PlayedRun, session } from '../session.js';
import { SimulationThread } from '../simulation-thread.js';

/** While somebody drags a number, nothing is computed. */
const PAUSE_MS = 300;

const thread = new SimulationThread();
const known = new LRUCache<string, Findings>({ max: 100 });

/** What the experiments on the run that is shown have found; undefined until that is known. */
export const findings = shallowRef<Findings>();

function keyFor(settings: ResolvedScenario): string {
  return keyOf({ scenario: { text: '', settings, data: undefined }, replication: 0 });
}

/** Takes the findings that a report brings along. */
export function knowFindings(settings: ResolvedScenario, found: Findings): void {
  known.set(keyFor(settings), found);
}

watch(
  session.run,
  (run) => {
    thread.stop();
    findings.value = run && known.get(keyFor(run.settings));
  },
  { flush: 'sync' },
);

/** Does the experiments on every run that is shown, as long as the component lives that calls it. */
export function followWithExperiments(): void {
  watch(
    session.run,
    (run, _, onCleanup) => {
      if (run === undefined || run.settings.faults.length === 0 || findings.value !== undefined) return;
      const timer = setTimeout(() => void investigate(run, BUDGET_EVENTS), PAUSE_MS);
      onCleanup(() => {
        clearTimeout(timer);
        thread.stop();
      });
    },
    { immediate: true },
  );
}

/** Does the experiments however long they take, as `etcdsim run --explain` does. */
export function explainFully(): Promise<void> {
  findings.value = undefined;
  return investigate(session.run.value!, Number.POSITIVE_INFINITY);
}

async function investigate(run: PlayedRun, budget: number): Promise<void> {
  const answer = await thread.run({ text: run.text, replication: 0, summary: run.summary, budget });
  if (answer?.kind === 'found') knowFindings(run.settings, answer.findings);
  if (session.run.value !== run) return;
  if (answer?.kind === 'found') findings.value = answer.findings;
  else if (answer?.kind === 'failed') findings.value = answer;
}
