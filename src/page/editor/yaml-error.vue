<!-- Says that the scenario's YAML has an error, and leads to it. The slot says what the error prevents. Empty for valid YAML. -->
<script setup lang="ts">
import { computed } from 'vue';
import { session } from '../session.ts';
import { showsStory } from '../story/full-screen.ts';
import { showError } from './editor-view.ts';

const emit = defineEmits<{ show: [] }>();

const first = computed(() => session.errors.value[0]);
const where = computed(() => (first.value?.place.kind === 'file' ? ` in line ${first.value.place.line}` : ''));

function show(): void {
  emit('show');
  void showError(first.value!);
}
</script>

<template>
  <p v-if="first" class="yaml-error" role="status">
    The YAML has an error{{ where }}. <slot />{{ ' ' }}
    <button v-if="!showsStory" type="button" class="plain" @click="show">Show the error</button>
  </p>
</template>

<style scoped>
p.yaml-error {
  color: var(--trouble);
}
button.plain {
  min-height: 0;
  padding: 0;
}
</style>
