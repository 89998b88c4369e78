<!-- The place of the YAML editor (editor-view.ts) on the page. -->
<script setup lang="ts">
import { onBeforeUnmount, onMounted, useTemplateRef, watch } from 'vue';
import { session } from '../session.ts';
import { attachEditor, showSessionText } from './editor-view.ts';

const box = useTemplateRef('box');

onMounted(() => {
  attachEditor(box.value!);
  // On a phone, the editor opens below the run's result, and may be out of view.
  box.value!.scrollIntoView({ block: 'nearest' });
});
onBeforeUnmount(session.endTyping);
watch(session.text, showSessionText);
</script>

<template>
  <div ref="box" class="editor" />
</template>

<style scoped>
.editor {
  height: min(48vh, 400px);
  overflow: hidden;
}
</style>
