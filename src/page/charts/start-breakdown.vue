<script setup lang="ts">
import { computed } from 'vue';
import { BREAKDOWN_HEADING, breakdownRows } from '../../explain/why/breakdown.js';
import { session } from '../session.js';

const rows = computed(() => breakdownRows(session.run.value!.result.metrics));
</script>

<template>
  <section v-if="rows.length > 0">
    <h2>{{ BREAKDOWN_HEADING }} <small>on the critical path</small></h2>
    <dl>
      <template v-for="{ title, share, texts } in rows" :key="title">
        <dt>{{ title }}</dt>
        <dd>
          <i :style="{ width: `${100 * share}%` }"></i>
          <span v-for="text in texts" :key="text">{{ text }}</span>
        </dd>
      </template>
    </dl>
  </section>
</template>

<style scoped>
dl,
dd {
  display: grid;
  align-items: center;
}
dl {
  grid-template-columns: auto minmax(140px, 1fr);
  gap: 4px 14px;
  margin-top: 8px;
  font-size: 12px;
}
dd {
  grid-template-columns: minmax(0, 1fr) 60px 40px;
  margin: 0;
  text-align: right;
  font-variant-numeric: tabular-nums;
}
i {
  height: 12px;
  border-radius: 2px;
  background: currentColor;
  opacity: 0.45;
}
</style>
