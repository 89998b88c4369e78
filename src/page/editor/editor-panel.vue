<script setup lang="ts">
import { panel } from '../navigation/panel.ts';
import YamlEditor from './yaml-editor.vue';

function close(): void {
  panel.value = undefined;
}
</script>

<template>
  <section v-if="panel === 'yaml'" class="card" aria-labelledby="editor-title">
    <h2 id="editor-title">
      The scenario
      <small>
        Ctrl+Space for completions
        <button class="plain" type="button" @click="close">Close</button>
      </small>
    </h2>
    <YamlEditor />
  </section>
</template>

<style scoped>
section {
  margin: 6px 0 26px;
  align-self: start;
  padding-bottom: 8px;
}
h2 {
  align-items: baseline;
}
button {
  min-height: 0;
  margin-inline-start: 12px;
}
</style>
