<script setup lang="ts">
import { computed, watch } from 'vue';
import { knownChoices } from '../../explain/read-scenario.js';
import { session } from '../session.js';
import { numbersOf } from './numbers.js';
import { isOfBalancer, MAX_POINTS, MAX_REPLICATIONS, type SweepForm } from './plan.js';

const form = defineModel<SweepForm>({ required: true });

const numbers = computed(() => numbersOf(session.valid.value?.data));
const groups = computed(() => [
  { label: 'In this scenario', numbers: numbers.value.filter(({ isWritten }) => isWritten) },
  { label: 'At their defaults', numbers: numbers.value.filter(({ isWritten }) => !isWritten) },
]);
const balancers = knownChoices().balancers.map(({ name }) => name);

function choose(wanted: string): void {
  const { path, ends } = numbers.value.find((each) => each.path === wanted) ?? numbers.value[0]!;
  if (path !== form.value.path) Object.assign(form.value, { path, from: ends[0], to: ends[1] });
}

const path = computed({ get: () => form.value.path, set: choose });
// Another scenario may lack the chosen number.
watch(numbers, () => choose(path.value), { immediate: true });
</script>

<template>
  <div class="fields">
    <label class="whole">
      Setting
      <select v-model="path">
        <optgroup v-for="group in groups" :key="group.label" :label="group.label">
          <option v-for="each in group.numbers" :key="each.path">{{ each.path }}</option>
        </optgroup>
      </select>
    </label>
    <label>From <input v-model="form.from" spellcheck="false"></label>
    <label>To <input v-model="form.to" spellcheck="false"></label>
    <label>Points <input v-model="form.points" type="number" min="2" :max="MAX_POINTS"></label>
    <label>Runs each <input v-model="form.replications" type="number" min="1" :max="MAX_REPLICATIONS"></label>
    <template v-if="!isOfBalancer(path)">
      <label v-for="(label, i) in ['Baseline', 'Balancer']" :key="label" class="half">
        {{ label }}
        <select v-model="form.balancers[i]">
          <option v-for="name in balancers" :key="name">{{ name }}</option>
        </select>
      </label>
    </template>
  </div>
</template>

<style scoped>
.fields {
  display: grid;
  grid-template-columns: repeat(4, minmax(0, 1fr));
  gap: 10px;
}
.whole {
  grid-column: span 4;
}
.half {
  grid-column: span 2;
}
</style>
