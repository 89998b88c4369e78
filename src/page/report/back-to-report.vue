<!-- In an HTML report of several runs, the link from an opened run back to the report's text. -->
<script setup lang="ts">
import { content } from './content.ts';
</script>

<template>
  <a v-if="content && !content.isOneRun" href="#">Back to the report</a>
</template>

<style scoped>
a {
  color: var(--control);
  text-decoration: none;
}
</style>
