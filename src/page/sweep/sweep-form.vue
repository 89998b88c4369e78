<!-- The fields of the sweep's card. They edit the form in shown-sweep.ts. -->
<script setup lang="ts">
import { computed, ref, useTemplateRef } from 'vue';
import { BALANCER_AXIS } from '../../analysis/sweep/baseline.ts';
import { knownChoices } from '../../explain/read-scenario.ts';
import { MAX_FIELD, type SweepForm } from './form.ts';
import { offeredMetrics } from './metrics.ts';
import { isOfBalancer, MAX_POINTS, MAX_REPLICATIONS } from './plan.ts';
import SettingSearch from './setting-search.vue';
import type { OfferedSetting } from './settings.ts';
import { askedMetric, changeForm, chooseSetting, form, plan, sweepSettings } from './shown-sweep.ts';

const { metricNames } = defineProps<{ metricNames: ReadonlySet<string> }>();

/** A field of the form for `v-model`. @param shown what the control shows; default: the field's value */
function field<Name extends keyof SweepForm>(name: Name, shown = (): SweepForm[Name] => form.value[name]) {
  return computed({ get: shown, set: (value) => changeForm({ [name]: value }) });
}

const [from, to] = [field('from'), field('to')];
const [points, replications] = [field('points'), field('replications')];
const [balancer, otherBalancer] = [field('balancer'), field('otherBalancer')];
const baseline = field('baseline', () => plan.value?.baseline.value ?? '');
const metric = field('metric', () => form.value.metric || askedMetric.value || '');
const path = computed({ get: () => form.value.path, set: (chosen) => chooseSetting(sweepSettings.value.at(chosen)!) });

/** The short list, and the chosen setting if it was found by search. */
const settings = computed(() => {
  const useful = sweepSettings.value.useful();
  if (useful.some((each) => each.path === path.value)) return useful;
  return [...useful, sweepSettings.value.at(path.value) ?? { path: path.value, title: path.value }];
});
const balancers = knownChoices().balancers.map(({ name }) => name);

/** Splits options into two labelled groups, and drops a group that is empty. */
function inTwoGroups<Item>(
  items: readonly Item[],
  isFirst: (item: Item) => boolean,
  labels: readonly [string, string],
) {
  const groups = [
    { label: labels[0], items: items.filter(isFirst) },
    { label: labels[1], items: items.filter((item) => !isFirst(item)) },
  ];
  return groups.filter((group) => group.items.length > 0);
}

const baselineGroups = computed(() => {
  const labels = ['Balancer', settings.value.find((each) => each.path === path.value)!.title] as const;
  return inTwoGroups(plan.value?.baselines ?? [], ({ axis }) => axis === BALANCER_AXIS, labels);
});
const showsAllMetrics = ref(false);
const metricGroups = computed(() => {
  const offered = offeredMetrics([...metricNames, metric.value], askedMetric.value);
  const shown = offered.filter(({ name, isKey }) => isKey || showsAllMetrics.value || name === metric.value);
  return inTwoGroups(shown, ({ isKey }) => isKey, ['Key metrics', 'Other metrics']);
});

const searches = ref(false);
const settingMenu = useTemplateRef('settingMenu');

function endSearch(found?: OfferedSetting): void {
  if (found !== undefined) chooseSetting(found);
  searches.value = false;
  settingMenu.value?.focus();
}
</script>

<template>
  <div class="fields">
    <label class="most">
      Setting
      <select ref="settingMenu" v-model="path">
        <option v-for="each in settings" :key="each.path" :value="each.path">{{ each.title }}</option>
      </select>
    </label>
    <button type="button" :aria-expanded="searches" @click="searches = !searches">Search</button>
    <SettingSearch v-if="searches" class="whole" @choose="endSearch" @close="endSearch" />
    <label>From <input v-model="from" :maxlength="MAX_FIELD" spellcheck="false"></label>
    <label>To <input v-model="to" :maxlength="MAX_FIELD" spellcheck="false"></label>
    <label>Points <input v-model="points" type="number" min="2" :max="MAX_POINTS"></label>
    <label>Runs each <input v-model="replications" type="number" min="1" :max="MAX_REPLICATIONS"></label>
    <template v-if="!isOfBalancer(path)">
      <label class="half">
        Balancer
        <select v-model="balancer">
          <option v-for="name in balancers" :key="name">{{ name }}</option>
        </select>
      </label>
      <label class="half">
        Second balancer
        <select v-model="otherBalancer">
          <option value="">none</option>
          <option v-for="name in balancers" :key="name">{{ name }}</option>
        </select>
      </label>
    </template>
    <label class="whole">
      Baseline
      <select v-model="baseline" :disabled="!plan">
        <optgroup v-for="{ label, items } in baselineGroups" :key="label" :label="label">
          <option v-for="{ value } in items" :key="value">{{ value }}</option>
        </optgroup>
      </select>
    </label>
    <label class="most">
      Metric
      <select v-model="metric">
        <optgroup v-for="{ label, items } in metricGroups" :key="label" :label="label">
          <option v-for="{ name, title } in items" :key="name" :value="name">{{ title }}</option>
        </optgroup>
      </select>
    </label>
    <button type="button" @click="showsAllMetrics = !showsAllMetrics">{{ showsAllMetrics ? 'List fewer' : 'List all' }}</button>
  </div>
</template>

<style scoped>
.fields {
  display: grid;
  grid-template-columns: repeat(4, minmax(0, 1fr));
  gap: 8px 10px;
  align-items: end;
}
.fields > button {
  padding: 0;
}
.whole {
  grid-column: span 4;
}
.most {
  grid-column: span 3;
}
.half {
  grid-column: span 2;
}
label {
  font-size: 13px;
  white-space: nowrap;
  color: var(--soft);
}
.fields :deep(:is(input, select)) {
  display: block;
  width: 100%;
  height: 32px;
  padding: 0 8px;
  border: 1px solid var(--line);
  border-radius: 8px;
  font: inherit;
  font-size: 15px;
  color: var(--ink);
  background: var(--card);
  text-overflow: ellipsis;
}
@media (max-width: 500px) {
  .fields {
    column-gap: 6px;
  }
  .fields :deep(:is(input, select)) {
    padding: 0 5px;
  }
}
</style>
