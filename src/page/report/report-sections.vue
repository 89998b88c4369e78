<script setup lang="ts">
import { onMounted, useTemplateRef } from 'vue';
import { section } from './content.js';

// The text is in the file already, so that it reads without scripts. Here it only moves to its place.
const place = useTemplateRef<HTMLElement>('place');
onMounted(() => {
  if (section !== null) place.value?.append(section);
});
</script>

<template>
  <div ref="place"></div>
</template>
