/*
 * The sweep that the playground shows in place of the single run: whether it is open, its form, and the plan that follows from the form.
 * The sweep's card edits it. Links, saved reports and the address of the page hold it (`sharedSweep`) and restore it (`restoreSweep`).
 */

import { computed, ref, shallowRef, watch } from 'vue';
import { focusOf } from '../../explain/sweep/sweep-focus.ts';
import { RUNS_WITH_FAULTS } from '../../explain/verdict/paired-result.ts';
import { session } from '../session.ts';
import { currentVerdict, plainVerdict } from '../shown-run.ts';
import { BLANK_FORM, type SweepForm } from './form.ts';
import { isMeasure } from './metrics.ts';
import { planOf, variedText } from './plan.ts';
import { type OfferedSetting, SweepSettings } from './settings.ts';

export const isSweeping = ref(false);

/** Tells the sweep's card to start without a click on Run, for a sweep that came with a link or a file. */
export const startsByItself = ref(false);

export const form = shallowRef(BLANK_FORM);

/** Whether the user or a link has set another number of runs than the default. Until then, it follows the scenario. */
let areRunsChosen = false;

export function changeForm(change: Partial<SweepForm>): void {
  areRunsChosen ||= 'replications' in change;
  form.value = { ...form.value, ...change };
}

export function chooseSetting({ path, range }: OfferedSetting): void {
  changeForm({ path, ...range });
}

export const sweepSettings = computed(() => new SweepSettings(session.valid.value?.data));

/** The metric of the single run's headline, or else the most important one that the run has. */
export const askedMetric = computed((): string | undefined => {
  if (!session.hasResult.value) return undefined;
  const metrics = Object.fromEntries(
    Object.entries(session.run.value!.result.metrics).filter(([name]) => isMeasure(name)),
  );
  // The headline may be about an election, which no balancer changes. Two balancers do differ in `total`, the start-up time.
  const hasTwoBalancers = !['', form.value.balancer].includes(form.value.otherBalancer);
  if (hasTwoBalancers && plainVerdict.value?.figure?.metric === 'total') return 'total';
  const ofHeadline = currentVerdict.value?.figure?.metric;
  if (ofHeadline !== undefined && ofHeadline in metrics) return ofHeadline;
  return focusOf({ axes: [], cells: [{ index: 0, cell: {}, replication: 0, metrics }] }).metric;
});

/** The metric is named even if it is the default, so that a link and the command do not depend on a run. */
const completeForm = computed(
  (): SweepForm => ({ ...form.value, metric: form.value.metric || askedMetric.value || '' }),
);

const planned = computed(() => {
  const scenario = session.valid.value;
  return scenario && isSweeping.value ? planOf(scenario, completeForm.value, sweepSettings.value) : undefined;
});

/** Undefined if no sweep is open, or if its form has a problem. */
export const plan = computed(() => (planned.value && 'problem' in planned.value ? undefined : planned.value));
export const formProblem = computed(() => (planned.value && 'problem' in planned.value ? planned.value.problem : ''));

/** What the sweep changes in the scenario; empty if there is no plan. */
export const sweptText = computed(() =>
  plan.value ? variedText(plan.value, sweepSettings.value.at(form.value.path)?.title ?? form.value.path) : '',
);

/** What a link holds of the sweep; undefined if there is no plan. */
export const sharedSweep = computed(
  (): SweepForm | undefined => plan.value && { ...completeForm.value, baseline: plan.value.baseline.value },
);

export function toggleSweep(): void {
  isSweeping.value = !isSweeping.value;
  if (isSweeping.value) fitFormToScenario();
}

function defaultRuns(): number {
  return session.valid.value?.settings.faults.length ? RUNS_WITH_FAULTS : BLANK_FORM.replications;
}

function fitFormToScenario(): void {
  const scenario = session.valid.value;
  if (scenario === undefined) return;
  const own = scenario.settings.client.balancer.name;
  if (form.value === BLANK_FORM && own !== BLANK_FORM.balancer) changeForm({ otherBalancer: own });
  if (!areRunsChosen) form.value = { ...form.value, replications: defaultRuns() };

  // A new form begins with the first useful setting, and so does one whose setting an edit has removed from the scenario.
  if (sweepSettings.value.paths.includes(form.value.path)) return;
  const [first] = sweepSettings.value.useful();
  if (first !== undefined) chooseSetting(first);
}

watch(session.valid, () => isSweeping.value && fitFormToScenario(), { flush: 'sync' });

/** A larger sweep does not start automatically, so that a link cannot keep the reader's computer busy. */
export const MAX_UNASKED_RUNS = 200;

/**
 * Shows the sweep that came with a link or a file, or none. The session has to have its scenario already.
 *
 * @param isExercise whether the sender has hidden the answer, in which case the sweep does not start automatically
 * @returns why the sweep cannot be shown; empty if it can
 */
export function restoreSweep(
  shared: SweepForm | undefined,
  { isExercise }: { readonly isExercise?: boolean | undefined } = {},
): string {
  showForm(shared, { isExercise });
  const problem = formProblem.value;
  if (problem !== '') showForm(undefined);
  return problem;
}

/** Like `restoreSweep`, but keeps a form that has an error, for the user to correct. */
export function showForm(
  shown: SweepForm | undefined,
  { isExercise }: { readonly isExercise?: boolean | undefined } = {},
): void {
  form.value = shown ?? BLANK_FORM;
  areRunsChosen = shown !== undefined && shown.replications !== defaultRuns();
  isSweeping.value = shown !== undefined;
  startsByItself.value = plan.value !== undefined && plan.value.runs.length <= MAX_UNASKED_RUNS && !isExercise;
}
