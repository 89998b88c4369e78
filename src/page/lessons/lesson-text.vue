<!-- Renders a lesson's text. `*word*` is highlighted as a new term, and names of members, such as m1, get their colours. -->
<script setup lang="ts">
import { computed } from 'vue';
import { unbroken } from '../../words/number.ts';
import { memberTextColor } from '../member-color.ts';
import { session } from '../session.ts';

const { text } = defineProps<{ text: string }>();

const parts = computed(() => {
  const members = session.run.value?.recording.members ?? [];
  return unbroken(text)
    .split(/(\*[^*]+\*|(?<![\w'])[a-z]\d*\b)/)
    .map((part) => {
      const member = members.indexOf(part);
      return {
        text: part.replaceAll('*', ''),
        isNew: part.startsWith('*'),
        color: member < 0 ? undefined : memberTextColor(member),
      };
    });
});
</script>

<template>
  <template v-for="(part, i) in parts" :key="i">
    <b v-if="part.color" :style="{ color: part.color }">{{ part.text }}</b>
    <dfn v-else-if="part.isNew">{{ part.text }}</dfn>
    <template v-else>{{ part.text }}</template>
  </template>
</template>

<style scoped>
b {
  font-weight: 600;
}
dfn {
  font-style: normal;
  text-decoration: underline 0.09em var(--pointer);
  text-underline-offset: 0.18em;
  font-weight: 600;
}
</style>
