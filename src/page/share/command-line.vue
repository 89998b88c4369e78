<!-- A command to copy. Its lines break between its options, and within one only if that is longer than a line. -->
<script setup lang="ts">
defineProps<{ command: string }>();
</script>

<template>
  <code><span v-for="(part, i) in command.split(/(?<= )(?=--)/)" :key="i">{{ part }}</span></code>
</template>

<style scoped>
span {
  display: inline-block;
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}
</style>
