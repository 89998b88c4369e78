<!-- Finds any setting that a sweep can vary, by words of its name, path or help text. The sweep's form shows it on request. -->
<script setup lang="ts">
import { computed, onMounted, ref, useTemplateRef } from 'vue';
import type { OfferedSetting } from './settings.ts';
import { sweepSettings } from './shown-sweep.ts';

const emit = defineEmits<{ choose: [setting: OfferedSetting]; close: [] }>();

const MAX_SHOWN = 6;

const query = ref('');
/** The matches. One more than `MAX_SHOWN` is fetched, to tell whether there are others. */
const found = computed(() => {
  const settings: OfferedSetting[] = [];
  for (const setting of sweepSettings.value.search(query.value)) {
    if (settings.push(setting) > MAX_SHOWN) break;
  }
  return settings;
});
const status = computed(() => {
  if (found.value.length > MAX_SHOWN) return 'There are more. Add a word to narrow the search.';
  return found.value.length === 0 && query.value.trim() !== '' ? 'No number of this scenario has these words.' : '';
});

function chooseFirst(): void {
  if (found.value[0] !== undefined) emit('choose', found.value[0]);
}

const input = useTemplateRef('input');
onMounted(() => input.value?.focus());
</script>

<template>
  <div @keydown.esc="emit('close')">
    <input
      ref="input"
      v-model="query"
      type="search"
      aria-label="Search all settings"
      placeholder="snapshot, jitter, cores, ..."
      spellcheck="false"
      @keydown.enter.prevent="chooseFirst"
    >
    <ul>
      <li v-for="setting in found.slice(0, MAX_SHOWN)" :key="setting.path">
        <button type="button" @click="emit('choose', setting)">
          {{ setting.title }} <small>{{ setting.help }}</small>
        </button>
      </li>
    </ul>
    <p role="status">{{ status }}</p>
  </div>
</template>

<style scoped>
ul {
  margin-top: 4px;
  padding: 0;
  list-style: none;
}
button {
  width: 100%;
  padding: 4px 8px;
  font-size: 14px;
  text-align: left;
  background: none;
  overflow-wrap: anywhere;
}
button:hover {
  background: var(--fill);
}
small,
p {
  display: block;
  font-size: 12.5px;
  color: var(--soft);
}
p {
  padding: 0 8px;
}
</style>
