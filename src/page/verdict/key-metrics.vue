<!--
  The row of key metrics below a run's headline. Each also shows the value of the pinned or previous run (`was`), if that
  differs. The maximum latency has a button that explains the slowest request.
-->
<script setup lang="ts">
import { computed } from 'vue';
import { metricText } from '../../explain/verdict/key-metrics.ts';
import { slowestRequest } from '../../run/recording/counted.ts';
import { durationText } from '../../words/duration.ts';
import { session } from '../session.ts';
import { keyMetrics, openRequest } from '../shown-run.ts';

const metrics = computed(() => {
  const before = session.compared.value?.result;
  return keyMetrics.value.map((key) => {
    const was = before && metricText(before, key.metric);
    return { ...key, was: was === key.text ? undefined : was };
  });
});
const slowest = computed(() => {
  const { recording, result, summary } = session.run.value!;
  const row = slowestRequest(recording);
  if (row === undefined) return undefined;
  const { issuedUs, endedUs } = recording.requests.columns;
  // The metrics beside it leave out the warm-up.
  const warmUpUs = (result.metrics['warm_up']?.value ?? 0) * 1e6;
  const isInWarmUp = warmUpUs > 0 && endedUs[row]! - recording.startUs < warmUpUs;
  // Under Kubernetes, the other figures are about API calls.
  const label = `${summary.isApi ? 'slowest etcd request' : 'max latency'}${isInWarmUp ? ', in the warm-up' : ''}`;
  return { recording, row, label, text: durationText(endedUs[row]! - issuedUs[row]!) };
});
const wasWord = computed(() => (session.pinned.value === undefined ? 'before:' : 'instead of'));
</script>

<template>
  <dl>
    <div v-for="{ metric, label, text, help, was } in metrics" :key="metric" :title="help">
      <dt>{{ label }}</dt>
      <dd>
        {{ text }}
        <small v-if="was">({{ wasWord }} {{ was }})</small>
      </dd>
    </div>
    <div v-if="slowest">
      <dt>{{ slowest.label }}</dt>
      <dd>
        {{ slowest.text }}
        <button type="button" class="plain" @click="openRequest(slowest.recording, slowest.row)">why?</button>
      </dd>
    </div>
  </dl>
</template>

<style scoped>
dl {
  display: flex;
  flex-wrap: wrap;
  gap: 4px 28px;
  margin-top: 12px;
  font-size: 14px;
}
div {
  display: flex;
  gap: 6px;
}
dt,
small {
  color: var(--soft);
}
dd {
  margin: 0;
  font-weight: 600;
}
button {
  min-height: 0;
  font-weight: 400;
}
small {
  font-size: inherit;
  font-weight: 400;
}
/* With a comparison, a second line would push the Play button off a laptop's screen. */
@media (max-width: 1360px) {
  dl {
    column-gap: 20px;
    font-size: 13px;
  }
}
@media (max-width: 860px) {
  dl {
    gap: 0 16px;
    margin-top: 6px;
    font-size: 13px;
  }
}
</style>
