<!-- Shows the text of an HTML report. -->
<script setup lang="ts">
import { onMounted, useTemplateRef } from 'vue';
import { section } from './content.ts';

// The text is already in the document as static HTML, for readers without JavaScript. It is only moved into the app.
const place = useTemplateRef<HTMLElement>('place');
onMounted(() => {
  if (section !== null) place.value?.append(section);
});
</script>

<template>
  <div ref="place"></div>
</template>
